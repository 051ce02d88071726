package io.millrace.storage.log;

import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.TimestampType;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.producer.ProducerRules;
import io.millrace.storage.producer.ProducerState;
import io.millrace.storage.producer.VerificationGuard;
import io.millrace.storage.segment.EndMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;

/// Appends batches that [AppendRules] has accepted. Checks what depends on the leader epoch and on
/// the last batch of the producer, assigns the offsets, and writes the batches.
final class LogAppends {
  private LogAppends() {}

  /// Appends the batch of a client.
  static AppendResult ofClient(
      LogState state, BatchCursor batch, int leaderEpoch, VerificationGuard guard, long nowMs)
      throws IOException {
    state.leadership().check(leaderEpoch);
    boolean isLogAppendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
    if (batch.hasProducerId()) {
      var original =
          ProducerRules.findUnderEarlierName(
              state.producers(), batch, state.leadership(), state.segments());
      if (original != null) {
        return duplicate(state, original.state(), original.slot(), isLogAppendTime);
      }
      int slot =
          ProducerRules.checkClient(
              state.producers(), batch, guard, state.leadership(), state.segments());
      if (slot != ProducerRules.NEW) {
        ProducerState producer = Objects.requireNonNull(state.producers().get(batch.producerId()));
        return duplicate(state, producer, slot, isLogAppendTime);
      }
    }
    state.reserve().admit(DiskReserve.Use.PRODUCED);
    long offset = nextOffset(state, leaderEpoch, nowMs);
    batch.setBaseOffset(offset);
    batch.setPartitionLeaderEpoch(leaderEpoch);
    return write(state, batch.buffer(), offset, isLogAppendTime ? nowMs : -1, nowMs);
  }

  private static AppendResult duplicate(
      LogState state, ProducerState producer, int slot, boolean isLogAppendTime) {
    if (slot == ProducerRules.BEFORE_WINDOW) {
      long before = producer.firstOffsetAt(producer.slot(0)) - 1;
      return new AppendResult(AppendResult.FORGOTTEN, before, -1, state.startOffset(), true);
    }
    return new AppendResult(
        producer.firstOffsetAt(slot),
        producer.lastOffsetAt(slot),
        isLogAppendTime ? producer.timestampAt(slot) : -1,
        state.startOffset(),
        true);
  }

  /// Appends the batches of a coordinator of this node.
  static AppendResult ofCoordinator(
      LogState state, BatchCursor batch, int leaderEpoch, VerificationGuard guard, long nowMs)
      throws IOException {
    state.leadership().check(leaderEpoch);
    state.reserve().admit(DiskReserve.Use.ESSENTIAL);
    ByteBuffer batches = batch.buffer();
    long offset = nextOffset(state, leaderEpoch, nowMs);
    long nextOffset = offset;
    for (batch.wrap(batches); batch.next(); nextOffset = batch.nextOffset()) {
      if (batch.hasProducerId() && !batch.isControl()) {
        ProducerRules.checkCoordinator(state.producers(), batch, guard);
      }
      batch.setBaseOffset(nextOffset);
      batch.setPartitionLeaderEpoch(leaderEpoch);
    }
    return write(state, batches, offset, -1, nowMs);
  }

  /// Appends batches from the source of a mirror.
  static AppendResult ofSource(LogState state, BatchCursor batch, int leaderEpoch, long nowMs)
      throws IOException {
    state.leadership().checkEpoch(leaderEpoch);
    state.reserve().admit(DiskReserve.Use.PRODUCED);
    return ofLeader(state, batch, nowMs);
  }

  /// Appends batches from a leader, which already have offsets.
  static AppendResult ofLeader(LogState state, BatchCursor batch, long nowMs) throws IOException {
    ByteBuffer batches = batch.buffer();
    long nextOffset = state.endOffset();
    for (batch.wrap(batches); batch.next(); nextOffset = batch.nextOffset()) {
      if (batch.baseOffset() < nextOffset) {
        throw new InvalidBatchException(
            ErrorCode.OFFSET_OUT_OF_RANGE,
            "the leader sent offset "
                + batch.baseOffset()
                + " where "
                + nextOffset
                + " or a later one is next in "
                + state);
      }
    }
    state.noteReplicated();
    long firstOffset = BatchHeader.baseOffset(batches, batches.position());
    if (nextOffset - firstOffset <= Integer.MAX_VALUE) {
      return write(state, batches, firstOffset, -1, nowMs);
    }
    // No segment holds offsets that far apart. Each restore skips a billion.
    for (batch.wrap(batches); batch.next(); ) {
      state.append(batch.slice(), nowMs);
      state.startFlush();
    }
    return new AppendResult(firstOffset, nextOffset - 1, -1, state.startOffset(), false);
  }

  /// Appends the marker that ends a transaction, unless the producer's last entry is the same
  /// marker.
  static AppendResult ofMarker(
      LogState state, EndMarker marker, short transactionVersion, int leaderEpoch, long nowMs)
      throws IOException {
    state.leadership().check(leaderEpoch);
    if (ProducerRules.checkMarker(state.producers(), marker, transactionVersion)) {
      // The marker is not written, but the producer's verification still ends.
      state.producers().verifications().end(marker.producerId());
      state.startFlush(); // the caller waits for the whole log
      long last = state.endOffset() - 1;
      return new AppendResult(last, last, -1, state.startOffset(), true);
    }
    state.reserve().admit(DiskReserve.Use.ESSENTIAL);
    long offset = nextOffset(state, leaderEpoch, nowMs);
    ByteBuffer bytes = marker.toBatch(nowMs);
    BatchCursor batch = RecordBatches.over(bytes);
    batch.next();
    batch.setBaseOffset(offset);
    batch.setPartitionLeaderEpoch(leaderEpoch);
    AppendResult result = write(state, bytes, offset, -1, nowMs);
    state.startFlush();
    return result;
  }

  /// Returns the offset for the next batch, after skipping reserved ones.
  private static long nextOffset(LogState state, int leaderEpoch, long nowMs) throws IOException {
    skipTo(state, state.reservedBelow(), leaderEpoch, nowMs);
    return state.endOffset();
  }

  /// Appends an empty batch that covers all offsets below `nextOffset`. Compaction leaves such
  /// batches too, so clients know to continue after it. Does nothing if the log has already reached
  /// `nextOffset`.
  static void skipTo(LogState state, long nextOffset, int leaderEpoch, long nowMs)
      throws IOException {
    long end = state.endOffset();
    if (nextOffset > end) {
      long first = Math.max(end, nextOffset - Integer.MAX_VALUE);
      state.append(BatchHeader.empty(first, nextOffset - 1, leaderEpoch), nowMs);
      state.startFlush();
    }
  }

  private static AppendResult write(
      LogState state, ByteBuffer batches, long firstOffset, long logAppendTimeMs, long nowMs)
      throws IOException {
    state.append(batches, nowMs);
    return new AppendResult(
        firstOffset, state.endOffset() - 1, logAppendTimeMs, state.startOffset(), false);
  }
}
