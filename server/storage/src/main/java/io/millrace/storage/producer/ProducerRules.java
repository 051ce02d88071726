package io.millrace.storage.producer;

import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.storage.segment.EndMarker;
import io.millrace.storage.segment.LogSegments;
import org.jspecify.annotations.Nullable;

/// The rules for appending a producer's next batch, and the marker that ends its transaction. They
/// are Kafka's, but stricter where Kafka allows duplicates or reordering. Called under the log's
/// lock.
public final class ProducerRules {
  /// From this transaction version on, a marker has a higher epoch than the data it ends (KIP-890),
  /// so that it cannot end the next transaction too.
  private static final short FIRST_VERSION_WITH_NEW_EPOCH = 2;

  /// Returned in place of a slot: the batch is new.
  public static final int NEW = -1;

  /// Returned in place of a slot: the batch is a duplicate that is older than the remembered
  /// batches.
  public static final int BEFORE_WINDOW = -2;

  private ProducerRules() {}

  /// Checks that a client's batch follows the last one of its producer, and that a transaction
  /// which it opens was verified. Returns [#NEW] for a new batch. For a duplicate, returns its slot
  /// in the producer's state, or [#BEFORE_WINDOW].
  ///
  /// A new epoch begins with sequence number 0. A producer without state may begin with any
  /// sequence number, because it was idle for long or its records are deleted. After a leader
  /// change, however, its earlier batches may still be retried: see [LogLeadership#tryHoldBack]. In
  /// a transaction, the verification knows the first sequence number.
  public static int checkClient(
      ProducerStates producers,
      BatchCursor batch,
      VerificationGuard guard,
      LogLeadership leadership,
      LogSegments segments) {
    ProducerState state = producers.get(batch.producerId());
    short epoch = batch.producerEpoch();
    if (state != null) {
      int slot = state.findDuplicate(epoch, batch.baseSequence(), batch.lastSequence());
      Renaming renaming = leadership.renaming();
      boolean isRenamed = renaming != null && renaming.isRestart(state, batch, slot);
      if (isRenamed
          || (leadership.goesBackAcrossUndelete(state, batch)
              && !isRetryAfterUndelete(state, state, batch, slot, leadership, segments))) {
        if (batch.baseSequence() == 0) {
          state.noteRestart(); // This batch may still be refused, for example by a full disk.
        }
        checkTransaction(producers, state, batch, guard);
        holdBackAfterRename(batch, leadership);
        if (!isRenamed || (renaming instanceof Renaming.WithNewId back && back.mayBeRetry(batch))) {
          leadership.warnOfDoubt(batch);
        }
        return NEW;
      }
      if (slot >= 0) {
        return slot;
      }
      checkEpoch(state, epoch, "sent");
      // Some clients begin at 0 again in the same epoch. That batch and the next ones are new, so
      // they must hear that they are out of order.
      if (batch.baseSequence() == 0
          && !(leadership.isSettling() && state.isNewerThan(batch.baseTimestamp()))) {
        state.noteRestart();
      }
      if (state.isBeforeWindow(epoch, batch.baseSequence(), batch.lastSequence())) {
        return BEFORE_WINDOW;
      }
    }
    checkTransaction(producers, state, batch, guard);
    if (state == null) {
      if (batch.baseSequence() != 0 && !batch.isTransactional() && leadership.tryHoldBack(batch)) {
        // Not OUT_OF_ORDER_SEQUENCE_NUMBER, which clients interpret as lost records.
        throw new InvalidBatchException(
            ErrorCode.NOT_ENOUGH_REPLICAS,
            "the leader has changed, and producer "
                + batch.producerId()
                + ", which is not known here, may have sent batches before sequence "
                + batch.baseSequence()
                + " to the previous leader; a retry will be accepted");
      }
      return NEW;
    }
    if (!state.isNext(epoch, batch.baseSequence())) {
      if (leadership.mayFollowCut(state, batch)) {
        return afterCut(batch, leadership);
      }
      throw new InvalidBatchException(
          ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
          "producer "
              + batch.producerId()
              + " sent sequence "
              + batch.baseSequence()
              + " of epoch "
              + epoch
              + ", which does not follow the last one, "
              + state.lastSequence()
              + " of epoch "
              + state.epoch());
    }
    return NEW;
  }

  /// Tells a retry from a new batch with old sequence numbers. franz-go may begin again at 0, and
  /// KafkaJS reuses the numbers of a batch that it has given up. In doubt the batch is new.
  ///
  /// Equal bytes prove a retry. Other bytes prove nothing: KafkaJS gives a retry new timestamps,
  /// and the topic may compress it differently.
  ///
  /// @param state the producer under the name that the batch was sent to; `present` unless the
  ///   topic has had another name in between
  /// @param slot of the remembered batch with the same sequence numbers, or -1
  private static boolean isRetryAfterUndelete(
      ProducerState present,
      ProducerState state,
      BatchCursor batch,
      int slot,
      LogLeadership leadership,
      LogSegments segments) {
    if (slot >= 0 && batch.isTransactional() && hasEnded(present, state.firstOffsetAt(slot))) {
      return false;
    }
    if (batch.baseSequence() == 0) {
      state.noteRestart(); // Even if it equals the original, the next ones may be new.
    }
    if (state.isRetriedBy(batch, slot)) {
      return true;
    } else if (leadership.mayHaveBegunAgain(state)) {
      return slot >= 0 && Originals.hasRecordsOf(segments, state.firstOffsetAt(slot), batch, true);
    }
    boolean isRetry =
        slot >= 0
            ? Originals.hasRecordsOf(segments, state.firstOffsetAt(slot), batch, false)
            : state.isBeforeWindow(
                batch.producerEpoch(), batch.baseSequence(), batch.lastSequence());
    // A producer that has begun again sends its batch 0 before it retries this one.
    if (isRetry && leadership.tryHoldBackRetry(batch)) {
      throw heldBackAfterRename(batch);
    }
    return isRetry;
  }

  /// Whether the transaction of the batch at an offset has ended. No client retries that batch
  /// then, but KafkaJS reuses its sequence numbers if the application sends the same records again.
  private static boolean hasEnded(ProducerState producer, long offset) {
    return !producer.isInTransaction() || offset < producer.currentTransactionFirstOffset();
  }

  /// The batch of which another one is the retry.
  ///
  /// @param slot in `state`, or [#BEFORE_WINDOW]
  public record Original(ProducerState state, int slot) {}

  /// Finds the original of a batch among those that a topic got when it had its name before.
  public static @Nullable Original findUnderEarlierName(
      ProducerStates producers, BatchCursor batch, LogLeadership leadership, LogSegments segments) {
    if (!(leadership.renaming() instanceof Renaming.WithNewId renaming)) {
      return null;
    }
    ProducerState present = producers.get(batch.producerId());
    if (present == null || !renaming.isOutdated(present) || present.mayHaveRestarted()) {
      return null;
    }
    ProducerState earlier = renaming.earlier().find(batch.producerId());
    if (earlier == null) {
      return null;
    }
    short epoch = batch.producerEpoch();
    int slot = earlier.findDuplicate(epoch, batch.baseSequence(), batch.lastSequence());
    boolean isOlder =
        batch.baseSequence() != 0
            && earlier.isBeforeWindow(epoch, batch.baseSequence(), batch.lastSequence());
    return (slot >= 0 || isOlder)
            && isRetryAfterUndelete(present, earlier, batch, slot, leadership, segments)
        ? new Original(earlier, isOlder ? BEFORE_WINDOW : slot)
        : null;
  }

  /// Lets no batch overtake the first one under the new name, which may be on its way elsewhere.
  private static void holdBackAfterRename(BatchCursor batch, LogLeadership leadership) {
    if (batch.baseSequence() != 0 && leadership.tryHoldBackOnce(batch)) {
      throw heldBackAfterRename(batch);
    }
  }

  private static InvalidBatchException heldBackAfterRename(BatchCursor batch) {
    return new InvalidBatchException(
        ErrorCode.NOT_ENOUGH_REPLICAS,
        "the topic was renamed or undeleted, and producer %d may have sent batches before sequence %d since; a retry will be accepted"
            .formatted(batch.producerId(), batch.baseSequence()));
  }

  private static int afterCut(BatchCursor batch, LogLeadership leadership) {
    if (leadership.tryHoldBackOnce(batch)) {
      throw new InvalidBatchException(
          ErrorCode.NOT_ENOUGH_REPLICAS,
          "a failover has cut off batches of producer %d before sequence %d; a retry will be accepted"
              .formatted(batch.producerId(), batch.baseSequence()));
    }
    return NEW;
  }

  /// Checks a batch that a coordinator appends for a producer: transactional offset commits, which
  /// have no sequence number. With [VerificationGuard#NONE] the coordinator is trusted to have
  /// verified the transaction.
  public static void checkCoordinator(
      ProducerStates producers, BatchCursor batch, VerificationGuard guard) {
    ProducerState state = producers.get(batch.producerId());
    if (state != null) {
      checkEpoch(state, batch.producerEpoch(), "has a coordinator write with");
    }
    if (guard != VerificationGuard.NONE || !batch.isTransactional()) {
      checkTransaction(producers, state, batch, guard);
    }
  }

  private static void checkEpoch(ProducerState state, short epoch, String what) {
    if (epoch < state.epoch()) {
      throw new InvalidBatchException(
          ErrorCode.INVALID_PRODUCER_EPOCH,
          "producer "
              + state.producerId()
              + " "
              + what
              + " epoch "
              + epoch
              + ", which is below its last one, "
              + state.epoch());
    }
  }

  private static void checkTransaction(
      ProducerStates producers,
      @Nullable ProducerState state,
      BatchCursor batch,
      VerificationGuard guard) {
    long producerId = batch.producerId();
    short epoch = batch.producerEpoch();
    if (!batch.isTransactional()) {
      if (state != null && state.isInTransaction()) {
        throw invalidState(producerId, "is in a transaction but sent a batch that belongs to none");
      }
      return;
    }
    if (state != null && state.isInTransaction() && state.epoch() == epoch) {
      return;
    }
    Verifications verifications = producers.verifications();
    if (!verifications.isValid(producerId, epoch, guard)) {
      throw invalidState(
          producerId,
          "has no transaction open here with epoch " + epoch + ", and none was verified");
    }
    int lowest = verifications.lowestSequence(producerId);
    if (batch.baseSequence() > lowest) {
      throw new InvalidBatchException(
          ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
          "producer "
              + producerId
              + " has sequence "
              + lowest
              + " to come before "
              + batch.baseSequence());
    }
  }

  private static InvalidBatchException invalidState(long producerId, String what) {
    return new InvalidBatchException(
        ErrorCode.INVALID_TXN_STATE, "producer " + producerId + " " + what);
  }

  /// Checks the marker that ends a transaction. Returns true if it need not be written, because it
  /// was written before and nothing has followed it.
  public static boolean checkMarker(
      ProducerStates producers, EndMarker marker, short transactionVersion) {
    ProducerState state = producers.get(marker.producerId());
    if (state == null) {
      return false;
    }
    checkEpoch(state, marker.producerEpoch(), "has a transaction marker with");
    if (marker.coordinatorEpoch() < state.coordinatorEpoch()) {
      throw new InvalidBatchException(
          ErrorCode.TRANSACTION_COORDINATOR_FENCED,
          "a coordinator of epoch "
              + marker.coordinatorEpoch()
              + " ends a transaction of producer "
              + marker.producerId()
              + "; the last one had epoch "
              + state.coordinatorEpoch());
    }
    if (marker.producerEpoch() > state.epoch()) {
      return false;
    }
    if (!state.isInTransaction()) {
      return marker.coordinatorEpoch() == state.coordinatorEpoch();
    }
    if (transactionVersion >= FIRST_VERSION_WITH_NEW_EPOCH) {
      throw new InvalidBatchException(
          ErrorCode.INVALID_PRODUCER_EPOCH,
          "producer "
              + marker.producerId()
              + " is in a transaction of epoch "
              + state.epoch()
              + "; a late marker of the previous transaction cannot end it");
    }
    return false;
  }
}
