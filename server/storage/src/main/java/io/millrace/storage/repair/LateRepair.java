package io.millrace.storage.repair;

import io.millrace.host.Disk;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.LogSegments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies records that a log lists as lost from a replica that turns out to have them, for example
/// one that was down for longer than the repair could wait.
///
/// Records that a [SegmentRefill] refuses are kept beside the log, for the operator to restore.
record LateRepair(PartitionLog log, OtherReplicas.Peer peer) {
  private static final Logger LOG = LoggerFactory.getLogger(LateRepair.class);
  private static final int MAX_FILE_BYTES = 1 << 30;

  void run() throws IOException, InterruptedException {
    LogSegments segments = log.view().segments();
    for (Map.Entry<Integer, List<OffsetRange>> each : findObtainable(segments).entrySet()) {
      PeerBatches batches = new PeerBatches(log, peer, each.getValue());
      List<OffsetRange> restored =
          new SegmentRefill(log, segments.get(each.getKey()), batches).run();
      if (restored.isEmpty()) {
        for (OffsetRange range : each.getValue()) {
          keep(range);
        }
      } else {
        LOG.warn(
            "{} has the offsets {} again, from broker {}. Consumers that have skipped them do not read them by themselves",
            log.partition(),
            LossReport.text(restored),
            peer.id());
      }
    }
  }

  /// The missing ranges by the index of their segment. Each begins with a batch that the other
  /// replica has, and that is not kept here yet.
  private Map<Integer, List<OffsetRange>> findObtainable(LogSegments segments)
      throws IOException, InterruptedException {
    Map<Integer, List<OffsetRange>> found = new TreeMap<>();
    long start = Math.max(log.logStartOffset(), segments.first().baseOffset());
    for (OffsetRange missing : LossReport.of(log).map(LossReport::missing).orElse(List.of())) {
      long end = Math.min(missing.to(), log.view().committedOffset());
      long from = Math.max(missing.from(), start);
      while (from < end) {
        int next = segments.indexOf(from) + 1;
        long to = next < segments.count() ? Math.min(end, segments.get(next).baseOffset()) : end;
        BatchCursor first = new PeerBatches(log, peer, List.of(new OffsetRange(from, to))).next();
        if (first != null
            && !log.home().truncated().has(log.partition(), markName(first.baseOffset()))) {
          found
              .computeIfAbsent(next - 1, _ -> new ArrayList<>())
              .add(new OffsetRange(first.baseOffset(), to));
        }
        from = to;
      }
    }
    return found;
  }

  /// The empty file that shows a copy to be complete. Another broker may have more of the range.
  private String markName(long offset) {
    return LogNames.file(offset, ".from-broker-" + peer.id());
  }

  private void keep(OffsetRange range) throws IOException, InterruptedException {
    Path kept = log.home().truncated().fill(log.partition(), target -> download(range, target));
    LOG.warn(
        "{} has lost the offsets {}, of which broker {} has some or all. A running broker cannot put these back, so a copy is in {}. To restore it, see docs/durability.md#damaged-data",
        log.partition(),
        range,
        peer.id(),
        kept);
  }

  private void download(OffsetRange range, Path directory)
      throws IOException, InterruptedException {
    Disk disk = log.home().host().disk();
    PeerBatches batches = new PeerBatches(log, peer, List.of(range));
    BatchCursor batch = batches.next();
    while (batch != null) {
      Path path =
          directory.resolve(LogNames.file(batch.baseOffset(), LogNames.LOG + LogNames.RESTORED));
      Path partial = path.resolveSibling(path.getFileName() + LogNames.TEMPORARY);
      try (Disk.File file = disk.open(partial, Disk.OpenMode.CREATE_NEW)) {
        for (long size = 0; batch != null && size < MAX_FILE_BYTES; batch = batches.next()) {
          file.write(batch.slice(), size);
          size += batch.sizeInBytes();
        }
        file.force();
      }
      disk.rename(partial, path);
    }
    disk.forceDirectory(directory);
    disk.open(directory.resolve(markName(range.from())), Disk.OpenMode.CREATE_NEW).close();
  }
}
