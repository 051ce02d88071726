package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.Entropy;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.CompactedOffset;
import io.millrace.storage.checkpoint.StartOffset;
import io.millrace.storage.checkpoint.SwapMark;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.PartitionMetadata;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.health.LogFileLimit;
import io.millrace.storage.log.LogHome;
import io.millrace.storage.log.LogMarks;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.recovery.LogRecovery;
import io.millrace.storage.recovery.RecoveryCase;
import io.millrace.storage.recovery.RestoredSegments;
import io.millrace.storage.recovery.SegmentTails;
import io.millrace.storage.segment.Deletions;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds or creates the directory of a partition, and opens the log in it.
final class LogLoader {
  private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

  private final LogHome home;
  private final Disk disk;
  private final Path directory;
  private final int maxProducers;
  private final KnownOffsets knownOffsets;
  private final DirectoryPreparation preparation;
  private final Strays strays;
  private final MovedLogs moved;

  /// Lets one of the tasks that remove logs wait for the journal, so that a flush does not wait for
  /// all of them.
  private final ReentrantLock forgetting = new ReentrantLock();

  /// The logs whose truncation or swap was interrupted by a crash. The last checkpoint does not
  /// match them, and a marker file in their directories says so.
  private final Set<TopicPartition> marked = ConcurrentHashMap.newKeySet();

  LogLoader(
      LogHome home,
      Path directory,
      int maxProducers,
      KnownOffsets knownOffsets,
      DirectoryPreparation preparation) {
    this.home = home;
    this.disk = home.host().disk();
    this.directory = directory;
    this.maxProducers = maxProducers;
    this.knownOffsets = knownOffsets;
    this.preparation = preparation;
    this.strays = new Strays(disk, directory);
    this.moved = new MovedLogs(home, directory);
  }

  /// The offsets from Kafka's checkpoints, for a directory without a checkpoint of our own: where
  /// each log starts, and an offset that it had reached.
  record KnownOffsets(Map<TopicPartition, Long> starts, Map<TopicPartition, Long> reached) {
    static final KnownOffsets NONE = new KnownOffsets(Map.of(), Map.of());

    static KnownOffsets read(Disk disk, Path directory) throws IOException {
      Map<TopicPartition, Long> reached = new TreeMap<>();
      for (String file : OffsetCheckpoint.ALL) {
        Optional<Map<TopicPartition, Long>> offsets = OffsetCheckpoint.read(disk, directory, file);
        if (offsets.isPresent()) {
          offsets.get().forEach((log, end) -> reached.merge(log, end, Math::max));
        }
      }
      return new KnownOffsets(
          OffsetCheckpoint.read(disk, directory, OffsetCheckpoint.LOG_START_OFFSETS)
              .orElse(Map.of()),
          reached);
    }
  }

  Strays strays() {
    return strays;
  }

  MovedLogs moved() {
    return moved;
  }

  boolean wasJournalDamaged() {
    return preparation.wasJournalDamaged();
  }

  void prepare() throws IOException {
    try {
      preparation.finish();
    } catch (DiskFullException e) {
      throw e;
    } catch (IOException e) {
      throw home.failure().happen(e);
    }
  }

  /// Opens or creates a log. `known` is its state in the last checkpoint.
  PartitionLog load(
      TopicPartition partition,
      Uuid topicId,
      LogConfig config,
      @Nullable CheckpointedLog known,
      DiskReserve.Use use)
      throws IOException {
    prepare();
    Path path = directory.resolve(partition.toString());
    CheckpointedLog state = moved.contains(partition) ? null : known;
    Uuid found = topicId;
    boolean isThere = disk.exists(path);
    if (state != null) {
      found = state.topicId();
    } else if (isThere) {
      found = PartitionMetadata.read(disk, path).orElse(topicId);
    }
    if (!found.equals(topicId) && !topicId.isZero()) {
      if (isThere) {
        setAside(partition, "it belongs to topic id " + found + ", not " + topicId);
        isThere = false;
      }
      home.checkpoints().noteReplaced(found);
      found = topicId;
      state = null;
    }
    Optional<Path> stray = strays.find(partition, found);
    boolean hadRecords = state != null && state.offsets().end() > 0;
    if (stray.isPresent() && !hadRecords && (!isThere || Strays.isUnused(disk, path))) {
      state = bringBack(partition, stray.get(), isThere);
      isThere = true;
    } else if (stray.isPresent()) {
      LOG.warn(
          "{} has earlier records of {}, which has a log of its own by now",
          stray.get(),
          partition);
    }
    // The first flush makes the topic id durable, and that may still be to come.
    boolean isUnflushed = !isThere || (state != null && state.offsets().end() == 0);
    LogRecovery.Opened opened;
    if (isThere) {
      // A log that cannot be opened cannot be read or trimmed either.
      long bytes =
          state == null ? 0 : state.segments().stream().mapToLong(SegmentState::sizeInBytes).sum();
      try (LogFileLimit.Exemption _ = home.reserve().logFiles().exemptToFree(path, bytes)) {
        if (state == null) {
          // A creation that has failed halfway has made neither of these durable.
          PartitionMetadata.write(disk, path, found);
          PartitionMetadata.force(disk, path);
          home.names().force();
        }
        opened = open(partition, path, config, state, true);
      }
      tryWriteTransactionIndex(opened.segments().getLast());
      if (isUnflushed && !opened.findings().cases().contains(RecoveryCase.CLEAN)) {
        tryWriteId(path, found);
      }
    } else {
      home.reserve().admit(use);
      opened = create(partition, path, found, config, state);
    }
    long highWatermark = state == null || !isThere ? 0 : state.offsets().highWatermark();
    return new PartitionLog(
        home, partition, found, path, config, opened, isUnflushed, highWatermark);
  }

  /// Without space, the entries stay in memory, and the next start collects them again.
  private void tryWriteTransactionIndex(Segment active) throws IOException {
    try {
      if (home.reserve().logFiles().admitsOptional()) {
        active.transactionIndex().file().writePending();
      }
    } catch (DiskFullException e) {
      LOG.debug("no space for the transaction index of {}", active, e);
    }
  }

  /// A power loss may have emptied the file.
  private void tryWriteId(Path path, Uuid topicId) throws IOException {
    try {
      if (PartitionMetadata.read(disk, path).isEmpty()) {
        PartitionMetadata.write(disk, path, topicId);
      }
    } catch (DiskFullException e) {
      LOG.debug("no space for the topic id of {}, which the checkpoint has", path, e);
    }
  }

  /// Restores a stray as its partition's directory, replacing an empty log if there is one.
  private @Nullable CheckpointedLog bringBack(TopicPartition partition, Path stray, boolean isThere)
      throws IOException {
    Path path = directory.resolve(partition.toString());
    if (isThere) {
      home.deletions().addDirectory(rename(partition, LogNames.DELETED_DIRECTORY), 0);
    }
    home.checkpoints().noteGone(partition);
    home.checkpoints().forgetGone(partition);
    home.flusher().forget(path);
    return strays.bringBack(stray, path);
  }

  /// Creates the directory of a log. If the disk is full, nothing is left behind, so that the next
  /// attempt starts from scratch.
  private LogRecovery.Opened create(
      TopicPartition partition,
      Path path,
      Uuid topicId,
      LogConfig config,
      @Nullable CheckpointedLog state)
      throws IOException {
    home.checkpoints().forgetGone(partition);
    home.flusher().forget(path);
    try {
      disk.createDirectories(path);
      home.names().noteMade();
      PartitionMetadata.write(disk, path, topicId);
      return open(partition, path, config, state, false);
    } catch (DiskFullException e) {
      removeIfThere(path);
      throw e;
    }
  }

  private void removeIfThere(Path path) throws IOException {
    if (disk.exists(path)) {
      Deletions.remove(disk, path);
    }
  }

  /// Creates the empty copy of a log from another directory, under a temporary name. If the disk is
  /// full, nothing is left behind: the next start would mistake it for a move to resume.
  PartitionLog createFuture(TopicPartition partition, Uuid topicId, LogConfig config)
      throws IOException {
    prepare();
    home.reserve().admit(DiskReserve.Use.MOVED);
    Path path = departing(partition, LogNames.FUTURE_DIRECTORY);
    try {
      disk.createDirectories(path);
      home.names().noteMade();
      PartitionMetadata.write(disk, path, topicId);
      LogRecovery.Opened opened = open(partition, path, config, null, false);
      return new PartitionLog(home, partition, topicId, path, config, opened, true, 0);
    } catch (DiskFullException e) {
      removeIfThere(path);
      throw e;
    }
  }

  private LogRecovery.Opened open(
      TopicPartition partition,
      Path path,
      LogConfig config,
      @Nullable CheckpointedLog state,
      boolean isThere)
      throws IOException {
    long nowMs = home.host().clock().wallMs();
    if (!isThere && state == null) {
      return LogRecovery.create(disk, path, maxProducers, nowMs);
    }
    long startOffset =
        state == null ? startWithoutCheckpoint(partition, path) : state.offsets().start();
    boolean wasSwapping = SwapMark.isIn(disk, path);
    CheckpointedLog known = wasSwapping ? SwapMark.finish(disk, path, state) : state;
    if (isThere) {
      long closedEnd = known != null && known.isExact() ? known.offsets().end() : 0;
      startOffset = RestoredSegments.restoreAll(disk, path, config, startOffset, closedEnd);
    }
    boolean wasBeingCut = disk.exists(path.resolve(LogNames.BEING_TRUNCATED));
    if (wasBeingCut || wasSwapping) {
      marked.add(partition);
    }
    // The checkpointed state of a log that was being truncated predates the truncation, so the
    // whole log is scanned.
    CheckpointedLog trusted = wasBeingCut ? null : known;
    LogRecovery.Opened opened =
        new LogRecovery(
                disk,
                path,
                config,
                new LogRecovery.Known(
                    trusted,
                    startOffset,
                    knownOffsets.reached().getOrDefault(partition, 0L),
                    wasBeingCut || !moved.contains(partition)
                        ? 0
                        : moved.endOffset(partition, topicIdIn(path)),
                    trusted == null
                        ? SegmentTails.State.UNFORCED
                        : preparation.tails().take(trusted),
                    home.checkpoints().hadUntracedDeletions()),
                home.checkpoints()::noteUntracedDeletions,
                maxProducers,
                nowMs)
            .open();
    if (!opened.findings().cases().contains(RecoveryCase.CLEAN)) {
      CompactedOffset.forgetBeyond(disk, path, opened.endOffset());
    }
    if (opened.findings().cases().contains(RecoveryCase.LEFTOVERS_REMOVED)) {
      removeDeleted(path, config);
    }
    if (opened.findings().cases().stream().anyMatch(RecoveryCase::isDamage)) {
      home.damages().noteFound();
    }
    report(partition, opened);
    return opened;
  }

  private long startWithoutCheckpoint(TopicPartition partition, Path path) throws IOException {
    long known =
        moved.contains(partition)
            ? moved.startOffset(partition, topicIdIn(path))
            : knownOffsets.starts().getOrDefault(partition, 0L);
    return Math.max(known, StartOffset.read(disk, path));
  }

  private Uuid topicIdIn(Path path) throws IOException {
    return PartitionMetadata.read(disk, path).orElse(Uuid.ZERO);
  }

  /// Called once a loaded log is part of the directory. If the log has a marker file, this writes a
  /// matching checkpoint and removes the marker.
  void settle(TopicPartition partition) throws IOException {
    moved.settle(partition);
    if (marked.remove(partition)) {
      Path path = directory.resolve(partition.toString());
      try {
        LogMarks.settle(home, path);
      } catch (DiskFullException e) {
        home.checkpoints().noteMark(path);
        throw e;
      } catch (IOException e) {
        // The log counts as open. With its mark, a start would install a half-written segment.
        throw home.failure().happen(e);
      }
    }
  }

  private void removeDeleted(Path path, LogConfig config) throws IOException {
    for (String name : disk.list(path)) {
      if (name.endsWith(LogNames.DELETED)) {
        home.deletions().addFile(path.resolve(name), config.retention().fileDeleteDelayMs());
      }
    }
  }

  private static void report(TopicPartition partition, LogRecovery.Opened opened) {
    // Files that wait for their removal are usual, most of all in tiered logs.
    Set<RecoveryCase> cases = new TreeSet<>(opened.findings().cases());
    cases.remove(RecoveryCase.LEFTOVERS_REMOVED);
    String text = RecoveryCase.textOf(cases);
    if (!text.isEmpty()) {
      List<String> setAside = opened.findings().setAside();
      LOG.warn(
          "the log of {} {}; it now has offsets {} to {}{}",
          partition,
          text,
          opened.logStartOffset(),
          opened.endOffset(),
          setAside.isEmpty() ? "" : "; set aside: " + setAside);
    }
    if (!opened.findings().lost().isEmpty()) {
      LOG.warn("this replica of {} lacks the offsets {}", partition, opened.findings().lost());
    }
  }

  /// Renames the directory of a partition that does not belong there, so that it is kept.
  void setAside(TopicPartition partition, String why) throws IOException {
    prepare(); // the journal may hold its last records, and finds it only by this name
    setAside(
        directory.resolve(partition.toString()),
        partition,
        home.checkpoints().state(partition),
        why);
  }

  /// @param state null if it is unknown, or already in the log's directory
  void setAside(Path path, TopicPartition partition, @Nullable CheckpointedLog state, String why)
      throws IOException {
    Path renamed = rename(path, partition, LogNames.STRAY_DIRECTORY);
    strays.add(renamed, state);
    LOG.warn("{} was set aside as {}: {}", partition, renamed.getFileName(), why);
  }

  /// Tells the journal that a log was removed on purpose, so that a replay does not miss it.
  void forgetDeparted(TopicPartition partition) throws IOException {
    Path path = directory.resolve(partition.toString());
    try {
      if (home.flusher().hasEntries(path)) {
        disk.forceDirectory(
            directory); // or a crash could bring the log back without its last records
        forgetting.lock();
        try {
          home.flusher().forget(path);
        } finally {
          forgetting.unlock();
        }
      }
    } catch (DiskFullException e) {
      LOG.debug("no space to note in the journal that {} is gone", path, e);
    } catch (IOException e) {
      throw home.failure().happen(e);
    }
  }

  /// Gives the directory of a partition a unique name with this suffix.
  Path rename(TopicPartition partition, String suffix) throws IOException {
    return rename(directory.resolve(partition.toString()), partition, suffix);
  }

  /// Renames a partition's directory, currently at `path`, to a unique name with this suffix.
  Path rename(Path path, TopicPartition partition, String suffix) throws IOException {
    Path renamed = departing(partition, suffix);
    disk.rename(path, renamed);
    return renamed;
  }

  private Path departing(TopicPartition partition, String suffix) {
    Entropy entropy = home.host().entropy();
    return directory.resolve(
        LogNames.departing(partition, entropy.nextLong(), entropy.nextLong(), suffix));
  }
}
