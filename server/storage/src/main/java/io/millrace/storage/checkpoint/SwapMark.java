package io.millrace.storage.checkpoint;

import io.millrace.host.Disk;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.log.SegmentSwap;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.segment.SegmentState;
import io.millrace.storage.segment.TransactionIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The file `being-swapped` of a log: one segment replaces others ([SegmentSwap]). It is written
/// when the new segment is complete. From then on, recovery finishes the swap.
///
/// @param end the base offset of the segment after the replaced ones, which begin where
///   `replacement` does
/// @param replacement the new segment
/// @param isKept whether the data of the replaced segments is kept, because it is damaged
public record SwapMark(long end, SegmentState replacement, boolean isKept) {
  static final String FILE = "being-swapped";

  private static final int NUMBERS = 11;

  private static final List<String> SUFFIXES =
      List.of(LogNames.OFFSET_INDEX, LogNames.TIME_INDEX, LogNames.TRANSACTION_INDEX, LogNames.LOG);

  /// Durable on return, as are the names of the new segment's files.
  public void write(Disk disk, Path directory) throws IOException {
    SegmentState.IndexEntries entries = replacement.indexEntries();
    SmallFile.replace(
        disk,
        directory.resolve(FILE),
        "%d %d %d %d %d %d %d %d %d %d %d\n"
            .formatted(
                end,
                replacement.baseOffset(),
                replacement.sizeInBytes(),
                replacement.maxTimestamp(),
                replacement.offsetOfMaxTimestamp(),
                replacement.firstTimestamp(),
                replacement.createdMs(),
                entries.offsets(),
                entries.times(),
                entries.transactions(),
                isKept ? 1 : 0));
  }

  public static void remove(Disk disk, Path directory) throws IOException {
    disk.delete(directory.resolve(FILE));
    // A mark that reappeared after a crash would refer to segments that no longer exist.
    disk.forceDirectory(directory);
  }

  /// Ends a swap when there is no space for a checkpoint with the new segment. The next start then
  /// scans the whole log. Otherwise it would finish the swap again, although the log may have been
  /// truncated and appended to since.
  public static void distrustCheckpoint(Disk disk, Path directory) throws IOException {
    disk.rename(directory.resolve(FILE), directory.resolve(LogNames.BEING_TRUNCATED));
    disk.forceDirectory(directory);
  }

  public static boolean isIn(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(FILE));
  }

  /// Finishes a swap that a crash has interrupted, if there is one. Returns the state from which to
  /// open the log: `state`, the last checkpoint, with the new segment. The mark stays, because
  /// another start may find the same checkpoint.
  public static @Nullable CheckpointedLog finish(
      Disk disk, Path directory, @Nullable CheckpointedLog state) throws IOException {
    Optional<String> text = SmallFile.readText(disk, directory.resolve(FILE));
    if (text.isEmpty()) {
      return state;
    }
    SwapMark mark = parse(text.get(), directory);
    mark.finish(disk, directory);
    if (state == null) {
      return null;
    }
    SegmentState segment = mark.replacement;
    int checksum =
        TransactionIndex.readChecksum(
            disk, directory, segment.baseOffset(), segment.indexEntries().transactions());
    return new SwapMark(mark.end, segment.withTransactionChecksum(checksum), mark.isKept)
        .applyTo(state);
  }

  private static SwapMark parse(String text, Path directory) throws IOException {
    try {
      long[] all = Arrays.stream(text.strip().split(" ", -1)).mapToLong(Long::parseLong).toArray();
      if (all.length == NUMBERS) {
        SegmentState.IndexEntries entries =
            new SegmentState.IndexEntries((int) all[7], (int) all[8], (int) all[9]);
        return new SwapMark(
            all[0],
            new SegmentState(all[1], (int) all[2], all[3], all[4], all[5], all[6], entries),
            all[10] == 1);
      }
    } catch (NumberFormatException damaged) {
      // Treated like a file with too few numbers.
    }
    throw new IOException(
        directory.resolve(FILE)
            + " is damaged: remove it, and move the files that end with "
            + LogNames.CLEANED
            + " elsewhere; the segments that they were to replace are still there");
  }

  private void finish(Disk disk, Path directory) throws IOException {
    Path data = directory.resolve(LogNames.file(replacement.baseOffset(), LogNames.LOG));
    boolean isUnnamed = disk.exists(directory.resolve(data.getFileName() + LogNames.CLEANED));
    for (String name : disk.list(directory)) {
      long offset = LogNames.offsetIn(name);
      boolean isReplaced =
          offset < end
              && (isUnnamed
                  ? offset >= replacement.baseOffset()
                  : offset > replacement.baseOffset());
      if (isReplaced && isKept && name.endsWith(LogNames.LOG)) {
        Path kept = directory.resolve(name);
        disk.rename(kept, directory.resolve(name + LogFiles.quarantined(disk, kept)));
      } else if (isReplaced && SUFFIXES.stream().anyMatch(name::endsWith)) {
        disk.delete(directory.resolve(name));
      }
    }
    if (isUnnamed) {
      for (String suffix : SUFFIXES) {
        Path named = directory.resolve(LogNames.file(replacement.baseOffset(), suffix));
        Path unnamed = directory.resolve(named.getFileName() + LogNames.CLEANED);
        if (disk.exists(unnamed)) {
          disk.rename(unnamed, named);
        }
      }
    }
    disk.forceDirectory(directory);
  }

  /// The state with the new segment in place of the others. A checkpoint that was written after the
  /// swap has it already.
  private CheckpointedLog applyTo(CheckpointedLog state) {
    List<SegmentState> segments = new ArrayList<>();
    boolean isApplied = false;
    for (SegmentState segment : state.segments()) {
      boolean isReplaced =
          segment.baseOffset() >= replacement.baseOffset() && segment.baseOffset() < end;
      if (!isReplaced) {
        segments.add(segment);
      } else if (!isApplied) {
        segments.add(replacement);
        isApplied = true;
      }
    }
    return state.withSegments(segments);
  }
}
