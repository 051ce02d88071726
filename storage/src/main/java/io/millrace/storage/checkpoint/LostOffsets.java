package io.millrace.storage.checkpoint;

import io.millrace.host.Disk;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.file.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The file `lost-offsets` of a log: the offsets whose records were lost with a part of a segment,
/// one range in each line. It tells people what is missing, and a start without a checkpoint that a
/// gap between two segments is no new damage.
///
/// The file stays without a line when the records are back, as long as there may be damaged files
/// that were set aside.
public final class LostOffsets {
  public static final String FILE = "lost-offsets";

  /// Ranges beyond that are not kept. The last one then stands for all of them.
  private static final int MOST = 1_000;

  private LostOffsets() {}

  /// The ranges in their order; empty if the log has lost nothing and nothing was set aside.
  public static Optional<List<OffsetRange>> read(Disk disk, Path directory) throws IOException {
    return SmallFile.readText(disk, directory.resolve(FILE)).map(LostOffsets::parse);
  }

  private static List<OffsetRange> parse(String text) {
    List<OffsetRange> ranges = new ArrayList<>();
    for (String line : text.lines().toList()) {
      String[] numbers = line.split(" ", -1);
      try {
        ranges.add(new OffsetRange(Long.parseLong(numbers[0]), Long.parseLong(numbers[1])));
      } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
        // The other lines may still be right.
      }
    }
    return ranges;
  }

  /// Adds ranges, durably.
  public static void add(Disk disk, Path directory, List<OffsetRange> lost) throws IOException {
    List<OffsetRange> all = new ArrayList<>(read(disk, directory).orElse(List.of()));
    all.addAll(lost);
    write(disk, directory, merged(all));
  }

  /// Removes the offsets from `end` on, because the log was cut there. If it grows again, it has
  /// what its leader has.
  public static void cutAt(Disk disk, Path directory, long end) throws IOException {
    Optional<List<OffsetRange>> known = read(disk, directory);
    if (known.isPresent() && known.get().stream().anyMatch(range -> range.to() > end)) {
      write(
          disk,
          directory,
          known.get().stream()
              .map(range -> new OffsetRange(range.from(), Math.min(range.to(), end)))
              .filter(range -> !range.isEmpty())
              .toList());
    }
  }

  /// The same offsets in as few ranges as possible, in their order.
  public static List<OffsetRange> merged(List<OffsetRange> ranges) {
    List<OffsetRange> merged = new ArrayList<>();
    List<OffsetRange> sorted = new ArrayList<>(ranges);
    sorted.removeIf(OffsetRange::isEmpty);
    sorted.sort(Comparator.comparingLong(OffsetRange::from));
    for (OffsetRange next : sorted) {
      OffsetRange last = merged.isEmpty() ? null : merged.getLast();
      if (last != null && (next.from() <= last.to() || merged.size() == MOST)) {
        merged.removeLast();
        merged.add(new OffsetRange(last.from(), Math.max(last.to(), next.to())));
      } else {
        merged.add(next);
      }
    }
    return merged;
  }

  private static void write(Disk disk, Path directory, List<OffsetRange> ranges)
      throws IOException {
    StringBuilder text = new StringBuilder();
    ranges.forEach(range -> text.append(range.from()).append(' ').append(range.to()).append('\n'));
    SmallFile.replace(disk, directory.resolve(FILE), text.toString());
  }
}
