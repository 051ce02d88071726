package io.millrace.storage.producer;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.InvalidBatchException;
import java.time.Duration;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader epoch in which this node leads the partition of a log. After a change of leadership,
/// it also holds back batches that would overtake earlier ones of the same producer. Guarded by the
/// lock of the log.
public final class LogLeadership {
  private static final Logger LOG = LoggerFactory.getLogger(LogLeadership.class);

  /// How long a client may wait for responses from the previous leader: twice the Java client's
  /// default. Only then does it retry the unacknowledged batches.
  private static final Duration RETRY_WINDOW = Duration.ofSeconds(60);

  /// Further batches are rejected without being noted, until there is room.
  private static final int MAX_HELD_BACK = 1000;

  /// The first batch of a producer that this log does not know.
  private record FirstBatch(long producerId, short producerEpoch, int baseSequence) {
    static FirstBatch of(BatchCursor batch) {
      return new FirstBatch(batch.producerId(), batch.producerEpoch(), batch.baseSequence());
    }
  }

  private final TopicPartition partition;
  private final Clock clock;

  /// Appends of earlier leader epochs are refused.
  private int firstEpoch;

  /// Null if the topic has had no other name.
  private @Nullable Renaming renaming;

  /// The first epoch since the topic was last undeleted; 0 if it never was.
  private int undeletedEpoch;

  /// Another topic may have had this name before this epoch; 0 if none has.
  private int namesakeEpoch;

  /// Whether another cluster assigns the offsets.
  private boolean isMirrored;

  /// The offset at which a failover has cut off acknowledged batches; -1 if none has.
  private long cutAt = -1;

  /// The time by which clients have retried all batches that the previous leader left
  /// unacknowledged; null if there was no previous leader.
  private @Nullable Deadline settledAt;

  /// With the time from which each may be forgotten to make room.
  private final LinkedHashMap<FirstBatch, Deadline> heldBack = new LinkedHashMap<>();

  public LogLeadership(TopicPartition partition, Clock clock) {
    this.partition = partition;
    this.clock = clock;
  }

  public void begin(int leaderEpoch, boolean isTakenOver) {
    firstEpoch = leaderEpoch;
    isMirrored = false;
    settledAt = isTakenOver ? clock.deadlineIn(RETRY_WINDOW) : null;
    heldBack.clear();
  }

  public void beginMirrored(int leaderEpoch) {
    begin(leaderEpoch, false);
    isMirrored = true;
  }

  /// Notes that another cluster has led the partition, and that its batches from `lostFrom` on are
  /// missing; -1 if none are.
  public void noteTakenFromSource(long lostFrom) {
    settledAt = clock.deadlineIn(RETRY_WINDOW);
    cutAt = lostFrom;
  }

  /// Whether a batch may follow batches of its producer that a failover has cut off.
  boolean mayFollowCut(ProducerState state, BatchCursor batch) {
    return state.lastOffset() < cutAt
        && !batch.isTransactional()
        && (batch.producerEpoch() > state.epoch() || batch.baseSequence() > state.lastSequence());
  }

  /// Whether clients may still retry batches that they sent to the previous leader.
  boolean isSettling() {
    return settledAt != null && !clock.isPast(settledAt);
  }

  public void noteRenamed(long offset) {
    noteRenamed(new Renaming.WithSameId(offset));
  }

  public void noteRenamed(Renaming known) {
    renaming = known;
  }

  /// Whether a producer's state tells nothing of its next batch, because the topic was renamed.
  public boolean isOutdated(ProducerState state) {
    return renaming instanceof Renaming.WithNewId renamed && renamed.isOutdated(state);
  }

  public void noteUndeleted(int leaderEpoch, int leaderEpochAfterNamesake) {
    undeletedEpoch = leaderEpoch;
    namesakeEpoch = leaderEpochAfterNamesake;
  }

  /// Whether a batch repeats sequence numbers from before the topic was undeleted.
  boolean goesBackAcrossUndelete(ProducerState state, BatchCursor batch) {
    return state.batchCount() > 0
        && state.lastLeaderEpoch() < undeletedEpoch
        && batch.producerEpoch() == state.epoch()
        && batch.baseSequence() <= state.lastSequence();
  }

  /// Whether a producer may have begun again at 0: here, or in another topic of this name.
  boolean mayHaveBegunAgain(ProducerState state) {
    return state.mayHaveRestarted() || state.lastLeaderEpoch() < namesakeEpoch;
  }

  /// Reports a batch that is stored although it may be a retry. Once it is appended, the next
  /// batches of its producer follow it as usual.
  void warnOfDoubt(BatchCursor batch) {
    LOG.warn(
        "{} was undeleted, and stores the batches of producer {} from sequence {} on as new ones. If that producer was retrying them, they may be there twice",
        partition,
        batch.producerId(),
        batch.baseSequence());
  }

  @Nullable Renaming renaming() {
    return renaming;
  }

  public void end(int leaderEpoch) {
    firstEpoch = Math.max(firstEpoch, leaderEpoch + 1);
  }

  /// Whether to reject this batch, the first of a producer that is unknown here. Earlier batches
  /// may have been sent to the previous leader and may still be retried here.
  ///
  /// A batch is rejected only once. Clients retry it only after all earlier batches have a
  /// response, so the second time it overtakes none.
  boolean tryHoldBack(BatchCursor batch) {
    if (settledAt == null) {
      return false;
    }
    if (clock.isPast(settledAt)) {
      settledAt = null;
      heldBack.clear();
      return false;
    }
    return tryHoldBackOnce(batch);
  }

  /// Like [#tryHoldBackOnce], for a retry. That changes no state, so it may come any number of
  /// times, for example in a request that keeps failing for another partition.
  boolean tryHoldBackRetry(BatchCursor batch) {
    return !heldBack.containsKey(FirstBatch.of(batch)) && tryHoldBackOnce(batch);
  }

  /// Like [#tryHoldBack], at any time.
  boolean tryHoldBackOnce(BatchCursor batch) {
    FirstBatch first = FirstBatch.of(batch);
    if (heldBack.remove(first) != null) {
      return false;
    }
    // Later batches may come right behind this one, and must not pass while it is rejected.
    heldBack
        .keySet()
        .removeIf(
            each -> each.producerId == first.producerId && each.baseSequence > first.baseSequence);
    if (heldBack.size() == MAX_HELD_BACK && clock.isPast(heldBack.firstEntry().getValue())) {
      heldBack.pollFirstEntry();
    }
    if (heldBack.size() < MAX_HELD_BACK) {
      heldBack.put(first, clock.deadlineIn(RETRY_WINDOW));
    }
    return true;
  }

  /// Throws unless the leader of this epoch may assign offsets.
  public void check(int leaderEpoch) {
    checkEpoch(leaderEpoch);
    if (isMirrored) {
      throw new InvalidBatchException(
          ErrorCode.POLICY_VIOLATION,
          partition + " is mirrored: write to its source, or promote it");
    }
  }

  public void checkEpoch(int leaderEpoch) {
    if (leaderEpoch < firstEpoch) {
      throw new InvalidBatchException(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          "leader epoch " + leaderEpoch + " of " + partition + " has ended");
    }
  }
}
