package io.millrace.storage.producer;

import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.TimestampType;

/// Which batches of a log were sent to a former name of its topic. Clients count sequence numbers
/// by name, so their first batches under the present name can look like retries of those.
///
/// @param certainFrom the offset from which `renamedAt` tells the name to which a batch was sent
/// @param renamedAt the offset at which the topic got its present name
public record Renaming(long certainFrom, long renamedAt) {
  /// For `certainFrom` if the topic has kept its id, by which the former name still reaches it.
  public static final long NEVER = Long.MAX_VALUE;

  /// Whether a batch only looks like a duplicate.
  ///
  /// @param slot of the remembered batch with the same sequence numbers, or -1
  boolean isRestart(ProducerState state, BatchCursor batch, int slot) {
    if (batch.producerEpoch() != state.epoch() || batch.baseSequence() > state.lastSequence()) {
      return false;
    }
    long offset = state.firstOffsetAt(slot >= 0 ? slot : state.slot(0));
    if (offset >= certainFrom) {
      return offset < renamedAt;
    }
    if (slot >= 0 && state.timestampAt(slot) == batch.maxTimestamp()) {
      return false;
    }
    return offset < renamedAt
        || (batch.baseSequence() == 0
            && batch.timestampType() == TimestampType.CREATE_TIME
            && batch.maxTimestamp() > state.lastTimestamp());
  }
}
