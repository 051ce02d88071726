package io.millrace.storage.recovery;

import io.millrace.host.Disk;
import io.millrace.storage.checkpoint.CompactedOffset;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.segment.EndMarker;
import io.millrace.storage.segment.SegmentSalvage;
import io.millrace.storage.segment.SegmentScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores lost records to a log from a file `<base offset>.log.restored` that an operator has put
/// into its directory: a damaged segment that is readable again, or one from a backup. Its batches
/// are merged in where the log has none. Offsets that the log has skipped stay skipped.
///
/// Runs before the log is opened. A crash at any moment is harmless: the restore is repeated.
public final class RestoredSegments {
  private static final Logger LOG = LoggerFactory.getLogger(RestoredSegments.class);

  private static final int COPY_BYTES = 1 << 20;

  private final Disk disk;
  private final Path directory;

  /// Batches that are consecutive both in a file and by offset.
  private record Run(Disk.File file, int from, int to, OffsetRange offsets, int lastEpoch) {}

  private RestoredSegments(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /// Merges all such files into a log. The log then has the mark [LogNames#BEING_TRUNCATED], so
  /// that it is scanned in full.
  public static void restoreAll(Disk disk, Path directory) throws IOException {
    if (!disk.exists(directory.resolve(LostOffsets.FILE))) {
      return; // Nothing was lost, so the directory need not be listed.
    }
    for (String name : disk.list(directory)) {
      Long base = LogNames.offset(name, LogNames.LOG + LogNames.RESTORED).orElse(null);
      if (base != null) {
        new RestoredSegments(disk, directory).restoreAll(directory.resolve(name), base);
      }
    }
  }

  private void restoreAll(Path restored, long base) throws IOException {
    Path live = directory.resolve(LogNames.file(base, LogNames.LOG));
    try (Disk.@Nullable File own = disk.exists(live) ? disk.openReadOnly(live) : null;
        Disk.File other = disk.openReadOnly(restored)) {
      List<Run> runs =
          own == null ? new ArrayList<>() : runs(own, base, new TreeMap<>(), Long.MAX_VALUE, true);
      long end = endOf(base, runs);
      if (own != null) {
        long ownEnd = replacesEmptyEnd(other, own, base, end) ? end - 1 : Long.MAX_VALUE;
        runs = runs(own, base, new TreeMap<>(), ownEnd, false);
      }
      TreeMap<Long, Run> known = new TreeMap<>();
      runs.forEach(run -> known.put(run.offsets().from(), run));
      List<Run> taken = runs(other, base, known, end, false);
      if (taken.isEmpty()) {
        LOG.warn("{} has nothing that the log lacks, and is ignored", restored);
        return;
      }
      runs.addAll(taken);
      if (own != null) {
        // What a repair has put at lost offsets stays only where nothing has come back.
        taken.forEach(run -> known.put(run.offsets().from(), run));
        runs.addAll(runs(own, base, known, end, true));
      }
      runs.sort(Comparator.comparingLong(run -> run.offsets().from()));
      replace(live, base, runs);
      List<OffsetRange> offsets = taken.stream().map(Run::offsets).toList();
      LostOffsets.remove(disk, directory, offsets);
      LOG.warn("restored offsets {} from {}", offsets, restored);
    }
    disk.delete(restored);
    disk.forceDirectory(directory);
  }

  /// A repair leaves an empty batch in place of a lost one at the end of the log. Returns whether
  /// `other` has that batch. Skipped offsets have an empty batch too, but of a later leader epoch.
  private static boolean replacesEmptyEnd(Disk.File other, Disk.File own, long base, long end)
      throws IOException {
    List<Run> runs = runs(other, base, new TreeMap<>(), end, true);
    if (runs.isEmpty() || runs.getLast().offsets().to() != end || own.size() < BatchHeader.SIZE) {
      return false;
    }
    ByteBuffer last = ByteBuffer.allocate(BatchHeader.SIZE);
    own.read(last, own.size() - BatchHeader.SIZE);
    return last.flip().equals(BatchHeader.empty(end - 1, end - 1, runs.getLast().lastEpoch()));
  }

  /// The offset up to which the segment may have batches: that of the next segment, or the end of
  /// the log.
  private long endOf(long base, List<Run> runs) throws IOException {
    return LogFiles.listed(disk, directory).segments().stream()
        .filter(other -> other > base)
        .min(Comparator.naturalOrder())
        .orElseGet(() -> runs.isEmpty() ? base : runs.getLast().offsets().to());
  }

  /// The valid batches of a file that end below `end` and overlap with none of `known`.
  private static List<Run> runs(
      Disk.File file,
      long base,
      NavigableMap<Long, Run> known,
      long end,
      boolean withReplacedMarkers)
      throws IOException {
    List<Run> runs = new ArrayList<>();
    int size = (int) Math.min(Integer.MAX_VALUE, file.size());
    for (SegmentSalvage.Part part :
        SegmentSalvage.of(new SegmentScanner(file, size), size, base).parts()) {
      new SegmentScanner(file, size)
          .scan(
              part.from(),
              part.to(),
              part.firstOffset(),
              false,
              (window, at, position, bytes) -> {
                long first = BatchHeader.baseOffset(window, at);
                long next = BatchHeader.lastOffset(window, at) + 1;
                var before = known.floorEntry(next - 1);
                if (next <= end
                    && (withReplacedMarkers || !EndMarker.isReplacement(window, at))
                    && (before == null || before.getValue().offsets().to() <= first)) {
                  add(
                      runs,
                      new Run(
                          file,
                          position,
                          position + bytes,
                          new OffsetRange(first, next),
                          BatchHeader.leaderEpoch(window, at)));
                }
                return true;
              });
    }
    return runs;
  }

  private static void add(List<Run> runs, Run next) {
    Run last = runs.isEmpty() ? null : runs.getLast();
    if (last != null && last.to() == next.from() && last.offsets().to() == next.offsets().from()) {
      runs.removeLast();
      runs.add(
          new Run(
              next.file(),
              last.from(),
              next.to(),
              new OffsetRange(last.offsets().from(), next.offsets().to()),
              next.lastEpoch()));
    } else {
      runs.add(next);
    }
  }

  private void replace(Path live, long base, List<Run> runs) throws IOException {
    Path merged = live.resolveSibling(live.getFileName() + LogNames.TEMPORARY);
    try (Disk.File target = disk.open(merged, Disk.OpenMode.CREATE_IF_MISSING)) {
      target.truncate(0);
      ByteBuffer buffer = ByteBuffer.allocate(COPY_BYTES);
      long end = 0;
      for (Run run : runs) {
        for (int position = run.from(); position < run.to(); position += buffer.limit()) {
          buffer.clear().limit(Math.min(COPY_BYTES, run.to() - position));
          run.file().read(buffer, position);
          target.write(buffer.flip(), end);
          end += buffer.limit();
        }
      }
      target.force();
    }
    disk.open(directory.resolve(LogNames.BEING_TRUNCATED), Disk.OpenMode.CREATE_IF_MISSING).close();
    CompactedOffset.forget(disk, directory);
    disk.forceDirectory(directory);
    disk.rename(merged, live);
    disk.delete(directory.resolve(LogNames.file(base, LogNames.OFFSET_INDEX)));
    disk.delete(directory.resolve(LogNames.file(base, LogNames.TIME_INDEX)));
    disk.delete(directory.resolve(LogNames.file(base, LogNames.TRANSACTION_INDEX)));
    disk.forceDirectory(directory);
  }
}
