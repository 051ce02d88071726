package io.millrace.storage.producer;

import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.TimestampType;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Which batches of a log were sent to a former name of its topic. Clients count sequence numbers
/// by name, so their first batches under the present name can look like retries of those, or like
/// their successors.
public sealed interface Renaming {
  /// Whether the remembered batches of a producer say nothing about this one.
  ///
  /// @param slot of the remembered batch with the same sequence numbers, or -1
  boolean isRestart(ProducerState state, BatchCursor batch, int slot);

  /// The producers as they were when the topic last lost its present name.
  interface EarlierStates {
    @Nullable ProducerState find(long producerId);
  }

  /// The former names cannot reach the topic, so the leader epoch of a batch tells its name.
  ///
  /// @param renamedEpoch the first epoch under the present name
  /// @param hadThisName selects the earlier epochs in which the topic had that name too
  /// @param earlier the producers of those epochs
  record WithNewId(int renamedEpoch, IntPredicate hadThisName, EarlierStates earlier)
      implements Renaming {
    /// Whether the last batch of a producer is from before the rename.
    boolean isOutdated(ProducerState state) {
      return state.batchCount() > 0 && state.lastLeaderEpoch() < renamedEpoch;
    }

    /// Whether the topic may have got these sequence numbers when it had this name before.
    boolean mayBeRetry(BatchCursor batch) {
      if (IntStream.range(0, renamedEpoch).noneMatch(hadThisName)) {
        return false;
      }
      ProducerState before = earlier.find(batch.producerId());
      return before == null || batch.baseSequence() <= before.lastSequence();
    }

    @Override
    public boolean isRestart(ProducerState state, BatchCursor batch, int slot) {
      if (batch.producerEpoch() != state.epoch() || state.batchCount() == 0) {
        return false;
      }
      int nearest = batch.baseSequence() > state.lastSequence() ? state.batchCount() - 1 : 0;
      int epoch = state.leaderEpochAt(slot >= 0 ? slot : state.slot(nearest));
      // A client may have kept its count for this name, or begun again.
      return epoch < renamedEpoch && !(hadThisName.test(epoch) && state.isRetriedBy(batch, slot));
    }
  }

  /// An earlier version has renamed the topic, and the former name still reaches it by its id.
  ///
  /// @param renamedAt the offset at which the topic got its present name
  record WithSameId(long renamedAt) implements Renaming {
    @Override
    public boolean isRestart(ProducerState state, BatchCursor batch, int slot) {
      if (batch.producerEpoch() != state.epoch()
          || batch.baseSequence() > state.lastSequence()
          || state.isRetriedBy(batch, slot)) {
        return false;
      }
      return state.firstOffsetAt(slot >= 0 ? slot : state.slot(0)) < renamedAt
          || (batch.baseSequence() == 0
              && batch.timestampType() == TimestampType.CREATE_TIME
              && batch.maxTimestamp() > state.lastTimestamp());
    }
  }
}
