package io.millrace.storage.recovery;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.checkpoint.JournalLoss;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.PartitionMetadata;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.flush.FrameSummary;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.flush.JournalFrame;
import io.millrace.storage.flush.JournalHead;
import io.millrace.storage.flush.JournalPlace;
import io.millrace.storage.producer.LogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replays the [Journal] into the segments, after a crash and before a log is opened. The segments
/// then hold every acknowledged record again. If the disk is full, the replay is repeated later.
///
/// Of a damaged journal ([JournalContents]) everything readable is replayed, and its files are
/// kept. A log that lacks records afterwards, or may lack some, gets a [JournalLoss] for its
/// recovery.
public final class JournalReplay {
  private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);

  private final Host host;
  private final Disk disk;
  private final Path directory;
  private final JournalPlace journal;
  private final JournalContents contents;
  private final long checkpointGeneration;
  private final AbsentLogs absent;

  /// The logs that are gone, although the journal has records for them.
  private List<String> orphaned = List.of();

  /// The logs of the last checkpoint, by directory name. Only for a journal that may lack frames.
  private final Map<String, CheckpointedLog> checkpointed = new TreeMap<>();

  /// Invalidates all entries up to a frame for segments below `end`.
  private record Cut(long sequence, long end) {}

  /// The invalidations of each log, by directory name.
  private final Map<String, List<Cut>> cuts = new TreeMap<>();

  /// The logs whose state after the last unknown frame is known from a later entry.
  private final Set<String> accountedFor = new TreeSet<>();

  private final Set<Path> written = new LinkedHashSet<>();

  /// The outcome of a replay.
  ///
  /// @param written the segments that were written to
  /// @param wasDamaged whether the journal was damaged
  public record Result(Set<Path> written, boolean wasDamaged) {}

  private JournalReplay(
      Host host,
      JournalPlace journal,
      JournalContents contents,
      DirectoryCheckpoint.Content checkpoint,
      List<Path> siblings) {
    this.host = host;
    this.disk = host.disk();
    this.journal = journal;
    this.directory = journal.logDirectory();
    this.contents = contents;
    this.absent = new AbsentLogs(disk, directory, checkpoint, siblings);
    this.checkpointGeneration = checkpoint.generation();
    if (contents.mayLackFrames()) {
      checkpoint.logs().forEach(log -> checkpointed.put(log.partition().toString(), log));
    }
  }

  /// Brings the segments of a log directory up to date, durably, and removes the journal.
  public static Result run(Host host, Path directory, DirectoryCheckpoint.Content checkpoint)
      throws IOException {
    return run(host, directory, checkpoint, List.of());
  }

  /// Replays the journal of one of a node's log directories.
  ///
  /// @param siblings the node's other log directories, to which a log may have been moved by hand
  public static Result run(
      Host host, Path directory, DirectoryCheckpoint.Content checkpoint, List<Path> siblings)
      throws IOException {
    JournalPlace.Left left = JournalPlace.find(host.disk(), directory);
    JournalPlace place = left.place();
    JournalReplay replay;
    try (JournalContents contents =
        JournalContents.read(host.disk(), place.directory(), checkpoint.generation())) {
      replay = new JournalReplay(host, place, contents, checkpoint, siblings);
      if (place.isApart()
          ? !contents.hasId(left.id())
          : isRemoved(host.disk(), place, contents, checkpoint)) {
        replay.giveUp();
        return new Result(Set.of(), true);
      } else if (!contents.isEmpty()) {
        replay.replay(checkpoint.generationWithoutJournal());
      }
      if (contents.isEndUnknown()) {
        replay.accountedFor.clear();
        replay.markLogs();
      }
    }
    replay.absent.markDamaged(replay.orphaned);
    place.unmark(host.disk());
    replay.removeFiles();

    return new Result(replay.written, replay.isDamaged());
  }

  /// An earlier version removes the journal but not its mark. It is then stopped cleanly for the
  /// upgrade.
  private static boolean isRemoved(
      Disk disk,
      JournalPlace place,
      JournalContents contents,
      DirectoryCheckpoint.Content checkpoint)
      throws IOException {
    return contents.head() == null
        && contents.isEmpty()
        && isWiped(disk, place.directory())
        && place.isInUse(disk)
        && (checkpoint.logs().isEmpty()
            || !checkpoint.logs().stream().allMatch(CheckpointedLog::isExact));
  }

  /// Whether the files are gone, empty or zeroed. An operator who frees a full disk may empty them.
  /// Zeroed files alone could be a released journal of format 2 or 3, which has no head.
  private static boolean isWiped(Disk disk, Path journal) throws IOException {
    long bytes = 0;
    for (int i = 0; i < Journal.FILES; i++) {
      bytes += LogFiles.sizeOf(disk, journal.resolve(Journal.FILE + i));
    }
    return bytes == 0
        || SmallFile.readChecksummed(disk, journal.resolve(JournalHead.FILE))
            .filter(
                head -> head.hasRemaining() && head.equals(ByteBuffer.allocate(head.remaining())))
            .isPresent();
  }

  /// Marks all logs, because their journal is lost.
  private void giveUp() throws IOException {
    LOG.error(
        "{} does not have the journal of {}, so its partitions may lack their last records",
        journal.directory(),
        directory);
    markLogs();
    journal.unmark(disk);
    if (!journal.isApart()) {
      removeFiles();
    }
  }

  private boolean isDamaged() {
    return !contents.damagedFiles().isEmpty() || !orphaned.isEmpty();
  }

  private void replay(long generationWithoutJournal) throws IOException {
    // A version without journal support may have written a checkpoint after the last frame. It may
    // also have truncated logs.
    if (generationWithoutJournal > contents.frames().getLast().checkpointGeneration()) {
      LOG.warn(
          "{}: the journal is not used: an earlier version has written to the logs after it",
          directory);
      return;
    }
    contents.frames().forEach(this::noteInvalidations);
    orphaned = findOrphaned();
    try {
      write(contents.frames());
      markUnaccounted();
    } catch (DiskFullException e) {
      if (contents.mayLackFrames() || journal.isApart() || !orphaned.isEmpty()) {
        throw full(e); // The files are kept as they are.
      }
      writeWithOwnSpace();
    }
    SegmentTails.forceAll(host, written);
  }

  private List<String> findOrphaned() throws IOException {
    SortedMap<String, JournalFile.LastEntry> entries = new TreeMap<>();
    for (JournalFile file : contents.files()) {
      file.lastEntries()
          .forEach(
              (log, entry) -> {
                JournalFrame.Header header = entry.header();
                if (header.sequence() >= contents.frames().getFirst().sequence()
                    && cuts.getOrDefault(log, List.of()).stream()
                        .noneMatch(
                            cut ->
                                cut.end() == Long.MAX_VALUE
                                    && header.sequence() <= cut.sequence())) {
                  entries.merge(log, entry, JournalFile.LastEntry::orLater);
                }
              });
    }
    return absent.find(entries);
  }

  private void noteInvalidations(JournalContents.Frame frame) {
    for (JournalFrame.Place place : frame.invalidations()) {
      cuts.computeIfAbsent(place.log(), _ -> new ArrayList<>())
          .add(new Cut(frame.sequence(), place.baseOffset()));
      if (place.baseOffset() == Long.MAX_VALUE) {
        noteAccountedFor(frame, place);
      }
    }
  }

  private void noteAccountedFor(JournalContents.Frame frame, JournalFrame.Place place) {
    JournalContents.Frame first = contents.afterUnknown();
    if (first != null && frame.sequence() >= first.sequence()) {
      accountedFor.add(place.log());
    }
  }

  private void write(List<JournalContents.Frame> frames) throws IOException {
    try (ReplayedSegments segments =
        new ReplayedSegments(disk, directory, contents.mayLackFrames())) {
      for (JournalContents.Frame frame : frames) {
        switch (frame) {
          case JournalContents.Frame.Whole whole -> write(whole, segments);
          case JournalContents.Frame.Summarized summarized -> salvage(summarized, segments);
        }
      }
      segments.flush();
      written.addAll(segments.written());
    }
  }

  private void write(JournalContents.Frame.Whole frame, ReplayedSegments segments)
      throws IOException {
    for (JournalFrame.Entry entry : frame.found().read().entries()) {
      if (isValid(frame, entry.place())) {
        noteAccountedFor(frame, entry.place());
        segments.add(entry, contents.isDoubtful(frame));
      }
    }
  }

  /// Replays those entries of an unreadable frame whose data is intact.
  private void salvage(JournalContents.Frame.Summarized frame, ReplayedSegments segments)
      throws IOException {
    for (FrameSummary.Item item : frame.summary().items()) {
      if (!isValid(frame, item.place())) {
        continue;
      }
      noteAccountedFor(frame, item.place());
      ByteBuffer data = null;
      for (JournalFile file : contents.files()) {
        if (file.number() == frame.summary().file()) {
          data = item.dataIn(file.bytes(), item.dataPosition());
        }
      }
      if (data == null) {
        segments.addUnreadable(item);
      } else {
        segments.add(new JournalFrame.Entry(item.place(), data), contents.isDoubtful(frame));
      }
    }
  }

  /// Whether an entry has data that its segment should hold.
  private boolean isValid(JournalContents.Frame frame, JournalFrame.Place place) {
    return !place.isInvalidation()
        && cuts.getOrDefault(place.log(), List.of()).stream()
            .noneMatch(cut -> frame.sequence() <= cut.sequence() && place.baseOffset() < cut.end())
        && !(contents.isDoubtful(frame) && isRefuted(frame, place));
  }

  /// Whether a checkpoint, which follows every invalidation, came after a doubtful entry and does
  /// not vouch for it. The log may have grown again since, so its size counts only if it is
  /// uncertain that there was any invalidation.
  private boolean isRefuted(JournalContents.Frame frame, JournalFrame.Place place) {
    CheckpointedLog log = checkpointed.get(place.log());
    return frame.checkpointGeneration() < checkpointGeneration
        && (log == null
            || contents.lacksInvalidation()
            || log.segments().stream()
                .noneMatch(
                    segment ->
                        segment.baseOffset() == place.baseOffset()
                            && segment.sizeInBytes() >= place.position() + place.size()));
  }

  /// Marks the logs whose last records may have been in unknown frames. That is not needed if the
  /// last checkpoint was begun after these frames: it says how far each log had come.
  private void markUnaccounted() throws IOException {
    JournalContents.Frame next = contents.afterUnknown();
    if (next != null && next.checkpointGeneration() + 1 >= checkpointGeneration) {
      markLogs();
    }
  }

  private void markLogs() throws IOException {
    for (String name : disk.list(directory)) {
      CheckpointedLog known = checkpointed.get(name);
      if (LogNames.partition(name).isPresent()
          && !accountedFor.contains(name)
          && (known == null || !known.isExact())
          && disk.isDirectory(directory.resolve(name))
          && (known != null || PartitionMetadata.read(disk, directory.resolve(name)).isPresent())) {
        JournalLoss.OF_END.addTo(disk, directory.resolve(name));
      }
    }
  }

  /// Replays an undamaged journal on a full disk, with the space that it can give up: its head, the
  /// unused ends of its files, and the older file once its entries are in the segments.
  private void writeWithOwnSpace() throws IOException {
    disk.delete(directory.resolve(JournalHead.FILE));
    disk.forceDirectory(directory);
    int older = contents.olderFile();
    List<JournalFile.Found> first = framesIn(older);
    List<JournalFile.Found> second = framesIn((older + 1) % Journal.FILES);
    truncate(older, first.isEmpty() ? 0 : first.getLast().end());
    truncate(second.getLast().file().number(), second.getLast().end());
    try {
      write(contents.frames().subList(0, first.size()));
      SegmentTails.forceAll(host, written);
      truncate(older, 0);
      write(contents.frames().subList(first.size(), contents.frames().size()));
    } catch (DiskFullException e) {
      throw full(e);
    }
  }

  private List<JournalFile.Found> framesIn(int file) {
    List<JournalFile.Found> frames = new ArrayList<>();
    for (JournalContents.Frame frame : contents.frames()) {
      if (frame instanceof JournalContents.Frame.Whole(JournalFile.Found found)
          && found.file().number() == file) {
        frames.add(found);
      }
    }
    return frames;
  }

  private DiskFullException full(DiskFullException cause) {
    long bytes = 0;
    for (int file = 0; file < Journal.FILES; file++) {
      List<JournalFile.Found> frames = framesIn(file);
      bytes += frames.isEmpty() ? 0 : frames.getLast().end();
    }
    return new DiskFullException(
        "%s is full, and acknowledged records are still to be written from its journal. They are safe there. Free up to %d MB"
            .formatted(directory, Math.max(1, Math.ceilDiv(bytes, 1 << 20))),
        cause);
  }

  private void truncate(int number, long size) throws IOException {
    Path path = directory.resolve(Journal.FILE + number);
    if (disk.exists(path)) {
      try (Disk.File file = disk.open(path, Disk.OpenMode.EXISTING)) {
        file.truncate(size);
        file.force();
      }
    }
  }

  private void removeFiles() throws IOException {
    if (isDamaged() || wasQuarantineInterrupted()) {
      quarantine();
    } else if (!contents.files().isEmpty()
        || disk.exists(journal.directory().resolve(JournalHead.FILE))) {
      Journal.delete(disk, journal.directory(), contents.olderFile());
    }
  }

  private boolean wasQuarantineInterrupted() {
    JournalHead.Content head = contents.head();
    return head != null && head.firstLive() == Long.MAX_VALUE;
  }

  /// Keeps the damaged files under other names, and removes the rest. The head goes last and says
  /// that no frame is needed, since a part of the files must not be replayed again.
  private void quarantine() throws IOException {
    JournalHead.Content head = contents.head();
    if (head != null) {
      try (JournalHead file = JournalHead.open(disk, journal.directory(), head.id())) {
        file.releaseBefore(Long.MAX_VALUE);
      }
    }
    int older = contents.olderFile();
    boolean keepsAll = !orphaned.isEmpty() || wasQuarantineInterrupted();
    List<String> kept = new ArrayList<>();
    for (String name :
        List.of(
            Journal.FILE + older, Journal.FILE + (older + 1) % Journal.FILES, JournalHead.FILE)) {
      Path path = journal.directory().resolve(name);
      if ((contents.damagedFiles().contains(name) || keepsAll) && disk.exists(path)) {
        kept.add(name + LogFiles.quarantined(disk, path));
        disk.rename(path, journal.directory().resolve(kept.getLast()));
      } else {
        disk.delete(path);
      }
      disk.forceDirectory(journal.directory());
    }
    if (wasQuarantineInterrupted()) {
      LOG.error(
          "An interrupted start could not replay all of the journal of {}. Set aside: {}",
          directory,
          kept);
    }
    if (!orphaned.isEmpty()) {
      LOG.error(
          "The journal of {} has the last records of {}, whose directories are gone. If they come back, they lack these records. Set aside: {}",
          directory,
          orphaned,
          kept);
    }
    if (!contents.damagedFiles().isEmpty()) {
      LOG.error(
          "The journal of {} is damaged in {}. Its readable part was replayed, and each partition that"
              + " may lack records is logged when it is opened. Check the disk. Set aside: {}",
          directory,
          contents.damagedFiles(),
          kept);
    }
  }

  /// The damaged files of earlier journals that are kept in a log directory.
  public static List<Path> quarantined(Disk disk, Path directory) throws IOException {
    return disk.list(directory).stream()
        .filter(name -> name.matches(Journal.FILE + "\\w+\\.quarantined(\\.\\d+)?"))
        .map(directory::resolve)
        .toList();
  }
}
