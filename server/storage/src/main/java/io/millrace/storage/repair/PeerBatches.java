package io.millrace.storage.repair;

import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchValidator;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.Placeholders;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The batches with records that another replica has within ranges of offsets, in their order.
final class PeerBatches {
  private final PartitionLog log;
  private final OtherReplicas.Peer peer;

  /// The offsets that are not examined yet.
  private final Deque<OffsetRange> ranges;

  private @Nullable BatchCursor fetched;

  PeerBatches(PartitionLog log, OtherReplicas.Peer peer, List<OffsetRange> ranges) {
    this.log = log;
    this.peer = peer;
    this.ranges = new ArrayDeque<>(ranges);
  }

  /// Returns the next batch, which is valid until the next call; null after the last one.
  @Nullable BatchCursor next() throws IOException, InterruptedException {
    while (!ranges.isEmpty()) {
      OffsetRange range = ranges.removeFirst();
      BatchCursor batch = fetched != null && fetched.next() ? fetched : fetch(range);
      fetched = null;
      if (batch == null || batch.nextOffset() > range.to()) {
        continue;
      }
      if (batch.nextOffset() < range.to()) {
        ranges.addFirst(new OffsetRange(batch.nextOffset(), range.to()));
        fetched = batch;
      }
      if (batch.baseOffset() >= range.from()
          && !Placeholders.isPlaceholder(batch.buffer(), batch.position())) {
        check(batch);
        return batch;
      }
    }
    return null;
  }

  /// Returns null if the replica has deleted the range.
  private @Nullable BatchCursor fetch(OffsetRange range) throws IOException, InterruptedException {
    OtherReplicas.Answer response = peer.read(range);
    if (response instanceof OtherReplicas.Answer.None) {
      return null;
    }
    if (response instanceof OtherReplicas.Answer.Batches(ByteBuffer bytes)) {
      log.home().reserve().noteAppended(bytes.remaining());
      log.home().reserve().admit(DiskReserve.Use.PRODUCED);
      BatchCursor batch = RecordBatches.over(bytes);
      if (batch.next() && batch.lastOffset() >= range.from()) {
        return batch;
      }
    }
    throw new IOException("it has not returned offset " + range.from());
  }

  static void check(BatchCursor batch) throws IOException {
    try {
      BatchValidator.validateIntegrity(batch);
    } catch (InvalidBatchException e) {
      throw new IOException("a batch was corrupted in transit: " + e.getMessage(), e);
    }
  }
}
