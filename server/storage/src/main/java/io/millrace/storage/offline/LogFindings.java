package io.millrace.storage.offline;

import io.millrace.host.Disk;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.log.LogDamage;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.recovery.Defect;
import io.millrace.storage.segment.SegmentState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Collects the results of a [LogScan], and compares them with the last checkpoint.
final class LogFindings implements LogScan.Visitor {
  /// A segment as found on disk.
  private record Found(long size, long endOffset) {}

  private final List<LogScan.Unreadable> unreadable = new ArrayList<>();
  private final TreeMap<Long, Found> segments = new TreeMap<>();

  /// The names of all files, before recovery changed anything.
  private List<String> names = List.of();

  private long segment;
  private long segmentSize;
  private long batches;
  private long records;
  private long sizeInBytes;
  private long firstTimestamp = -1;
  private long lastTimestamp = -1;

  private LogFindings() {}

  /// Reads the log in a directory.
  ///
  /// @param known the log in the last checkpoint, null if it is not there
  static LogFindings in(Disk disk, Path log, @Nullable CheckpointedLog known) throws IOException {
    LogFindings findings = new LogFindings();
    if (disk.exists(log)) {
      findings.names = disk.list(log);
      long end = known == null || !known.isExact() ? Long.MAX_VALUE : known.offsets().end();
      LogScan.run(disk, log, end, findings);
    }
    return findings;
  }

  @Override
  public boolean segment(long baseOffset, Disk.File file) throws IOException {
    segment = baseOffset;
    segmentSize = file.size();
    segments.put(baseOffset, new Found(segmentSize, baseOffset));
    return true;
  }

  @Override
  public void batch(ByteBuffer window, int at, int position, int size) {
    batches++;
    sizeInBytes += size;
    segments.put(segment, new Found(segmentSize, BatchHeader.lastOffset(window, at) + 1));
    if (BatchHeader.isControl(window, at)) {
      return;
    }
    records += BatchHeader.recordCount(window, at);
    long base = BatchHeader.baseTimestamp(window, at);
    if (base >= 0 && (firstTimestamp < 0 || base < firstTimestamp)) {
      firstTimestamp = base;
    }
    lastTimestamp = Math.max(lastTimestamp, BatchHeader.maxTimestamp(window, at));
  }

  @Override
  public void unreadable(LogScan.Unreadable bytes) {
    unreadable.add(bytes);
  }

  LogReport.Content content() {
    return new LogReport.Content(
        segments.size(), batches, records, sizeInBytes, firstTimestamp, lastTimestamp);
  }

  /// The offset after the last valid batch.
  long endOffset() {
    return segments.isEmpty() ? 0 : segments.lastEntry().getValue().endOffset();
  }

  /// Whether every byte of a segment belongs to a valid batch.
  boolean isWhole(long baseOffset) {
    return unreadable.stream().noneMatch(bytes -> bytes.segment() == baseOffset);
  }

  /// Whether there are messages from before Kafka 0.11.
  boolean hasOldFormat() {
    return unreadable.stream().anyMatch(LogScan.Unreadable::isOldFormat);
  }

  /// Returns the defects of the log, after recovery has produced `opened`.
  ///
  /// @param known the log in the last checkpoint, null if it is not there
  List<Defect> defects(Disk disk, PartitionLog opened, @Nullable CheckpointedLog known)
      throws IOException {
    List<Defect> defects = new ArrayList<>();
    for (LogScan.Unreadable bytes : unreadable) {
      String file = LogNames.file(bytes.segment(), LogNames.LOG);
      defects.add(
          new Defect(
              file,
              bytes.position(),
              bytes.fromOffset(),
              bytes.toOffset(),
              effect(disk, opened.path().resolve(file), bytes)));
    }
    addSetAside(disk, opened.path(), defects);
    LogDamage damage = opened.damage();
    if (damage.isUnresolved() && known != null) {
      addMissing(defects, known, damage.isAtBeginning());
    }
    if (damage.isUnresolved() && defects.stream().noneMatch(defect -> defect.effect().isDamage())) {
      // A mark from an earlier start, or file names, show that records are missing.
      defects.add(
          new Defect("", 0, damage.lostFrom(), opened.logEndOffset(), Defect.Effect.MISSING));
    }
    return defects;
  }

  private Defect.Effect effect(Disk disk, Path file, LogScan.Unreadable bytes) throws IOException {
    if (bytes.isOldFormat()) {
      return Defect.Effect.OLD_FORMAT;
    }
    if (isSetAside(disk, file)) {
      return Defect.Effect.SET_ASIDE;
    }
    return disk.exists(file) && disk.size(file) > bytes.position()
        ? Defect.Effect.NOT_NOTICED
        : Defect.Effect.CUT_OFF;
  }

  /// Adds segments that recovery quarantines although all their batches are valid, because they
  /// contradict the preceding data.
  private void addSetAside(Disk disk, Path log, List<Defect> defects) throws IOException {
    for (Map.Entry<Long, Found> each : segments.entrySet()) {
      String file = LogNames.file(each.getKey(), LogNames.LOG);
      if (unreadable.stream().noneMatch(bytes -> bytes.segment() == each.getKey())
          && isSetAside(disk, log.resolve(file))) {
        defects.add(
            new Defect(
                file, 0, each.getKey(), each.getValue().endOffset(), Defect.Effect.SET_ASIDE));
      }
    }
  }

  private boolean isSetAside(Disk disk, Path file) throws IOException {
    String setAside = file.getFileName() + LogNames.QUARANTINED;
    return disk.list(SmallFile.directoryOf(file)).stream()
        .anyMatch(name -> name.startsWith(setAside) && !names.contains(name));
  }

  /// Adds the checkpointed segments that are missing or too short.
  private void addMissing(List<Defect> defects, CheckpointedLog known, boolean isBeginningMissing) {
    TreeSet<Long> bases = new TreeSet<>();
    known.segments().forEach(each -> bases.add(each.baseOffset()));
    for (SegmentState expected : known.segments()) {
      long base = expected.baseOffset();
      Found found = segments.get(base);
      Long following = bases.higher(base);
      long next = following == null ? known.offsets().end() : following;
      boolean wasDeleted = !isBeginningMissing && !segments.isEmpty() && base < segments.firstKey();
      if (found == null ? wasDeleted : found.size() >= expected.sizeInBytes()) {
        continue;
      }
      long from = found == null ? base : found.endOffset();
      if (from < next && unreadable.stream().noneMatch(each -> each.fromOffset() == from)) {
        defects.add(
            new Defect(
                LogNames.file(base, LogNames.LOG),
                found == null ? 0 : found.size(),
                from,
                next,
                Defect.Effect.MISSING));
      }
    }
  }
}
