package io.millrace.queue.partition;

import io.millrace.coordinator.Now;
import io.millrace.protocol.QueueHeaders;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchFilter;
import io.millrace.protocol.record.RecordScanner;
import io.millrace.queue.window.Acquired;
import io.millrace.queue.window.Acquisition;
import io.millrace.queue.window.QueuePolicy;
import io.millrace.queue.window.Window;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the log into a window, and collects the batches of the records that a fetch acquires. The
/// log is read only as far as fetches need it.
final class Dispenser {
  private static final Logger LOG = LoggerFactory.getLogger(Dispenser.class);

  /// How much one attempt reads, since it holds the partition's lock.
  private static final long MAX_READ_BYTES = 4 << 20;

  /// The heap size up to which a window may grow even if memory is short.
  private static final long SMALL_WINDOW_BYTES = 64 << 10;

  private final String groupId;
  private final long groupHash;
  private final PartitionLog log;
  private final Window window;
  private final QueueMemory memory;
  private int bytesPerRecord;
  private boolean isInvalidTimeLogged;

  /// The offsets that the current sweep has yet to visit.
  private long sweepFrom;

  private long sweepEnd;

  Dispenser(String groupId, PartitionLog log, Window window, QueueMemory memory) {
    this.groupId = groupId;
    this.groupHash = RecordScanner.hashOf(groupId);
    this.log = log;
    this.window = window;
    this.memory = memory;
  }

  /// Acquires ready records below `end`, and adds their batches. Returns whether it has stopped
  /// before the records ran out.
  boolean fill(Acquisition acquisition, Batches batches, Demand demand, long end, Now now)
      throws IOException {
    BatchReader reader = new BatchReader(log, end);
    // Batches must ascend in a response.
    long from = continueSweep();
    long charged = window.heapBytes();
    while (acquisition.room() > 0) {
      long ready = window.nextReady(from);
      boolean readsOn =
          window.nextUnread() < Math.min(ready, end)
              && window.hasRoom()
              && !lacksMemory(window.heapBytes() - charged);
      if (!readsOn && ready >= end) {
        return window.nextReady(0) < end;
      } else if (reader.totalBytes() > MAX_READ_BYTES && (readsOn || acquisition.count() > 0)) {
        return true;
      }
      BatchCursor batch =
          readsOn
              ? reader.find(window.nextUnread(), acquisition.room() * bytesPerRecord)
              : reader.find(ready, 0);
      if (batch == null) {
        return false;
      } else if (readsOn) {
        admit(batch, reader, now);
      } else if (batch.baseOffset() > ready) {
        window.dropCompacted(ready, batch.baseOffset() - 1);
      } else if (!fits(batch, batches, demand)) {
        return true;
      } else {
        if (add(batch, acquisition.take(ready, batch.lastOffset()), batches)) {
          reader.keepBuffer();
        }
        from = batch.nextOffset();
        sweepFrom = from;
      }
    }
    return acquisition.count() > 0;
  }

  /// Returns the offset at which a fetch begins: normally the lowest. Scheduled records become due
  /// all over the log, so fetches then sweep over it in turn. Otherwise a busy partition would read
  /// its first batches again for each record, and never reach the last ones.
  private long continueSweep() {
    if (!window.hasScheduledRecords() || window.nextReady(sweepFrom) >= sweepEnd) {
      sweepFrom = 0;
      sweepEnd = window.nextUnread();
    }
    return sweepFrom;
  }

  /// Whether the broker's limit keeps this window from growing.
  ///
  /// @param growth what the window has gained since its memory was last charged
  boolean lacksMemory(long growth) {
    return !memory.hasRoomForLargeWindows(growth)
        && window.heapBytes() > SMALL_WINDOW_BYTES
        && !window.isStarved();
  }

  private static boolean fits(BatchCursor batch, Batches batches, Demand demand) {
    return (demand.isFirst() && batches.sizeInBytes() == 0)
        || (long) batches.sizeInBytes() + batch.sizeInBytes() <= demand.maxBytes();
  }

  private void admit(BatchCursor batch, BatchReader reader, Now now) throws IOException {
    QueuePolicy.Selection selection = window.policy().selection();
    BatchScan scan =
        batch.isControl() || (selection.readsCommitted() && reader.isAborted())
            ? BatchScan.nothingUntil(batch.nextOffset())
            : BatchScan.of(batch, window.nextUnread(), selection, groupHash, now.wallMs());
    if (scan.invalidTimeAt() >= 0 && !isInvalidTimeLogged) {
      isInvalidTimeLogged = true;
      LOG.warn(
          "The header {} at offset {} of {} is not a time. Group {} gets such records at once",
          QueueHeaders.DELIVER_AT,
          scan.invalidTimeAt(),
          log.partition(),
          groupId);
    }
    if (!scan.records().isEmpty()) {
      bytesPerRecord = Math.ceilDiv(batch.sizeInBytes(), Math.max(1, batch.recordCount()));
    }
    window.admit(scan.records(), scan.end(), bytesPerRecord, now);
  }

  /// Sends a batch whole, unless less than half of it is acquired. Returns whether the response
  /// refers to the batch's buffer.
  private static boolean add(BatchCursor batch, List<Acquired> acquired, Batches batches) {
    long count = 0;
    for (Acquired range : acquired) {
      count += range.last() - range.first() + 1;
    }
    if (count == 0) {
      return false;
    } else if (2 * count >= batch.recordCount()) {
      batches.add(batch);
      return true;
    }
    int[] next = {0};
    BatchFilter.Choice isAcquired =
        record -> {
          while (acquired.get(next[0]).last() < record.offset()) {
            next[0]++;
          }
          return record.offset() >= acquired.get(next[0]).first();
        };
    ByteBuffer excerpt = BatchFilter.excerpt(batch, isAcquired, acquired.getLast().last());
    batches.add(excerpt);
    // An excerpt that would not be smaller is the batch itself.
    return excerpt.remaining() >= batch.sizeInBytes();
  }

  /// Estimates the bytes that a fetch could get, up to `enough`.
  int availableBytes(long end, int enough) throws IOException {
    if (window.nextReady(0) < end) {
      return enough;
    } else if (window.nextUnread() >= end || !window.hasRoom()) {
      return 0;
    }
    try (LogSlice slice = log.read(window.nextUnread(), enough, end, true)) {
      return slice.isCut() ? enough : slice.sizeInBytes();
    }
  }
}
