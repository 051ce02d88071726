package io.millrace.storage.recovery;

import io.millrace.host.Disk;
import io.millrace.storage.checkpoint.CompactedOffset;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.checkpoint.StartOffset;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.segment.EndMarker;
import io.millrace.storage.segment.SegmentSalvage;
import io.millrace.storage.segment.SegmentScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores lost records to a log from a file `<base offset>.log.restored` that an operator has put
/// into its directory: a damaged segment that is readable again, or one from a backup. Its batches
/// are merged in where the log has none. Offsets that the log has skipped stay skipped. A compacted
/// log takes only its [LostOffsets], because it has removed other records on purpose.
///
/// Runs before the log is opened. A crash at any moment is harmless: the restore is repeated.
public final class RestoredSegments {
  private static final Logger LOG = LoggerFactory.getLogger(RestoredSegments.class);

  private static final int COPY_BYTES = 1 << 20;

  private final Disk disk;
  private final Path directory;

  /// The offsets that may be restored.
  private final List<OffsetRange> wanted;

  /// The offset up to which the files may extend the log; 0 if they may not.
  private final long restoredEnd;

  /// Batches that are consecutive both in a file and by offset.
  private record Run(Disk.File file, int from, int to, OffsetRange offsets, int lastEpoch) {}

  private RestoredSegments(Disk disk, Path directory, List<OffsetRange> wanted, long restoredEnd) {
    this.restoredEnd = restoredEnd;
    this.wanted = wanted;
    this.disk = disk;
    this.directory = directory;
  }

  /// Merges all such files into a log. The log then has the mark [LogNames#BEING_TRUNCATED], so
  /// that it is scanned in full. Returns the log start offset, which goes back if a loss had raised
  /// it and the first records are restored.
  ///
  /// @param closedEnd the offset at which the log was closed cleanly; 0 if it was not
  public static long restoreAll(
      Disk disk, Path directory, LogConfig config, long startOffset, long closedEnd)
      throws IOException {
    List<String> names =
        disk.list(directory).stream()
            .filter(name -> name.endsWith(LogNames.RESTORED))
            .sorted()
            .toList();
    if (names.isEmpty()) {
      return startOffset;
    }
    long lostFrom = LostOffsets.beforeStart(disk, directory, startOffset);
    long start = startOffset;
    long restoredEnd = reach(disk, directory, names, startOffset) >= closedEnd ? closedEnd : 0;
    boolean isCompacted =
        config.retention().isCompacting() || CompactedOffset.read(disk, directory) > 0;
    for (String name : names) {
      Long base = LogNames.offset(name, LogNames.LOG + LogNames.RESTORED).orElse(null);
      List<OffsetRange> wanted =
          isCompacted
              ? LostOffsets.read(disk, directory).orElse(List.of())
              : List.of(new OffsetRange(0, Long.MAX_VALUE));
      Path file = directory.resolve(name);
      if (base == null) {
        LOG.warn("{} is ignored: its name has to be that of a segment with .restored added", file);
      } else if (wanted.isEmpty()) {
        LOG.warn(
            "{} is ignored, because its partition is compacted and lists no lost offsets here. Copy the file {} from the replica that has had the loss",
            file,
            LostOffsets.FILE);
      } else {
        OffsetRange hidden = new OffsetRange(lostFrom < 0 ? startOffset : lostFrom, startOffset);
        // Retention would delete earlier records at once, and the file may be their last copy.
        List<OffsetRange> served =
            LostOffsets.without(wanted, List.of(new OffsetRange(0, hidden.from())));
        RestoredSegments log = new RestoredSegments(disk, directory, served, restoredEnd);
        for (OffsetRange restored : log.restoreFile(file, base, hidden, isCompacted)) {
          if (lostFrom >= 0 && restored.to() > lostFrom) {
            start = Math.min(start, Math.max(lostFrom, restored.from()));
          }
        }
      }
    }
    if (start < startOffset) {
      StartOffset.write(disk, directory, start);
    }
    return start;
  }

  /// The offset up to which the files continue the log without a gap. They extend it only if they
  /// reach its former end, because the scan after a restore would not notice the rest as lost.
  private static long reach(Disk disk, Path directory, List<String> names, long startOffset)
      throws IOException {
    long end = startOffset;
    List<Long> segments = LogFiles.listed(disk, directory).segments();
    if (!segments.isEmpty()) {
      long last = Collections.max(segments);
      Path file = directory.resolve(LogNames.file(last, LogNames.LOG));
      end = SegmentSalvage.of(disk, file, last).endOffset();
    }
    for (String name : names) {
      Long base = LogNames.offset(name, LogNames.LOG + LogNames.RESTORED).orElse(null);
      if (base != null && base <= end) {
        SegmentSalvage content = SegmentSalvage.of(disk, directory.resolve(name), base);
        end = content.missing().isEmpty() ? Math.max(end, content.endOffset()) : end;
      }
    }
    return end;
  }

  /// Returns the offsets that the log has gained.
  ///
  /// @param hidden the offsets by which a loss has raised the log start offset
  private List<OffsetRange> restoreFile(
      Path restored, long base, OffsetRange hidden, boolean isCompacted) throws IOException {
    List<OffsetRange> offsets = new ArrayList<>();
    for (long target : targets(restored, base)) {
      offsets.addAll(merge(restored, base, target));
    }
    if (offsets.isEmpty() && !hidden.isEmpty() && disk.exists(segment(base))) {
      // A follower has its own segment until retention runs.
      OffsetRange own =
          new OffsetRange(
              Math.max(base, hidden.from()), Math.min(endOfFile(segment(base), base), hidden.to()));
      if (!own.isEmpty()) {
        offsets.add(own);
        markForScan();
        LostOffsets.remove(disk, directory, offsets);
      }
    }
    if (offsets.isEmpty()) {
      LOG.warn(
          "{} has nothing that the log lacks, and is ignored. The log takes offsets from {} on",
          restored,
          hidden.from());
      return offsets;
    }
    LOG.warn(
        "restored offsets {} from {}{}",
        offsets,
        restored,
        isCompacted
            ? ". If their keys were deleted and the tombstones have expired, these keys are back"
            : "");
    if (!hidden.isEmpty()) {
      noteBeginning(hidden);
    }
    if (base < hidden.from()) {
      LOG.warn(
          "{} stays, because the log does not take its offsets below {}", restored, hidden.from());
    } else {
      disk.delete(restored);
    }
    disk.forceDirectory(directory);
    return offsets;
  }

  /// Earlier ranges stay, because an operator may restore a beginning in several steps.
  private void noteBeginning(OffsetRange hidden) throws IOException {
    Path file = directory.resolve(LogNames.BEGINNING_RESTORED);
    SmallFile.replace(
        disk,
        file,
        SmallFile.readText(disk, file).orElse("") + LostOffsets.format(List.of(hidden)));
  }

  /// The segments for the offsets of a file. Compaction may have joined or split them differently.
  private List<Long> targets(Path restored, long base) throws IOException {
    TreeSet<Long> segments = new TreeSet<>(LogFiles.listed(disk, directory).segments());
    Long before = segments.floor(base);
    List<Long> targets = new ArrayList<>();
    targets.add(
        before != null && before < base && endOfFile(segment(before), before) > base
            ? before
            : base);
    targets.addAll(segments.subSet(base, false, endOfFile(restored, base), false));
    return targets;
  }

  private long endOfFile(Path file, long base) throws IOException {
    return SegmentSalvage.of(disk, file, base).endOffset();
  }

  private Path segment(long base) {
    return directory.resolve(LogNames.file(base, LogNames.LOG));
  }

  /// Merges into the segment at `base`, and returns the offsets that it has gained.
  private List<OffsetRange> merge(Path restored, long restoredBase, long base) throws IOException {
    Path live = segment(base);
    try (Disk.@Nullable File own = disk.exists(live) ? disk.openReadOnly(live) : null;
        Disk.File other = disk.openReadOnly(restored)) {
      List<Run> runs =
          own == null ? new ArrayList<>() : runs(own, base, new TreeMap<>(), Long.MAX_VALUE, true);
      long end = endOf(base, runs);
      if (own != null) {
        long ownEnd = replacesEmptyEnd(other, own, restoredBase, end) ? end - 1 : Long.MAX_VALUE;
        runs = runs(own, base, new TreeMap<>(), ownEnd, false);
      }
      TreeMap<Long, Run> known = new TreeMap<>();
      runs.forEach(run -> known.put(run.offsets().from(), run));
      List<Run> taken =
          runs(
              other,
              restoredBase,
              known,
              end,
              false,
              batch ->
                  batch.from() >= base
                      && wanted.stream()
                          .anyMatch(
                              range -> range.from() < batch.to() && batch.from() < range.to()));
      if (taken.isEmpty()) {
        return List.of();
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
      return offsets;
    }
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
        .orElseGet(
            () -> Math.max(restoredEnd, runs.isEmpty() ? base : runs.getLast().offsets().to()));
  }

  /// The valid batches of a file that end below `end` and overlap with none of `known`.
  private static List<Run> runs(
      Disk.File file,
      long base,
      NavigableMap<Long, Run> known,
      long end,
      boolean withReplacedMarkers)
      throws IOException {
    return runs(file, base, known, end, withReplacedMarkers, _ -> true);
  }

  private static List<Run> runs(
      Disk.File file,
      long base,
      NavigableMap<Long, Run> known,
      long end,
      boolean withReplacedMarkers,
      Predicate<OffsetRange> isWanted)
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
                    && isWanted.test(new OffsetRange(first, next))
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
    markForScan();
    CompactedOffset.forget(disk, directory);
    // Later snapshots lack the restored batches, and may have their transactions open.
    LogFiles.listed(disk, directory).removeSnapshotsAbove(base);
    disk.forceDirectory(directory);
    disk.rename(merged, live);
    disk.delete(directory.resolve(LogNames.file(base, LogNames.OFFSET_INDEX)));
    disk.delete(directory.resolve(LogNames.file(base, LogNames.TIME_INDEX)));
    disk.delete(directory.resolve(LogNames.file(base, LogNames.TRANSACTION_INDEX)));
    disk.forceDirectory(directory);
  }

  private void markForScan() throws IOException {
    disk.open(directory.resolve(LogNames.BEING_TRUNCATED), Disk.OpenMode.CREATE_IF_MISSING).close();
  }
}
