package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.storage.file.Durability;
import io.millrace.storage.flush.Wakeups;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.segment.EpochEndOffset;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// How the high watermark of a leader depends on its followers, and which replicas the leader
/// proposes as in sync. Broker 0 leads; brokers 1 and 2 follow.
@Timeout(300)
final class InSyncReplicasTest implements BrokerView, IsrChanges {
  private static final int EPOCH = 5;
  private static final long OTHER_PROCESS = 77;

  private final SimulatedLogs logs = new SimulatedLogs(7);
  private final List<Proposal> proposals = new ArrayList<>();
  private final List<Consumer<Outcome>> answers = new ArrayList<>();
  private final TreeSet<Integer> fenced = new TreeSet<>();
  private int partitionEpoch = 10;
  private boolean isInTouch = true;

  @AfterEach
  void close() {
    logs.close();
  }

  private LedPartition lead(Durability durability, int minInsyncReplicas, Integer... isr)
      throws IOException {
    return new LedPartition(
        new Replica(logs.log(0, durability)),
        registration(isr),
        context(Duration.ofSeconds(10)),
        minInsyncReplicas);
  }

  private LeaderContext context(Duration maxLag) {
    ReplicationThrottle throttle = new ReplicationThrottle(logs.host.clock());
    return new LeaderContext(0, logs.host.clock(), this, this, maxLag, true, throttle);
  }

  private PartitionRegistration registration(Integer... isr) {
    return new PartitionRegistration(
        0, EPOCH, partitionEpoch, List.of(0, 1, 2), List.of(isr), PartitionRegistration.NEVER);
  }

  private static ErrorCode fetch(LedPartition partition, int broker, long offset) {
    return report(partition, FetchReader.replica(broker, 100 + broker), offset, 0);
  }

  @Test
  void theSlowestInSyncHoldsTheHighWatermarkBack() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 1, 0, 1, 2);
          led.append(logs.batch(10, 10));
          assertThat(led.highWatermark()).isZero();
          fetch(led, 1, 10);
          assertThat(led.highWatermark()).as("broker 2 has not been heard of").isZero();
          fetch(led, 2, 4);
          assertThat(led.highWatermark()).isEqualTo(4);
          fetch(led, 2, 10);
          assertThat(led.highWatermark()).isEqualTo(10);
          assertThat(proposals).isEmpty();
        });
  }

  @Test
  void aStreamThatBeganWithAProbeOfOneBatchSendsWholeResponses() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 1, 0, 1);
          for (int i = 0; i < 4; i++) {
            led.append(logs.batch(1, 10));
          }
          Partitions partitions = new Partitions();
          partitions.add(led);
          FetchSession stream =
              new FetchSessions(logs.host, 1, partitions, _ -> ErrorCode.NONE)
                  .create(true, FetchReader.replica(1, 101).withStream(true));

          assertThat(next(stream, new FetchPosition(0, 1, EPOCH, -1, 0))).containsExactly(0L);
          assertThat(next(stream, new FetchPosition(1, 1 << 20, EPOCH, EPOCH, 0, 4 << 20)))
              .containsExactly(1L, 2L, 3L);
        });
  }

  @Test
  void aStreamWhoseWindowClosesBeforeAGapGoesOn() {
    logs.run(
        () -> {
          for (long offset : List.of(0L, 10L)) {
            logs.log(0, Durability.REPLICATED)
                .append(
                    logs.batch(1, 8_000).putLong(0, offset).putInt(12, EPOCH),
                    EPOCH,
                    AppendOrigin.REPLICATION);
          }
          Partitions partitions = new Partitions();
          partitions.add(lead(Durability.REPLICATED, 1, 0));
          FetchSession stream =
              new FetchSessions(logs.host, 1, partitions, _ -> ErrorCode.NONE)
                  .create(true, FetchReader.replica(1, 101).withStream(true));

          assertThat(next(stream, new FetchPosition(0, 10_000, EPOCH, -1, 0))).containsExactly(0L);
          assertThat(next(stream, new FetchPosition(1, 10_000, EPOCH, EPOCH, 0, 5_000)))
              .containsExactly(10L);
        });
  }

  private static List<Long> next(FetchSession stream, FetchPosition position) throws IOException {
    stream.update(Map.of(PartitionKey.byId(SimulatedLogs.TOPIC_ID, 0), position), List.of());
    var limits = new FetchLimits(IsolationLevel.READ_UNCOMMITTED, 1, 1 << 20, true);
    try (var records = stream.poll(limits).orElseThrow().getFirst().records()) {
      return SimulatedLogs.baseOffsets(records);
    }
  }

  @Test
  void commitsDoNotWaitForAFollowerThatHasJustReturned() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 2, 0, 1, 2);
          fetch(led, 2, 0);
          partitionEpoch++;
          fenced.add(2);
          led.update(registration(0, 1), 2);
          led.append(logs.batch(100, 10));
          fetch(led, 1, 100);
          fenced.clear();

          fetch(led, 2, 10);
          led.append(logs.batch(10, 10));
          fetch(led, 1, 110);

          assertThat(led.highWatermark()).isEqualTo(110);
        });
  }

  @Test
  void aFollowerThatStaysTwoSecondsBehindIsInSync() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 2, 0, 1);
          led.append(logs.batch(10, 10));
          for (int second = 0; second < 30; second++) {
            led.append(logs.batch(10, 10));
            fetch(led, 1, 10L * second);
            logs.host.clock().sleep(Duration.ofSeconds(1));
            led.reviewReplicas();
          }

          assertThat(proposals).isEmpty();
        });
  }

  /// Broker 0 is the only replica in sync.
  private PartitionRegistration moving(List<Integer> replicas, int copy) {
    return new PartitionRegistration(
        0,
        EPOCH,
        ++partitionEpoch,
        replicas,
        List.of(0),
        PartitionRegistration.NEVER,
        List.of(copy));
  }

  @Test
  void aCopyDoesNotRaiseTheReplicasThatACommitNeeds() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 2, 0);
          led.update(moving(List.of(1, 0), 1), 2);
          led.append(logs.batch(10, 10));

          assertThat(led.hasEnoughReplicas()).isTrue();
          assertThat(led.highWatermark()).isEqualTo(10);
        });
  }

  @Test
  void aCopyJoinsOnlyWithTheRecordsThatAreNotCommitted() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 2, 0);
          led.update(moving(List.of(1, 2, 0), 1), 2);
          led.append(logs.batch(10, 10));
          assertThat(led.highWatermark()).isZero();

          fetch(led, 1, 4);
          assertThat(proposals).isEmpty();
          fetch(led, 1, 10);
          assertThat(proposals).hasSize(1);
        });
  }

  @Test
  void whileNothingIsCommittedAReplicaReturnsOnlyNearTheEnd() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 2, 0, 1);
          led.append(logs.batch(10, 10));
          fetch(led, 1, 10);
          partitionEpoch++;
          led.update(registration(0), 2);
          led.append(logs.batch(10, 10));

          fetch(led, 1, 10);
          fetch(led, 1, 15);
          assertThat(proposals).isEmpty();
          led.append(logs.batch(10, 10));
          fetch(led, 1, 20);
          assertThat(proposals).hasSize(1);
        });
  }

  @Test
  void aReplicaKnowsWhetherItAloneMayHaveAcknowledgedRecords() {
    logs.run(
        () -> {
          Replica replica = new Replica(logs.log(0, Durability.REPLICATED));
          LedPartition led =
              new LedPartition(replica, registration(0, 1), context(Duration.ofSeconds(10)), 1);
          led.append(logs.batch(10, 10));
          assertThat(replica.hasAcknowledgedUncommitted()).isFalse();
          assertThat(led.tryAcknowledgeEarly(10)).isTrue();
          assertThat(replica.hasAcknowledgedUncommitted()).isTrue();
          fetch(led, 1, 10);
          assertThat(replica.hasAcknowledgedUncommitted()).isFalse();
          led.append(logs.batch(10, 10));
          led.close();
          assertThat(led.tryAcknowledgeEarly(20)).isFalse();
        });
  }

  @Test
  void aRestartedFollowerDoesNotKeepUpByItsLastFetchBefore() {
    FollowerProgress follower = new FollowerProgress(1, 0);
    follower.fetched(10, 10, 0, 100, 10, 1);
    follower.fetched(10, 10, 0, 101, 500, 2);
    assertThat(follower.keepsUp()).isFalse();
    follower.fetched(500, 500, 0, 101, 510, 3);
    assertThat(follower.keepsUp()).isTrue();
  }

  @Test
  void aReplicaThatCommitsWaitForIsNotThrottledBeyondTheHighWatermark() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 2, 0, 1);
          led.replica().throttle(new Replica.Throttled(true, false));
          led.append(logs.batch(10, 10));
          fetch(led, 1, 10);
          partitionEpoch++;
          led.update(registration(0), 2);
          led.append(logs.batch(10, 10));

          fetch(led, 2, 5);
          assertThat(led.throttle(2)).isNotNull();
          fetch(led, 2, 10);
          assertThat(led.throttle(2)).isNull();
        });
  }

  private static void reportStart(LedPartition partition, int broker, long start) {
    var _ = report(partition, FetchReader.replica(broker, 100 + broker), 10, start);
  }

  /// A replica with the deleted records could lead next.
  @Test
  void recordsAreDeletedWhenEveryReplicaThatIsAliveKnows() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 1, 0, 1, 2);
          led.append(logs.batch(10, 10));
          reportStart(led, 1, 0);
          reportStart(led, 2, 0);
          led.deleteRecordsBefore(7);
          assertThat(led.lowWatermark()).isZero();
          Deadline soon = logs.host.clock().deadlineIn(Duration.ofSeconds(1));
          assertThat(led.awaitDeleted(7, soon)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
          Tasks.Task waiting =
              logs.host.tasks().start("delete", () -> led.awaitDeleted(7, Deadline.NEVER));
          reportStart(led, 1, 7);
          reportStart(led, 2, 5);
          assertThat(led.lowWatermark()).isEqualTo(5);
          fenced.add(2);
          waiting.join();
          assertThat(led.lowWatermark()).isEqualTo(7);
          fenced.clear();
          assertThat(led.lowWatermark()).isEqualTo(5);
          led.close();
          assertThat(led.awaitDeleted(7, Deadline.NEVER))
              .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        });
  }

  /// The replica that has left a too small ISR may lead next, without another fetch.
  @Test
  void belowTheMinimumADeletionAlsoWaitsForReplicasThatAreDown() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 2, 0, 1);
          led.append(logs.batch(10, 10));
          reportStart(led, 1, 0);
          fenced.addAll(List.of(1, 2));
          led.deleteRecordsBefore(7);
          Deadline soon = logs.host.clock().deadlineIn(Duration.ofSeconds(1));
          assertThat(led.awaitDeleted(7, soon)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
          fenced.remove(1);
          reportStart(led, 1, 7);
          assertThat(led.awaitDeleted(7, Deadline.NEVER)).isEqualTo(ErrorCode.NONE);
        });
  }

  @Test
  void withFsyncTheLeadersOwnDiskCountsToo() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.FSYNC, 1, 0, 1);
          led.append(logs.batch(3, 10));
          fetch(led, 1, 3);
          assertThat(led.highWatermark()).isEqualTo(led.log().flushedOffset()).isZero();
          assertThat(led.awaitCommitted(3, Deadline.NEVER)).isEqualTo(ErrorCode.NONE);
          assertThat(led.log().flushedOffset()).isEqualTo(3);
        });
  }

  @Test
  void withTooFewInSyncNothingIsCommitted() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 2, 0);
          led.append(logs.batch(3, 10));
          assertThat(led.hasEnoughReplicas()).isFalse();
          assertThat(led.highWatermark()).isZero();
          Deadline soon = logs.host.clock().deadlineIn(Duration.ofMillis(5));
          assertThat(led.awaitCommitted(3, soon))
              .isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
          partitionEpoch++;
          led.update(registration(0, 1), 1);
          assertThat(led.hasEnoughReplicas()).isTrue();
          fetch(led, 1, 3);
          assertThat(led.highWatermark()).isEqualTo(3);
        });
  }

  @Test
  void aLeaderThatTheControllerDoesNotHearSendsProducersAway() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 1, 0, 1);
          led.append(logs.batch(3, 10));
          assertThat(led.isHighWatermarkCurrent()).isTrue();
          isInTouch = false;
          assertThat(led.isHighWatermarkCurrent()).as("another may lead").isFalse();
          assertThat(led.awaitAcknowledged(3, Deadline.NEVER))
              .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
          fetch(led, 1, 3);
          assertThat(led.awaitAcknowledged(3, Deadline.NEVER))
              .as("what is committed stays so")
              .isEqualTo(ErrorCode.NONE);
        });
  }

  @Test
  void whoHasCaughtUpIsProposedAndCountsFromThenOn() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 1, 0);
          led.append(logs.batch(10, 10));
          assertThat(led.highWatermark()).isEqualTo(10);
          fetch(led, 1, 7);
          assertThat(proposals).isEmpty();
          fetch(led, 1, 10);
          assertThat(proposals).hasSize(1);
          assertThat(proposals.getFirst().isr())
              .containsExactly(new Member(0, 1000), new Member(1, 101));
          assertThat(proposals.getFirst().partitionEpoch()).isEqualTo(partitionEpoch);
          led.append(logs.batch(1, 10));
          assertThat(led.highWatermark()).as("it may be in sync already").isEqualTo(10);
          fetch(led, 2, 10);
          assertThat(proposals).as("one at a time").hasSize(1);
          answers.getFirst().accept(new Outcome.Accepted(EPOCH, 11, List.of(0, 1)));
          assertThat(led.registration().isr()).containsExactly(0, 1);
          fetch(led, 1, 11);
          fetch(led, 2, 11);
          assertThat(led.highWatermark()).isEqualTo(11);
          assertThat(proposals).hasSize(2);
          assertThat(proposals.get(1).partitionEpoch()).isEqualTo(11);
        });
  }

  /// Deleted records would reappear if it became leader.
  @Test
  void oneThatStillHasDeletedRecordsIsNotProposed() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 1, 0);
          led.append(logs.batch(10, 10));
          led.deleteRecordsBefore(7);
          reportStart(led, 1, 3);
          assertThat(proposals).isEmpty();
          reportStart(led, 1, 7);
          assertThat(proposals).hasSize(1);
        });
  }

  @Test
  void oneThatIsFencedOrUnknownIsNotProposed() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 1, 0);
          fenced.add(1);
          fetch(led, 1, 0);
          assertThat(proposals).isEmpty();
          assertThat(fetch(led, 3, 0)).isEqualTo(ErrorCode.UNKNOWN_LEADER_EPOCH);
          fenced.clear();
          led.reviewReplicas();
          assertThat(proposals).hasSize(1);
          assertThat(report(led, FetchReader.replica(1, 99), 0, 0))
              .as("a broker that has registered anew since")
              .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        });
  }

  /// A copy of the cluster has the same broker ids, and has registered them again.
  @Test
  void aFetchUnderAnUnknownRegistrationCommitsNothing() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 2, 0, 1);
          led.append(logs.batch(3, 10));

          assertThat(report(led, FetchReader.replica(1, 102), 3, 0))
              .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
          assertThat(led.highWatermark()).isZero();

          assertThat(fetch(led, 1, 0)).isEqualTo(ErrorCode.NONE);
          assertThat(report(led, FetchReader.replica(1, 101, OTHER_PROCESS), 3, 0))
              .as("the copy has assigned the same epoch")
              .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
          assertThat(led.highWatermark()).isZero();

          assertThat(fetch(led, 1, 3)).isEqualTo(ErrorCode.NONE);
          assertThat(led.highWatermark()).isEqualTo(3);
        });
  }

  @Test
  void aRefusalTakesBackWhatWasProposedUnlessItMayHaveBeenAccepted() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 1, 0);
          fetch(led, 1, 0);
          led.append(logs.batch(1, 10));
          assertThat(led.highWatermark()).isZero();
          fenced.add(1);
          answers.getFirst().accept(new Outcome.Refused(ErrorCode.INELIGIBLE_REPLICA));
          assertThat(led.highWatermark()).isEqualTo(1);
          fenced.clear();
          logs.host.clock().sleep(Duration.ofSeconds(1));
          fetch(led, 1, 1);
          led.append(logs.batch(1, 10));
          answers.get(1).accept(new Outcome.Unknown());
          fenced.add(1);
          led.reviewReplicas();
          assertThat(led.highWatermark()).as("it may be in sync").isEqualTo(1);

          assertThat(proposals).as("the leader withdraws it").hasSize(3);
          assertThat(proposals.getLast().isr()).extracting(Member::brokerId).containsExactly(0);
          answers.getLast().accept(new Outcome.Accepted(EPOCH, partitionEpoch, List.of(0)));
          assertThat(led.highWatermark()).as("the epoch is the same").isEqualTo(1);
          logs.host.clock().sleep(Duration.ofSeconds(1));
          led.reviewReplicas();
          answers.getLast().accept(new Outcome.Accepted(EPOCH, partitionEpoch + 1, List.of(0)));
          assertThat(led.highWatermark()).isEqualTo(2);
        });
  }

  @Test
  void whoLagsForTooLongIsLeftBehindOnceTheControllerAgrees() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 1, 0, 1, 2);
          led.append(logs.batch(1, 10));
          fetch(led, 1, 1);
          fetch(led, 2, 1);
          logs.host.clock().sleep(Duration.ofSeconds(20));
          led.reviewReplicas();
          assertThat(proposals).as("nothing to lack").isEmpty();
          led.append(logs.batch(1, 10));
          logs.host.clock().sleep(Duration.ofSeconds(9));
          fetch(led, 1, 2);
          led.reviewReplicas();
          assertThat(proposals).as("not for long").isEmpty();
          logs.host.clock().sleep(Duration.ofSeconds(2));
          led.reviewReplicas();
          assertThat(proposals).hasSize(1);
          assertThat(proposals.getFirst().isr()).extracting(Member::brokerId).containsExactly(0, 1);
          assertThat(led.highWatermark()).isEqualTo(1);
          answers.getFirst().accept(new Outcome.Accepted(EPOCH, 11, List.of(0, 1)));
          assertThat(led.highWatermark()).as("two may not be enough by now").isEqualTo(1);
          partitionEpoch = 11;
          led.update(registration(0, 1), 2);
          assertThat(led.highWatermark()).isEqualTo(2);
        });
  }

  /// If three are needed by now, the controller may elect broker 2, which was in sync before.
  @Test
  void whetherEnoughAreInSyncIsDecidedByTheMetadataAlone() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 2, 0);
          led.append(logs.batch(3, 10));
          fetch(led, 1, 3);
          answers.getFirst().accept(new Outcome.Accepted(EPOCH, 11, List.of(0, 1)));
          assertThat(led.registration().isr()).containsExactly(0, 1);
          assertThat(led.hasEnoughReplicas()).isFalse();
          assertThat(led.highWatermark()).isZero();
          partitionEpoch = 11;
          led.update(registration(0, 1), 3);
          assertThat(led.highWatermark()).isZero();
          led.updateMinInsyncReplicas(2);
          assertThat(led.highWatermark()).isEqualTo(3);
        });
  }

  @Test
  void aNewLeaderSaysSoUntilItKnowsTheHighWatermark() {
    logs.run(
        () -> {
          LedPartition before = lead(Durability.REPLICATED, 1, 0);
          before.append(logs.batch(5, 10));
          Replica follower = new Replica(logs.log(1, Durability.REPLICATED));
          follower
              .log()
              .append(
                  logs.batch(5, 10), EPOCH, io.millrace.storage.producer.AppendOrigin.COORDINATOR);
          LedPartition led =
              new LedPartition(follower, registration(0, 1), context(Duration.ofDays(1)), 1);
          assertThat(led.isHighWatermarkCurrent()).isFalse();
          fetch(led, 1, 5);
          assertThat(led.isHighWatermarkCurrent()).isTrue();
        });
  }

  private FetchSession session(LedPartition led, FetchReader reader) {
    Partitions partitions = new Partitions();
    partitions.add(led);
    return new FetchSessions(logs.host, 10, partitions, _ -> ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
        .create(true, reader);
  }

  /// The replica is already the leader, unknown to this one, so its records differ. But if this
  /// broker is certainly the leader, the replica has read the epoch from a damaged header.
  @Test
  void aReplicaWithALaterEpochHasNotCaughtUp() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 1, 0, 1);
          led.append(logs.batch(5, 10));
          FetchSession session = session(led, FetchReader.replica(1, 101));
          PartitionKey key = PartitionKey.byId(SimulatedLogs.TOPIC_ID, 0);
          FetchLimits limits = new FetchLimits(IsolationLevel.READ_UNCOMMITTED, 1, 1000, false);
          session.update(Map.of(key, new FetchPosition(5, 1000, EPOCH, EPOCH + 1, 0)), List.of());
          isInTouch = false;
          assertThat(session.await(limits, Deadline.NEVER, () -> false))
              .extracting(FetchedPartition::error)
              .containsExactly(ErrorCode.OFFSET_OUT_OF_RANGE);
          assertThat(led.highWatermark()).isZero();
          isInTouch = true;
          assertThat(session.await(limits, Deadline.NEVER, () -> false))
              .extracting(FetchedPartition::divergingEpoch)
              .containsExactly(Optional.of(new EpochEndOffset(EPOCH, 5)));
          assertThat(led.highWatermark()).isZero();
          session.update(Map.of(key, new FetchPosition(5, 1000, EPOCH, EPOCH, 0)), List.of());
          session.await(limits, logs.host.clock().deadlineIn(Duration.ZERO), () -> false);
          assertThat(led.highWatermark()).isEqualTo(5);
        });
  }

  /// The leader has restarted its log where the store ends, and begins no epoch of its own.
  @Test
  void aMirroredLeaderWithoutEpochsAcceptsAReplicaUpToItsEnd() {
    logs.run(
        () -> {
          Replica replica = new Replica(logs.log(0, Durability.REPLICATED));
          replica.resetTo(5);
          replica.setMirrored(true, -1);
          LedPartition led =
              new LedPartition(replica, registration(0, 1), context(Duration.ofSeconds(10)), 1);
          FetchSession session = session(led, FetchReader.replica(1, 101));
          PartitionKey key = PartitionKey.byId(SimulatedLogs.TOPIC_ID, 0);
          FetchLimits limits = new FetchLimits(IsolationLevel.READ_UNCOMMITTED, 1, 1000, false);
          session.update(Map.of(key, new FetchPosition(6, 1000, EPOCH, 0, 0)), List.of());
          assertThat(session.await(limits, Deadline.NEVER, () -> false))
              .extracting(FetchedPartition::divergingEpoch)
              .containsExactly(Optional.of(new EpochEndOffset(0, 5)));
          session.update(Map.of(key, new FetchPosition(5, 1000, EPOCH, 0, 0)), List.of());
          assertThat(session.await(limits, Deadline.NEVER, () -> false))
              .extracting(FetchedPartition::divergingEpoch)
              .containsExactly(Optional.empty());
        });
  }

  /// The consumer has read from the next leader, which this one does not know about.
  @Test
  void aConsumerThatIsFurtherThanALeaderOutOfTouchIsSentAway() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 1, 0);
          led.append(logs.batch(5, 10));
          FetchSession session = session(led, FetchReader.consumerIn(""));
          PartitionKey key = PartitionKey.byId(SimulatedLogs.TOPIC_ID, 0);
          FetchLimits limits = new FetchLimits(IsolationLevel.READ_UNCOMMITTED, 1, 1000, false);
          session.update(Map.of(key, new FetchPosition(7, 1000, EPOCH, -1, -1)), List.of());
          assertThat(session.await(limits, Deadline.NEVER, () -> false))
              .extracting(FetchedPartition::error)
              .containsExactly(ErrorCode.OFFSET_OUT_OF_RANGE);
          isInTouch = false;
          assertThat(session.await(limits, Deadline.NEVER, () -> false))
              .extracting(FetchedPartition::error)
              .containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        });
  }

  @Test
  void consumersAreSentToAReplicaInTheirRack() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 1, 0, 1, 2);
          led.append(logs.batch(5, 10));
          fetch(led, 1, 5);
          fetch(led, 2, 5);
          assertThat(led.nearestReplica("rack1", 3)).contains(1);
          assertThat(led.nearestReplica("rack2", 5)).contains(2);
          assertThat(led.nearestReplica("rack0", 3)).as("the leader's own").isEmpty();
          assertThat(led.nearestReplica("elsewhere", 3)).isEmpty();
          assertThat(led.nearestReplica("", 3)).isEmpty();
          fenced.add(1);
          assertThat(led.nearestReplica("rack1", 3)).isEmpty();
        });
  }

  @Test
  void anEndedLeadershipWritesNothing() {
    logs.run(
        () -> {
          LedPartition led = lead(Durability.REPLICATED, 1, 0);
          led.close();
          try {
            led.append(logs.batch(1, 10));
          } catch (io.millrace.protocol.record.InvalidBatchException e) {
            assertThat(e.errorCode()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
          }
          assertThat(led.log().logEndOffset()).isZero();
          assertThat(fetch(led, 1, 0)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        });
  }

  @Override
  public void propose(Proposal proposal, Consumer<Outcome> answer) {
    proposals.add(proposal);
    answers.add(answer);
  }

  @Override
  public long epoch(int brokerId) {
    return brokerId == 0 ? 1000 : 100 + brokerId;
  }

  @Override
  public boolean isRegistered(FetchReader follower) {
    return BrokerView.super.isRegistered(follower) && follower.incarnation() != OTHER_PROCESS;
  }

  @Override
  public boolean isEligible(PartitionKey partition, int brokerId, long brokerEpoch) {
    return !fenced.contains(brokerId) && (brokerEpoch < 0 || brokerEpoch == epoch(brokerId));
  }

  @Override
  public Optional<String> rack(int brokerId) {
    return Optional.of("rack" + brokerId);
  }

  @Override
  public boolean hasControllerContact() {
    return isInTouch;
  }

  private static ErrorCode report(LedPartition led, FetchReader reader, long offset, long start) {
    return led.onFollowerFetch(
        reader, new FetchPosition(offset, 0, -1, -1, start), offset, Wakeups.NOW);
  }
}
