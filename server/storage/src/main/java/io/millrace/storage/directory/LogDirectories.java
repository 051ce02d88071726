package io.millrace.storage.directory;

import io.millrace.host.Host;
import io.millrace.host.LaterFormatException;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.compaction.CompactionOptions;
import io.millrace.storage.file.Helpers;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.health.LogDirectoryException;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.repair.OtherReplicas;
import io.millrace.storage.repair.ScrubOptions;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The log directories of a node, one on each of its disks (KIP-112), and the directory of each
/// replica.
///
/// One of them holds the metadata, and the node cannot run without it. When that directory fails,
/// or the last one that holds partitions, an exception ends the process, so that other nodes take
/// over. Any other directory may be offline, from the start or since a write to it failed, until
/// the node is restarted.
///
/// [#homeOf] is called by one task; the other methods are thread-safe.
public final class LogDirectories implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(LogDirectories.class);

  /// A pseudo directory id: the replica's log lacks records that other replicas have.
  public static final Uuid LOST = Uuid.LOST_DIRECTORY;

  /// A pseudo directory id: the replica has no usable log right now. No real directory has such a
  /// low id.
  public static final Uuid ABSENT = new Uuid(0, 3);

  private final LogDirectory metadata;

  /// The directories that hold partitions, in the configured order.
  private final List<LogDirectory> opened;

  /// The directories that could not be opened.
  private final List<Path> unopened;

  /// The directories chosen for re-creating replicas, until their logs exist.
  private final Map<TopicPartition, LogDirectory> chosen = new HashMap<>();

  /// Where a replica is.
  public sealed interface Home {
    /// In this directory. Its log may still have to be created.
    record Here(LogDirectory directory) implements Home {}

    /// In the directory with this id, which is not the one that the metadata name. Its log may
    /// still have to be created there. The controller must be notified before the replica is used.
    record Elsewhere(Uuid directoryId) implements Home {}

    /// In a directory that is offline, as far as this node can tell.
    record Offline() implements Home {}
  }

  private LogDirectories(LogDirectory metadata, List<LogDirectory> opened, List<Path> unopened) {
    this.metadata = metadata;
    this.opened = List.copyOf(opened);
    this.unopened = List.copyOf(unopened);
  }

  /// Opens the directories of a node, all with the same node and cluster id. `metadataPath` is one
  /// of `paths`, or a directory that holds no partitions.
  ///
  /// Throws [LogDirectoryException], with a message for the operator, if the directory of the
  /// metadata cannot be used, or if another one cannot be used for a reason other than a disk
  /// failure. Other directories whose disks fail are offline.
  public static LogDirectories open(
      Host host, Path metadataPath, List<Path> paths, LogDirectoryOptions given)
      throws IOException {
    LogDirectoryOptions options = given.withBudgets();
    LogDirectory metadata = LogDirectory.open(host, metadataPath, options, true, paths);
    List<LogDirectory> opened = new ArrayList<>();
    List<Path> unopened = new ArrayList<>();
    try {
      LogDirectoryOptions same = options.withClusterId(metadata.clusterId());
      for (Path path : paths) {
        if (path.equals(metadataPath)) {
          opened.add(metadata);
        } else {
          openOther(host, path, same, paths).ifPresentOrElse(opened::add, () -> unopened.add(path));
        }
      }
      requireDistinctIds(host, opened);
    } catch (IOException | RuntimeException e) {
      opened.remove(metadata);
      opened.add(metadata);
      closeAll(opened).forEach(e::addSuppressed);
      throw e;
    }
    MovedLogs.find(opened.stream().map(LogDirectory::moved).toList());
    LogDirectories directories = new LogDirectories(metadata, opened, unopened);
    directories.endWithoutThem(host);
    return directories;
  }

  /// The metadata name a replica's directory by its id, so only one of two would be used.
  private static void requireDistinctIds(Host host, List<LogDirectory> directories)
      throws LogDirectoryException {
    Map<Uuid, Path> paths = new HashMap<>();
    for (LogDirectory directory : directories) {
      Path other = paths.put(directory.directoryId(), directory.path());
      if (other != null) {
        throw new LogDirectoryException(
            "%s and %s have the same directory.id, %s. In the meta.properties that is the copy, set directory.id=%s"
                .formatted(
                    other,
                    directory.path(),
                    directory.directoryId(),
                    MetaProperties.randomId(host.entropy())));
      }
    }
  }

  private static Optional<LogDirectory> openOther(
      Host host, Path path, LogDirectoryOptions options, List<Path> all) throws IOException {
    try {
      return Optional.of(LogDirectory.open(host, path, options, false, all));
    } catch (LogDirectoryException e) {
      if (!e.isDiskFailure()) {
        throw e;
      }
      LOG.error("{}; it is offline until restart, with all its partitions", e.getMessage());
    } catch (LaterFormatException e) {
      throw e;
    } catch (IOException e) {
      LOG.error("log directory {} is offline until restart: {}", path, e.toString());
      LOG.debug("the failure of {}", path, e);
    }
    return Optional.empty();
  }

  private void endWithoutThem(Host host) {
    for (LogDirectory directory : all()) {
      directory.onFailure(
          () -> {
            if (metadata.isFailed() || online().isEmpty()) {
              host.tasks().start("log directories", directory.home().failure()::throwIfHappened);
            }
          });
    }
  }

  /// The directory that keeps the metadata of the cluster.
  public LogDirectory metadata() {
    return metadata;
  }

  public String clusterId() {
    return metadata.clusterId();
  }

  /// The directories that could be opened and hold partitions, in the configured order. Some may
  /// have failed since.
  public List<LogDirectory> opened() {
    return opened;
  }

  /// The paths of the directories that could not be opened.
  public List<Path> unopened() {
    return unopened;
  }

  /// The directories that could be opened, with the metadata directory last.
  public List<LogDirectory> all() {
    List<LogDirectory> all = new ArrayList<>(opened);
    all.remove(metadata);
    all.add(metadata);
    return all;
  }

  /// The directories that hold partitions and have not failed.
  public List<LogDirectory> online() {
    return opened(false);
  }

  private List<LogDirectory> opened(boolean haveFailed) {
    List<LogDirectory> found = new ArrayList<>();
    for (LogDirectory directory : opened) {
      if (directory.isFailed() == haveFailed) {
        found.add(directory);
      }
    }
    return found;
  }

  /// The ids of the directories that are online.
  public List<Uuid> onlineIds() {
    return ids(online());
  }

  /// The ids of the directories that have failed since they were opened.
  public List<Uuid> failedIds() {
    return ids(opened(true));
  }

  private static List<Uuid> ids(List<LogDirectory> directories) {
    List<Uuid> ids = new ArrayList<>();
    for (LogDirectory directory : directories) {
      ids.add(directory.directoryId());
    }
    Collections.sort(ids);
    return ids;
  }

  /// Whether the directory with this id has failed since it was opened, or the id is [#LOST].
  public boolean isOffline(Uuid directoryId) {
    return directoryId.equals(LOST) || failedIds().contains(directoryId);
  }

  /// Notes that the controller has found a directory older than the cluster last saw it.
  public void noteRolledBack(LogDirectory directory) {
    directory.rollback().set();
  }

  /// Whether [#noteRolledBack] was called for this directory, and the node has not restarted since
  /// [#settleRollbacks].
  public boolean isRolledBack(Uuid directoryId) {
    return opened.stream()
        .anyMatch(each -> each.rollback().isSet() && each.directoryId().equals(directoryId));
  }

  /// Lets the next start forget the rollbacks, if all replicas have acted on them.
  public void settleRollbacks(BooleanSupplier areHandled) {
    for (LogDirectory directory : online()) {
      if (directory.rollback().hasFile()
          && !directory.rollback().isDueInTrash()
          && areHandled.getAsBoolean()) {
        directory.rollback().deleteFile();
      }
    }
  }

  /// Calls `callback` whenever a directory fails.
  public void onFailure(Runnable callback) {
    for (LogDirectory directory : opened) {
      directory.onFailure(callback);
    }
  }

  /// Starts compacting logs, or applies new options. The directories share the memory for keys.
  public void compactWith(CompactionOptions options) {
    List<LogDirectory> online = online();
    CompactionOptions each =
        new CompactionOptions(
            options.isEnabled(),
            options.pause(),
            options.keyBytes() / Math.max(1, online.size()),
            options.bytesPerSecond());
    for (LogDirectory directory : online) {
      directory.compactWith(each);
    }
  }

  /// Starts checking the data in the background, or applies new options. Called by one task.
  public void scrubWith(ScrubOptions options) {
    for (LogDirectory directory : opened) {
      directory.scrubWith(options);
    }
  }

  /// Starts repairing logs that are in use. Call once.
  public void repairFrom(OtherReplicas others) {
    for (LogDirectory directory : opened) {
      directory.repairFrom(others);
    }
  }

  /// The broker epoch of the last clean shutdown; -1 if a directory was not closed cleanly, or if
  /// the directories' epochs differ.
  public long cleanShutdownEpoch() {
    long epoch = metadata.cleanShutdownEpoch();
    for (LogDirectory directory : opened) {
      if (directory.cleanShutdownEpoch() != epoch) {
        return CleanShutdown.NONE;
      }
    }
    return epoch;
  }

  /// Sets the broker epoch that [#close] records in the directories. Until then it is the epoch of
  /// the last shutdown.
  public void closeUnder(long brokerEpoch) {
    metadata.closeUnder(brokerEpoch);
    for (LogDirectory directory : opened) {
      directory.closeUnder(brokerEpoch);
    }
  }

  /// Changes the stamps of the online directories ([DirectoryStamp]), durably. A directory that
  /// cannot be written fails.
  public void stamp(LongUnaryOperator change, LongUnaryOperator recordedChange) {
    for (LogDirectory directory : online()) {
      directory.watch().setStamp(change, recordedChange);
    }
  }

  /// Has the stamps raised in the background, as after a write.
  public void stampSoon() {
    online().forEach(directory -> directory.watch().stampSoon());
  }

  /// Whether all directories are readable, and none has a log, not even of a deleted topic.
  public boolean holdNothing() {
    try {
      for (LogDirectory directory : opened) {
        if (directory.isFailed()
            || !directory.deletedLogs().isEmpty()
            || LogDirectory.holdsPartitions(directory.disk(), directory.path())) {
          return false;
        }
      }
      return unopened.isEmpty();
    } catch (IOException e) {
      return false;
    }
  }

  /// The ids of up to `limit` topics that have a log on this node.
  public Set<Uuid> topicIds(int limit) {
    Set<Uuid> ids = new TreeSet<>();
    for (LogDirectory directory : online()) {
      try {
        directory.addTopicIds(ids, limit);
      } catch (IOException e) {
        LOG.warn("Cannot tell which topics {} holds: {}", directory.path(), e.toString());
      }
    }
    return ids;
  }

  /// Locates the replica that the metadata assign to directory `assigned`, whether or not it could
  /// be used there ([Uuid#asUnusable]).
  ///
  /// - A: `assigned` is online, and either has the log or no directory has it. The replica is
  ///   there. A log in another directory is an old copy.
  /// - B: `assigned` is online, but only another directory has the log, because an operator moved
  ///   it by hand. The replica is in that directory. So it is if `assigned` has only the empty log
  ///   that was created while that directory was left out.
  /// - C: `assigned` is not online, and some directory is offline. The replica is offline, even if
  ///   another directory has a log of the partition. So it is if `assigned` has lost the log while
  ///   some directory is offline: an operator may have moved it there.
  /// - D: `assigned` is not online, although all directories are: its disk was replaced or removed.
  ///   If an operator moved the log by hand, the replica is there. Otherwise it is re-created in
  ///   the directory with the fewest logs among those with free space.
  /// - E: The log was being moved to `assigned` when the node stopped, and its source directory is
  ///   offline. The controller must be notified that there is no log for now.
  public Home homeOf(TopicPartition partition, Uuid topicId, Uuid assigned) throws IOException {
    List<LogDirectory> online = online();
    @Nullable LogDirectory home = null;
    for (LogDirectory directory : online) {
      Uuid id = directory.directoryId();
      if (id.equals(assigned) || id.asUnusable().equals(assigned)) {
        home = directory;
      }
    }
    boolean areAllOnline = unopened.isEmpty() && online.size() == opened.size();
    boolean isOnlyOne = unopened.isEmpty() && opened.size() == 1;
    if (home == null && !areAllOnline) {
      return new Home.Offline(); // C
    }
    if (home != null && (isOnlyOne || home.has(partition))) {
      chosen.remove(partition);
      for (LogDirectory other : online) {
        if (other != home
            && other.hasUnassigned(partition)
            && home.hasUnusedLog(partition)
            && !other.hasUnusedLog(partition)) {
          return new Home.Elsewhere(other.directoryId()); // B
        }
      }
      online.forEach(each -> each.futures().cancelled().forget(topicId, partition));
      return new Home.Here(home); // A
    }
    for (LogDirectory directory : online) {
      // A hung disk may have yet to delete an earlier topic of that name.
      if ((home == null
              ? directory.has(partition)
              : directory != home && directory.hasUnassigned(partition))
          && (!directory.jobs().arePending() || directory.has(partition, topicId))) {
        if (home == null
            && !assigned.isZero()
            && !assigned.equals(LOST)
            && !assigned.equals(ABSENT)) {
          directory.noteOriginGone(partition, followsUncleanStop());
        }
        return new Home.Elsewhere(directory.directoryId()); // B, D
      }
    }
    if (home != null) {
      if (home.futures().isLeft(partition)
          || home.futures().cancelled().isLeft(topicId, partition)) {
        return new Home.Elsewhere(ABSENT); // E
      }
      if (!areAllOnline && home.hadRecords(partition, topicId)) {
        LOG.error(
            "{} is missing in {}, and may have been moved to a log directory that is offline. It stays offline until that is repaired, or removed from log.dirs",
            partition,
            home.path());
        return new Home.Elsewhere(ABSENT); // C
      }
      chosen.remove(partition);
      return new Home.Here(home); // A
    }
    for (LogDirectory directory : online) {
      directory.futures().cancelled().forget(topicId, partition);
      directory.futures().discard(partition);
    }
    return new Home.Elsewhere(
        chosen.computeIfAbsent(partition, _ -> emptiest(online)).directoryId()); // D
  }

  private boolean followsUncleanStop() {
    return opened.stream().anyMatch(each -> each.shutdown().wasUnclean());
  }

  /// Forgets that disks were offline at the last stop, once all replicas have been located.
  public void forgetOfflineDisks() throws IOException {
    for (LogDirectory directory : online()) {
      directory.shutdown().forgetOtherOffline();
    }
  }

  private LogDirectory emptiest(List<LogDirectory> online) {
    List<LogDirectory> withRoom =
        online.stream()
            .filter(directory -> directory.home().reserve().admits(DiskReserve.Use.COPIED))
            .toList();
    List<LogDirectory> candidates = withRoom.isEmpty() ? online : withRoom;
    LogDirectory found = candidates.getFirst();
    for (LogDirectory each : candidates) {
      if (load(each) < load(found)) {
        found = each;
      }
    }
    return found;
  }

  private long load(LogDirectory directory) {
    return directory.logCount() + chosen.values().stream().filter(directory::equals).count();
  }

  /// The open log of a partition.
  public Optional<PartitionLog> log(TopicPartition partition) {
    return online().stream().flatMap(directory -> directory.log(partition).stream()).findFirst();
  }

  /// The directory of a log that was opened here.
  public LogDirectory directoryOf(PartitionLog log) {
    return opened.stream().filter(each -> each.home().equals(log.home())).findFirst().orElseThrow();
  }

  /// The logs that were being moved when the node last stopped, with their target directories.
  public Map<TopicPartition, LogDirectory> unfinishedMoves() {
    Map<TopicPartition, LogDirectory> moves = new TreeMap<>();
    for (LogDirectory directory : online()) {
      for (TopicPartition partition : directory.futures().left()) {
        moves.put(partition, directory);
      }
    }
    return moves;
  }

  /// Whether a directory has the log of a partition with this topic id.
  public boolean has(TopicPartition partition, Uuid topicId) throws IOException {
    for (LogDirectory directory : online()) {
      if (directory.has(partition, topicId)) {
        return true;
      }
    }
    return false;
  }

  /// Orders the deletion of a partition's log, whichever directory it is in. See [#runJobs].
  public void addDeletion(TopicPartition partition) {
    for (LogDirectory directory : online()) {
      addRemoval(directory, partition, () -> directory.deleteLog(partition));
    }
  }

  /// Like [#addDeletion], for a partition that continues on other brokers. The records that this
  /// replica has truncated stay.
  ///
  /// @param keepsEnd whether its records above the high watermark join those
  public void addDeparture(TopicPartition partition, boolean keepsEnd) {
    for (LogDirectory directory : online()) {
      addRemoval(directory, partition, () -> directory.deleteDepartedLog(partition, keepsEnd));
    }
  }

  private static void addRemoval(
      LogDirectory directory, TopicPartition partition, Helpers.Job job) {
    directory.jobs().addRemoval(partition, Uuid.ZERO, () -> delete(directory, partition, job));
  }

  /// Removes what earlier replicas of deleted partitions have left. Does not wait for a disk.
  public void removeTruncatedRecords(String topic, IntPredicate partitions) {
    for (LogDirectory directory : online()) {
      directory.home().truncated().remove(topic, partitions, directory.home().deletions());
    }
  }

  private static void delete(LogDirectory directory, TopicPartition partition, Helpers.Job job) {
    try {
      directory.futures().discard(partition);
      job.run();
    } catch (IOException e) {
      LOG.error("Cannot delete the log of {}: {}", partition, e.getMessage(), e);
    }
  }

  /// Runs the [DirectoryJobs] of all directories. They are pending on return if there are many, or
  /// if their disk hangs.
  public void runJobs() {
    opened.forEach(directory -> directory.jobs().start());
    opened.forEach(directory -> directory.jobs().awaitFew());
  }

  /// Whether a disk that responds has yet to remove an earlier log of this name.
  public boolean isRemoving(TopicPartition partition) {
    return online().stream()
        .anyMatch(each -> each.responds() && each.jobs().isQueuedFor(partition));
  }

  public boolean hasPendingJobs() {
    return online().stream().anyMatch(each -> each.jobs().arePending());
  }

  /// Renames the directories of partitions that `known` does not accept, and old copies of logs
  /// that are in use in another directory. This keeps their data and frees their names.
  public void setAsideStrays(Predicate<TopicPartition> known) throws IOException {
    for (LogDirectory directory : online()) {
      directory.setAsideStrays(
          partition ->
              known.test(partition)
                  && opened.stream()
                      .noneMatch(other -> other != directory && other.log(partition).isPresent()));
    }
  }

  /// Forgets the logs that were deleted just before a crash, and so are still in a checkpoint. If
  /// such a replica came back, its records would count as lost.
  public void forgetMissing(Predicate<TopicPartition> isUnassigned) throws IOException {
    for (LogDirectory directory : online()) {
      directory.forgetMissing(isUnassigned);
    }
  }

  /// Closes all directories cleanly, each as far as it still works.
  @Override
  public void close() throws IOException {
    List<IOException> failures = new ArrayList<>();
    for (LogDirectory directory : all()) {
      // Another directory may have failed in its own close.
      boolean isAnyOffline =
          !failedIds().isEmpty() || (!unopened.isEmpty() && followsUncleanStop());
      if (isAnyOffline && !directory.isFailed()) {
        directory.shutdown().noteOtherOffline();
      }
      failures.addAll(closeAll(List.of(directory)));
    }
    if (!failures.isEmpty()) {
      throw new IOException(
          "not all log directories were closed cleanly: "
              + failures.stream().map(IOException::getMessage).collect(Collectors.joining("; ")),
          failures.getFirst());
    }
  }

  private static List<IOException> closeAll(List<LogDirectory> directories) {
    List<IOException> failures = new ArrayList<>();
    for (LogDirectory directory : directories) {
      try {
        directory.close();
      } catch (IOException e) {
        failures.add(e);
      }
    }
    return failures;
  }
}
