package io.millrace.storage.repair;

import io.millrace.host.Disk;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.OffsetOutOfRangeException;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.Placeholders;
import io.millrace.storage.segment.SegmentScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A report for operators on the records that a log has lost.
///
/// @param missing the offsets whose records are lost, in their order
/// @param setAside the damaged files that were kept
public record LossReport(List<OffsetRange> missing, List<Path> setAside) {
  private static final int READ_BYTES = 1 << 20;
  private static final Pattern RANGE = Pattern.compile("(\\d+)(?:-(\\d+))?");

  /// Empty if nothing is missing and nothing was set aside. Offsets that the log has again, copied
  /// from another replica or restored, are not missing.
  public static Optional<LossReport> of(PartitionLog log) throws IOException {
    Disk disk = log.home().host().disk();
    Optional<List<OffsetRange>> lost = LostOffsets.read(disk, log.path());
    // Every replica lists these, also one that has never had the offsets on its disk.
    List<OffsetRange> holes =
        StoreHoles.of(log).stream()
            .map(hole -> hole.within(log.firstOffset(), log.logStartOffset()))
            .filter(hole -> !hole.isEmpty())
            .toList();
    if (lost.isEmpty() && holes.isEmpty()) {
      return Optional.empty();
    }
    Search search = new Search(log);
    search.missing.addAll(holes);
    for (OffsetRange range : lost.orElse(List.of())) {
      search.run(range);
    }
    List<Path> setAside =
        disk.list(log.path()).stream()
            .filter(name -> name.contains(LogNames.LOG + LogNames.QUARANTINED))
            .map(log.path()::resolve)
            .toList();
    return search.missing.isEmpty() && setAside.isEmpty()
        ? Optional.empty()
        : Optional.of(new LossReport(LostOffsets.merged(search.missing), setAside));
  }

  /// The offsets of a range for which the local log has records, or damage.
  static List<OffsetRange> presentIn(PartitionLog log, OffsetRange range) throws IOException {
    var local =
        new OffsetRange(
            Math.max(range.from(), log.logStartOffset()), Math.min(range.to(), log.logEndOffset()));
    Search search = new Search(log);
    search.run(local);
    return LostOffsets.without(List.of(local), search.missing);
  }

  /// The report in the form of the field `losses` of DescribeLogDirs.
  public String toText() {
    StringBuilder text = new StringBuilder();
    text.append(text(missing));
    setAside.forEach(file -> text.append('\n').append(file));
    return text.toString();
  }

  /// The missing offsets in a result of [#toText].
  public static List<OffsetRange> missingIn(String text) {
    return RANGE
        .matcher(text.lines().findFirst().orElse(""))
        .results()
        .map(
            each ->
                new OffsetRange(
                    Long.parseLong(each.group(1)),
                    Long.parseLong(each.group(each.start(2) < 0 ? 1 : 2)) + 1))
        .toList();
  }

  /// Adjacent ranges are merged.
  static String text(List<OffsetRange> ranges) {
    List<OffsetRange> merged = LostOffsets.merged(ranges);
    return merged.stream().map(OffsetRange::toString).collect(Collectors.joining(", "));
  }

  /// Looks for offsets without a record.
  private static final class Search implements SegmentScanner.Visitor {
    private final PartitionLog log;
    private final List<OffsetRange> missing = new ArrayList<>();
    private long next;

    Search(PartitionLog log) {
      this.log = log;
    }

    void run(OffsetRange range) throws IOException {
      next = Math.max(range.from(), log.logStartOffset());
      if (range.from() < next && range.to() == log.firstOffset()) {
        missing.add(range); // The log begins here because of the loss.
      }
      long end = Math.min(range.to(), log.logEndOffset());
      while (next < end) {
        // The read reports any damage here. It counts as lost once the repair gives up.
        try (LogSlice slice = log.readLocal(next, READ_BYTES, end)) {
          if (slice.sizeInBytes() == 0) {
            addUpTo(end);
          } else {
            int from = (int) slice.position();
            int to = from + slice.sizeInBytes();
            new SegmentScanner(slice.file(), to).scan(from, to, 0, false, this);
          }
        } catch (DamagedBatchException e) {
          return;
        } catch (OffsetOutOfRangeException e) {
          if (log.logStartOffset() <= next) {
            return; // truncated meanwhile
          }
          next = log.logStartOffset();
        }
      }
    }

    @Override
    public boolean batch(ByteBuffer window, int at, int position, int sizeInBytes) {
      long lastOffset = BatchHeader.lastOffset(window, at);
      addUpTo(
          Placeholders.isPlaceholder(window, at)
              ? lastOffset + 1
              : BatchHeader.baseOffset(window, at));
      next = Math.max(next, lastOffset + 1);
      return true;
    }

    private void addUpTo(long end) {
      if (next < end) {
        missing.add(new OffsetRange(next, end));
        next = end;
      }
    }
  }
}
