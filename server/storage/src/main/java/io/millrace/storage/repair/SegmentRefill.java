package io.millrace.storage.repair;

import io.millrace.host.Disk;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.storage.compaction.CompactedSegment;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.SegmentSwap;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentBatches;
import io.millrace.storage.segment.SegmentSalvage;
import io.millrace.storage.segment.TransactionIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/// Puts lost records back into a segment of a log in use. Each instance is used once.
///
/// It refuses records of transactions, because the log's index of aborted transactions may have
/// been built without them. It refuses compacted logs, where they could outlive their tombstones.
final class SegmentRefill {
  private final PartitionLog log;
  private final Disk disk;
  private final Segment segment;
  private final PeerBatches found;
  private final List<OffsetRange> restored = new ArrayList<>();

  /// @param found batches whose offsets are missing between `segment` and the next one, or in it
  SegmentRefill(PartitionLog log, Segment segment, PeerBatches found) {
    this.log = log;
    this.disk = log.home().host().disk();
    this.segment = segment;
    this.found = found;
  }

  /// Returns the restored offsets; empty if the records are refused.
  List<OffsetRange> run() throws IOException, InterruptedException {
    ReentrantLock rewriting = log.reshaping().rewriting();
    rewriting.lockInterruptibly();
    try {
      requireOpen();
      return !log.mayBeCompacted() && tryReplace() ? restored : List.of();
    } finally {
      rewriting.unlock();
    }
  }

  private boolean tryReplace() throws IOException, InterruptedException {
    int truncations = log.truncations();
    SegmentSalvage.requireSpace(disk, segment.file().path(), segment.sizeInBytes());
    if (segment == log.view().segments().active()) {
      log.reshaping().rollForRepair(log.home().host().clock().wallMs());
      log.flush();
    }
    CompactedSegment target =
        new CompactedSegment(
            disk, log.path(), List.of(segment), log.config().segments().indexIntervalBytes());
    SegmentSwap swap = new SegmentSwap(log);
    try {
      if (!tryMerge(target) || restored.isEmpty()) {
        return false;
      }
      TransactionIndex aborted = segment.transactionIndex();
      for (int i = 0; i < aborted.file().count(); i++) {
        target.add(aborted.entryAt(i));
      }
      Segment merged = target.finish().orElseThrow();
      if (log.truncations() != truncations || !swap.run(List.of(segment), merged)) {
        throw new IOException("the log has changed meanwhile");
      }
      log.damage().noteRestored(restored);
      return true;
    } finally {
      if (!swap.hasBegun()) {
        target.discard();
      }
    }
  }

  private boolean tryMerge(CompactedSegment target) throws IOException, InterruptedException {
    long size = segment.sizeInBytes();
    try (SegmentBatches own = new SegmentBatches(segment, log.view().epochs())) {
      boolean hasOwn = own.next();
      BatchCursor other = found.next();
      while (hasOwn || other != null) {
        requireOpen();
        if (other != null && (!hasOwn || other.baseOffset() <= own.batch().lastOffset())) {
          size += other.sizeInBytes();
          if (size > Integer.MAX_VALUE - BatchHeader.SIZE || !fits(other)) {
            return false;
          }
          target.replace(other.slice());
          noteRestored(other);
          other = found.next();
        } else {
          if (own.batch().baseOffset() >= target.nextOffset()) {
            target.replace(own.batch().slice());
          } else if (own.batch().recordCount() > 0
              || own.batch().nextOffset() > target.nextOffset()) {
            return false; // Only an empty batch whose offsets are all back may be left out.
          }
          hasOwn = own.next();
        }
      }
      return true;
    }
  }

  private boolean fits(BatchCursor batch) {
    return !batch.isTransactional()
        && !batch.isControl()
        && segment.canHold(batch.lastOffset())
        && batch.partitionLeaderEpoch() == log.epochAt(batch.baseOffset());
  }

  private void noteRestored(BatchCursor batch) {
    boolean continues = !restored.isEmpty() && restored.getLast().to() == batch.baseOffset();
    long from = continues ? restored.removeLast().from() : batch.baseOffset();
    restored.add(new OffsetRange(from, batch.nextOffset()));
  }

  private void requireOpen() throws IOException {
    if (log.isOffline() || log.home().damages().isClosed()) {
      throw new IOException("the log is closed");
    }
  }
}
