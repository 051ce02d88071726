package io.millrace.storage.producer;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.PartlyReadableFile;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.segment.Deletions;
import io.millrace.storage.segment.LinkedSegments;
import io.millrace.storage.segment.OffsetIndex;
import io.millrace.storage.segment.TimeIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The files in a partition's directory, and the operations that recovery applies to them.
public final class LogFiles {
  private final Disk disk;
  private final Path directory;
  private final List<Long> segments = new ArrayList<>();
  private final List<Long> snapshots = new ArrayList<>();
  private final Set<Long> deleted = new HashSet<>();
  private final List<String> setAside = new ArrayList<>();
  private final TreeSet<Long> orphans = new TreeSet<>();
  private long highestKnown;
  private boolean hadLeftovers;
  private boolean hadSwap;

  private LogFiles(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /// Lists a directory, and removes the leftovers of interrupted deletions and replacements. The
  /// names of deleted segments stay for now, since the checkpoint may still contain these segments.
  ///
  /// @param beforeUntraced runs before such a name is removed for lack of space
  public static LogFiles in(Disk disk, Path directory, Deletions.Removal beforeUntraced)
      throws IOException {
    LogFiles files = new LogFiles(disk, directory);
    files.finishSalvage();
    List<String> names = disk.list(directory);
    for (String name : names) {
      files.take(name, beforeUntraced);
    }
    for (String name : names) {
      files.removeIfOrphan(name);
    }
    return files;
  }

  /// Lists the directory of a log in use, and changes nothing.
  public static LogFiles listed(Disk disk, Path directory) throws IOException {
    LogFiles files = new LogFiles(disk, directory);
    for (String name : disk.list(directory)) {
      LogNames.offset(name, LogNames.LOG).ifPresent(files.segments::add);
      LogNames.offset(name, LogNames.SNAPSHOT).ifPresent(files.snapshots::add);
    }
    return files;
  }

  /// Gives a salvaged segment its final name, in case a crash prevented that.
  private void finishSalvage() throws IOException {
    for (String name : disk.list(directory)) {
      if (name.endsWith(LogNames.LOG + LogNames.SALVAGED)) {
        Path salvaged = directory.resolve(name);
        Path segment =
            directory.resolve(name.substring(0, name.length() - LogNames.SALVAGED.length()));
        if (disk.exists(segment)) {
          disk.delete(salvaged);
        } else {
          disk.rename(salvaged, segment);
        }
      }
    }
  }

  private void take(String name, Deletions.Removal beforeUntraced) throws IOException {
    if (!name.endsWith(LogNames.DELETED)) {
      // Deleted segments do not count: they may have been truncated.
      highestKnown = Math.max(highestKnown, LogNames.offsetIn(name));
    }
    LogNames.offset(name, LogNames.LOG).ifPresent(segments::add);
    LogNames.offset(name, LogNames.SNAPSHOT).ifPresent(snapshots::add);
    LogNames.offset(name, LogNames.LOG + LogNames.DELETED).ifPresent(deleted::add);
    if (name.endsWith(LogNames.LOG + LogNames.DELETED)) {
      empty(name, beforeUntraced);
      hadLeftovers = true;
    } else if (name.endsWith(LogNames.DELETED)
        || name.endsWith(LogNames.TEMPORARY)
        || name.endsWith(LogNames.CLEANED)) {
      disk.delete(directory.resolve(name));
      hadLeftovers = true;
    } else if (name.endsWith(LogNames.SWAP)) {
      setAside(name);
      hadSwap = true;
    }
  }

  /// Recovery needs only the name of a deleted segment. The file is replaced, because it may be a
  /// hard link: to an imported directory, to truncated records, or to an operator's snapshot.
  private void empty(String name, Deletions.Removal beforeUntraced) throws IOException {
    Path path = directory.resolve(name);
    try {
      SmallFile.replaceLazily(disk, path, "");
    } catch (DiskFullException e) {
      if (LinkedSegments.contains(disk, directory, LogNames.offsetIn(name))) {
        throw e;
      }
      beforeUntraced.run();
      disk.delete(path); // makes space for the name
      disk.open(path, Disk.OpenMode.CREATE_NEW).close();
    }
  }

  /// Removes an index without a segment, and notes the offset that it had reached.
  private void removeIfOrphan(String name) throws IOException {
    for (String suffix :
        List.of(LogNames.OFFSET_INDEX, LogNames.TIME_INDEX, LogNames.TRANSACTION_INDEX)) {
      Long offset = LogNames.offset(name, suffix).orElse(null);
      if (offset != null && !has(offset)) {
        orphans.add(offset);
        highestKnown = Math.max(highestKnown, endOfIndex(name, offset, suffix));
        disk.delete(directory.resolve(name));
        hadLeftovers = true;
      }
    }
  }

  /// The offset after the last one in an index, according to its last entry.
  private long endOfIndex(String name, long baseOffset, String suffix) throws IOException {
    int entry =
        switch (suffix) {
          case LogNames.OFFSET_INDEX -> OffsetIndex.ENTRY_SIZE;
          case LogNames.TIME_INDEX -> TimeIndex.ENTRY_SIZE;
          default -> 0;
        };
    int size = sizeOf(disk, directory.resolve(name));
    if (entry == 0 || size < entry) {
      return baseOffset;
    }
    ByteBuffer last = ByteBuffer.allocate(entry);
    try (Disk.File file = PartlyReadableFile.open(disk, directory.resolve(name))) {
      file.read(last, (long) (size / entry - 1) * entry);
    }
    int relative = last.getInt(entry == OffsetIndex.ENTRY_SIZE ? 0 : entry - Integer.BYTES);
    return baseOffset + Math.max(0, relative) + 1;
  }

  /// Whether there is a segment that begins at this offset.
  public boolean has(long baseOffset) {
    return Collections.binarySearch(segments, baseOffset) >= 0;
  }

  /// Notes a newly created segment.
  public void add(long baseOffset) {
    segments.add(baseOffset);
    Collections.sort(segments);
  }

  /// Whether an index was found whose segment is missing, with a base offset from `from` up to
  /// `to`.
  public boolean hadIndexOfMissing(long from, long to) {
    Long first = orphans.ceiling(from);
    return first != null && first < to;
  }

  /// An offset that the log had reached, according to file names and the indexes of missing
  /// segments.
  public long highestKnown() {
    return segments.isEmpty() && !deleted.isEmpty()
        ? Math.max(highestKnown, Collections.max(deleted))
        : highestKnown;
  }

  /// Base offsets of the segments, ascending.
  public List<Long> segments() {
    return Collections.unmodifiableList(segments);
  }

  /// Base offsets of deleted segments whose files were still there.
  public Set<Long> deleted() {
    return deleted;
  }

  public boolean hasSnapshot(long offset) {
    return snapshots.contains(offset);
  }

  /// Offsets of the producer snapshots, ascending.
  List<Long> snapshots() {
    return Collections.unmodifiableList(snapshots);
  }

  public boolean hadLeftovers() {
    return hadLeftovers;
  }

  public boolean hadSwap() {
    return hadSwap;
  }

  /// The new names of the files that were set aside.
  public List<String> setAside() {
    return setAside;
  }

  /// The size of a file, 0 if it is missing.
  public static int sizeOf(Disk disk, Path path) throws IOException {
    try {
      // Small segments have no index files, and an exception for each would slow startup.
      return disk.exists(path) ? (int) Math.min(Integer.MAX_VALUE, disk.size(path)) : 0;
    } catch (NoSuchFileException e) {
      return 0;
    }
  }

  public int segmentSize(long baseOffset) throws IOException {
    return sizeOf(disk, directory.resolve(LogNames.file(baseOffset, LogNames.LOG)));
  }

  /// Quarantines the files of a segment by renaming them. Returns the new path of its data file.
  public Path quarantine(long baseOffset) throws IOException {
    for (String suffix :
        List.of(LogNames.OFFSET_INDEX, LogNames.TIME_INDEX, LogNames.TRANSACTION_INDEX)) {
      String name = LogNames.file(baseOffset, suffix);
      if (disk.exists(directory.resolve(name))) {
        setAside(name);
      }
    }
    segments.remove((Long) baseOffset);
    return setAside(LogNames.file(baseOffset, LogNames.LOG));
  }

  /// The suffix for a file that is set aside: `.quarantined`, with a number if that name is taken.
  public static String quarantined(Disk disk, Path file) throws IOException {
    String suffix = LogNames.QUARANTINED;
    for (int i = 1; disk.exists(file.resolveSibling(file.getFileName() + suffix)); i++) {
      suffix = LogNames.QUARANTINED + "." + i;
    }
    return suffix;
  }

  /// Renames a file to `<name>.quarantined`, with a number if that name is taken.
  private Path setAside(String name) throws IOException {
    String newName = name + quarantined(disk, directory.resolve(name));
    Path target = directory.resolve(newName);
    disk.rename(directory.resolve(name), target);
    setAside.add(newName);
    return target;
  }

  /// Removes the files of a segment.
  public void remove(long baseOffset) throws IOException {
    for (String suffix :
        List.of(
            LogNames.LOG, LogNames.OFFSET_INDEX, LogNames.TIME_INDEX, LogNames.TRANSACTION_INDEX)) {
      disk.delete(directory.resolve(LogNames.file(baseOffset, suffix)));
    }
    segments.remove((Long) baseOffset);
  }

  /// Leaves the snapshots below `offset` out of this listing.
  public void ignoreSnapshotsBelow(long offset) {
    snapshots.removeIf(each -> each < offset);
  }

  /// Removes the producer snapshots below `offset`.
  public void removeSnapshotsBelow(long offset) throws IOException {
    while (!snapshots.isEmpty() && snapshots.getFirst() < offset) {
      disk.delete(ProducerSnapshot.path(directory, snapshots.removeFirst()));
    }
  }

  /// Removes the producer snapshots above `endOffset`. Returns whether there were any.
  public boolean removeSnapshotsAbove(long endOffset) throws IOException {
    int before = snapshots.size();
    for (Long offset : List.copyOf(snapshots)) {
      if (offset > endOffset) {
        disk.delete(ProducerSnapshot.path(directory, offset));
        snapshots.remove(offset);
      }
    }
    return snapshots.size() < before;
  }
}
