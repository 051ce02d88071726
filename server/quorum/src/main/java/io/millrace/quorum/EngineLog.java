package io.millrace.quorum;

import io.millrace.host.Disk;
import io.millrace.host.LostWrites;
import io.millrace.metadata.log.MetadataLogException;
import io.millrace.quorum.engine.StoredVoters;
import io.millrace.quorum.file.CheckedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repairs the engine's files before the engine opens them, because it cannot recover from every
/// crash by itself. Interrupted operations that the engine had not acknowledged are completed or
/// undone. If entries that were known to be committed are missing, the node does not start.
///
/// Directory `current` has the files `log_<first>-<last>` and, as the newest one,
/// `log_inprogress_<first>`:
///
/// - A: A write reached the disk only in part ([SegmentScan]). It is truncated.
/// - B: Segments are missing, or the log ends early, but the snapshot covers the gap. The engine
///   was deleting old segments, or had just received the snapshot. Segments that the snapshot
///   covers are deleted.
/// - C: After the last entry known to be committed, segments are missing, or one is shorter than
///   its name says. The engine was truncating entries that conflicted with a new leader's. The rest
///   of the log is deleted.
/// - D: A complete segment is named like an open one, although others follow. It is renamed.
/// - E: An entry is unreadable, although it was known to be committed or was completely written
///   ([SegmentScan]). This is damage, and the node does not start.
///
/// Directory `sm` has the snapshots. When another voter sends a snapshot, the engine replaces the
/// whole directory: it renames the old one to `sm.tmp...`, and the new one from `tmp` to `sm`.
///
/// - F: There is no `sm`. The old directory is renamed back.
/// - G: There is an `sm`, and leftovers of other directories. The leftovers are deleted.
final class EngineLog {
  private static final Logger LOG = LoggerFactory.getLogger(EngineLog.class);

  private static final Pattern CLOSED = Pattern.compile("log_(\\d{1,18})-(\\d{1,18})");
  private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d{1,18})");
  static final String SNAPSHOTS = "sm";
  static final String RECEIVED = "tmp";

  private final Disk disk;
  private final Path directory;
  private final Path current;

  /// The last entry that is known to be committed and was flushed here.
  private final long committed;

  /// @param last the last entry, or the one before `first` if the segment is empty. It is
  ///   [#UNKNOWN] for an open segment that was not read yet
  private record Segment(String name, long first, long last) {
    static final long UNKNOWN = Long.MAX_VALUE - 1;

    boolean isOpen() {
      return last == UNKNOWN;
    }
  }

  private EngineLog(Disk disk, Path directory, long committed) {
    this.disk = disk;
    this.directory = directory;
    this.current = directory.resolve("current");
    this.committed = committed;
  }

  /// Repairs the files. Returns the index of the last entry in the log or in a snapshot; -1 if
  /// there is none.
  ///
  /// @param directory the engine's directory, named after the group
  /// @param committed the last entry that is known to be committed and was flushed here
  static long repair(Disk disk, Path directory, long committed) throws IOException {
    EngineLog log = new EngineLog(disk, directory, committed);
    log.mendSnapshots();
    return log.mendSegments();
  }

  /// Repairs the [StoredVoters] of a log that was repaired. Only a running engine reads them.
  static void repairVoters(Disk disk, Path directory) throws IOException {
    Path current = directory.resolve("current");
    long inSnapshot = SnapshotFiles.lastIndex(disk, directory.resolve(SNAPSHOTS));
    try {
      StoredVoters.repair(disk, current, inSnapshot, () -> entries(disk, directory));
    } catch (InvalidProtocolBufferException e) {
      throw refused(current.resolve(StoredVoters.NAME) + " is damaged: " + e.getMessage());
    }
  }

  /// Names the file of [StoredVoters] if it is damaged. For an engine that has failed to start.
  static void verifyVoters(Disk disk, Path directory) throws IOException {
    Path current = directory.resolve("current");
    List<ByteBuffer> entries = entries(disk, directory);
    try {
      var _ = Peers.voters(StoredVoters.verify(disk, current, entries));
    } catch (InvalidProtocolBufferException | RuntimeException e) {
      throw refused(current.resolve(StoredVoters.NAME) + " is damaged: " + e.getMessage());
    }
  }

  /// Reads the entries of a log that was repaired, in order.
  static List<ByteBuffer> entries(Disk disk, Path directory) throws IOException {
    EngineLog log = new EngineLog(disk, directory, -1);
    List<ByteBuffer> entries = new ArrayList<>();
    for (Segment segment : log.segments()) {
      ByteBuffer bytes = CheckedFile.readAll(disk, log.current.resolve(segment.name));
      SegmentScan.of(bytes, segment.last - segment.first + 1, entries::add);
    }
    return entries;
  }

  private void mendSnapshots() throws IOException {
    List<String> replaced =
        disk.list(directory).stream().filter(name -> name.startsWith(SNAPSHOTS + ".tmp")).toList();
    Path snapshots = directory.resolve(SNAPSHOTS);
    if (!disk.exists(snapshots) && !replaced.isEmpty()) {
      disk.rename(directory.resolve(replaced.getLast()), snapshots); // F
      replaced = replaced.subList(0, replaced.size() - 1);
    }
    for (String name : replaced) {
      QuorumDirectory.delete(disk, directory.resolve(name)); // G
    }
    deleteUnfinishedSnapshots(disk, directory); // G
    disk.forceDirectory(directory);
  }

  /// The engine keeps what it has received in each interrupted transfer.
  static void deleteUnfinishedSnapshots(Disk disk, Path directory) throws IOException {
    if (disk.exists(directory.resolve(RECEIVED))) {
      QuorumDirectory.delete(disk, directory.resolve(RECEIVED));
    }
  }

  private long mendSegments() throws IOException {
    long inSnapshot = SnapshotFiles.lastIndex(disk, directory.resolve(SNAPSHOTS));
    List<Segment> segments = segments();
    long next =
        segments.isEmpty() ? inSnapshot + 1 : Math.min(segments.getFirst().first, inSnapshot + 1);
    for (int i = 0; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      if (segment.first > next) {
        if (segment.first <= inSnapshot + 1) {
          delete(segments.subList(0, i)); // B
        } else if (next > committed && i > 0) {
          delete(segments.subList(i, segments.size())); // C
          break;
        } else {
          throw refused(
              "Entries %d to %d are missing in %s".formatted(next, segment.first - 1, current));
        }
      }
      next = repair(segment, i == segments.size() - 1) + 1;
    }
    if (next <= inSnapshot) {
      delete(segments()); // B
    }
    disk.forceDirectory(current);
    return Math.max(next - 1, inSnapshot);
  }

  private List<Segment> segments() throws IOException {
    List<Segment> segments = new ArrayList<>();
    for (String name : disk.list(current)) {
      Matcher closed = CLOSED.matcher(name);
      Matcher open = OPEN.matcher(name);
      if (closed.matches()) {
        segments.add(
            new Segment(name, Long.parseLong(closed.group(1)), Long.parseLong(closed.group(2))));
      } else if (open.matches()) {
        segments.add(new Segment(name, Long.parseLong(open.group(1)), Segment.UNKNOWN));
      }
    }
    segments.sort(Comparator.comparingLong(Segment::first).thenComparingLong(Segment::last));
    return segments;
  }

  private void delete(List<Segment> segments) throws IOException {
    for (Segment segment : segments) {
      LOG.info("{} is not needed any more", current.resolve(segment.name));
      disk.delete(current.resolve(segment.name));
    }
  }

  /// Repairs a segment. Returns its last entry, or the one before its first if it is empty.
  private long repair(Segment segment, boolean isNewest) throws IOException {
    Path path = current.resolve(segment.name);
    ByteBuffer bytes = CheckedFile.readAll(disk, path);
    SegmentScan scan = SegmentScan.of(bytes, segment.last - segment.first + 1);
    long last = segment.first + scan.entries() - 1;
    boolean isWhole =
        segment.isOpen() ? scan.ending() == SegmentScan.Ending.CLEAN : last == segment.last;
    if (!isWhole && (last < committed || scan.ending() == SegmentScan.Ending.DAMAGED)) {
      throw refused( // E
          "%s is damaged at byte %d: entry %d cannot be read, %s"
              .formatted(
                  path,
                  scan.end(),
                  last + 1,
                  last < committed
                      ? "but this node knew it to be committed"
                      : "and this is not an interrupted write"));
    }
    if (scan.entries() == 0) {
      if (last >= committed) {
        disk.delete(path);
      }
      return last;
    }
    if (last > committed) {
      makeDurable(path, scan.end());
    }
    if (!isWhole) {
      if (scan.ending() == SegmentScan.Ending.TORN) {
        LOG.info(
            "{} ends with an interrupted write at byte {}, which was never acknowledged",
            path,
            scan.end());
      }
      try (Disk.File file = disk.open(path, Disk.OpenMode.EXISTING)) {
        file.truncate(scan.end()); // A
        file.force();
      }
    }
    boolean isMisnamed = segment.isOpen() ? !isNewest : !isWhole;
    if (isMisnamed) {
      disk.rename(path, current.resolve("log_" + segment.first + "-" + last)); // C, D
    }
    return last;
  }

  /// The engine counts every entry that it finds as flushed, and tells the leader so.
  private void makeDurable(Path path, long end) throws IOException {
    if (LostWrites.rewrite(disk, path, 0, end)) {
      LOG.warn("{} had entries that only the page cache held. They were written again", path);
    }
    try (Disk.File file = disk.open(path, Disk.OpenMode.EXISTING)) {
      file.force();
    }
  }

  private static MetadataLogException refused(String why) {
    return new MetadataLogException(
        why
            + ". If this node is the only voter, restore the directory from a copy. Otherwise: "
            + QuorumDirectory.REMEDY);
  }
}
