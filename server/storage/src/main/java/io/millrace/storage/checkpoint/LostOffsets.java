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
import java.util.stream.Stream;

/// The file `lost-offsets` of a log: the offsets whose records were lost with part of a segment,
/// one range per line. It shows the operator what is missing, and tells a start without a
/// checkpoint that a gap between two segments is not new damage.
///
/// Once the records are restored, the file stays, empty, as long as quarantined files may exist.
public final class LostOffsets {
  public static final String FILE = "lost-offsets";

  /// The maximum number of ranges kept. The last range then covers all further ones.
  private static final int MOST = 1_000;

  private LostOffsets() {}

  /// Returns the ranges in offset order; empty if the log has lost nothing and nothing was
  /// quarantined.
  public static Optional<List<OffsetRange>> read(Disk disk, Path directory) throws IOException {
    return SmallFile.readText(disk, directory.resolve(FILE)).map(LostOffsets::parse);
  }

  /// The inverse of [#format]. Skips invalid lines.
  public static List<OffsetRange> parse(String text) {
    List<OffsetRange> ranges = new ArrayList<>();
    for (String line : text.lines().toList()) {
      String[] numbers = line.split(" ", -1);
      try {
        ranges.add(new OffsetRange(Long.parseLong(numbers[0]), Long.parseLong(numbers[1])));
      } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
        // The other lines may still be valid.
      }
    }
    return ranges;
  }

  /// Where the loss begins that has raised the log start offset; -1 if a deletion has raised it.
  public static long beforeStart(Disk disk, Path directory, long startOffset) throws IOException {
    return startOffset == 0
        ? -1
        : beforeStart(read(disk, directory).orElse(List.of()), startOffset);
  }

  /// The same for ranges that have been read.
  public static long beforeStart(List<OffsetRange> lost, long startOffset) {
    return lost.stream()
        .filter(range -> range.from() < startOffset && startOffset <= range.to())
        .mapToLong(OffsetRange::from)
        .findFirst()
        .orElse(-1);
  }

  /// Adds ranges, durably.
  public static void add(Disk disk, Path directory, List<OffsetRange> lost) throws IOException {
    List<OffsetRange> all = new ArrayList<>(read(disk, directory).orElse(List.of()));
    all.addAll(lost);
    write(disk, directory, merged(all));
  }

  /// Removes the offsets from `end` on, because the log was truncated there. Records appended later
  /// come from the leader.
  public static void truncateAt(Disk disk, Path directory, long end) throws IOException {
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

  /// Removes offsets whose records the log has again. Once these are deleted or compacted, they
  /// would look lost.
  public static void remove(Disk disk, Path directory, List<OffsetRange> restored)
      throws IOException {
    write(disk, directory, without(read(disk, directory).orElse(List.of()), restored));
  }

  /// The offsets of `ranges` that are not among the `removed` ones.
  public static List<OffsetRange> without(List<OffsetRange> ranges, List<OffsetRange> removed) {
    List<OffsetRange> left = ranges;
    for (OffsetRange gone : removed) {
      left =
          left.stream()
              .flatMap(
                  range ->
                      Stream.of(
                          new OffsetRange(range.from(), Math.min(range.to(), gone.from())),
                          new OffsetRange(Math.max(range.from(), gone.to()), range.to())))
              .filter(range -> !range.isEmpty())
              .toList();
    }
    return merged(left);
  }

  /// Merges the offsets into as few ranges as possible, in offset order.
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
    SmallFile.replace(disk, directory.resolve(FILE), format(ranges));
  }

  /// One line per range, with its first offset and the one after its last.
  public static String format(List<OffsetRange> ranges) {
    StringBuilder text = new StringBuilder();
    ranges.forEach(range -> text.append(range.from()).append(' ').append(range.to()).append('\n'));
    return text.toString();
  }
}
