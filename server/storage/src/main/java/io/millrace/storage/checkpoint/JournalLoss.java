package io.millrace.storage.checkpoint;

import io.millrace.host.Disk;
import io.millrace.storage.file.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The file `journal-loss` of a log, by which the replay of the journal tells the log's recovery
/// that it could not restore everything. It holds the reached offset and the base offsets.
///
/// @param reachedOffset an offset that the log had reached, or [#UNKNOWN] if any number of records
///   may be missing at its end
/// @param segments the base offsets of the segments that may lack bytes anywhere
public record JournalLoss(long reachedOffset, SortedSet<Long> segments) {
  public static final String FILE = "journal-loss";

  public static final long UNKNOWN = Long.MAX_VALUE;
  public static final JournalLoss NONE = new JournalLoss(0, Collections.emptySortedSet());
  public static final JournalLoss OF_END = new JournalLoss(UNKNOWN, Collections.emptySortedSet());

  public static JournalLoss inSegment(long baseOffset, long reachedOffset) {
    return new JournalLoss(reachedOffset, new TreeSet<>(List.of(baseOffset)));
  }

  public boolean isEndUnknown() {
    return reachedOffset == UNKNOWN;
  }

  /// Returns [#NONE] if there is no such file.
  public static JournalLoss read(Disk disk, Path directory) throws IOException {
    return SmallFile.readText(disk, directory.resolve(FILE)).map(JournalLoss::parse).orElse(NONE);
  }

  private static JournalLoss parse(String text) {
    try {
      List<Long> numbers = Stream.of(text.strip().split(" ", -1)).map(Long::valueOf).toList();
      return new JournalLoss(numbers.getFirst(), new TreeSet<>(numbers.subList(1, numbers.size())));
    } catch (NumberFormatException e) {
      return OF_END;
    }
  }

  /// Adds this loss to the file, durably.
  public void addTo(Disk disk, Path directory) throws IOException {
    JournalLoss known = read(disk, directory);
    SortedSet<Long> all = new TreeSet<>(segments);
    all.addAll(known.segments);
    StringBuilder text = new StringBuilder().append(Math.max(reachedOffset, known.reachedOffset));
    all.forEach(base -> text.append(' ').append(base));
    SmallFile.replace(disk, directory.resolve(FILE), text.append('\n').toString());
  }

  /// Removes the file, durably, once the log's [DamageMark] and [LostOffsets] have taken over.
  public static void remove(Disk disk, Path directory) throws IOException {
    disk.delete(directory.resolve(FILE));
    disk.forceDirectory(directory);
  }
}
