package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.file.Durability;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Only replicas that catch up are limited to the throttled rate (KIP-73). Broker 0 leads in the
/// tests of the leader, and follows broker 1 in those of the follower.
@Timeout(300)
final class ReplicationThrottleTest {
  private static final int RATE = 10_000;
  private static final int BATCH_BYTES = 2_000;
  private static final int BATCHES = 50;
  private static final int EPOCH = 5;
  private static final Duration MAX_WAIT = Duration.ofMillis(500);

  private static final Duration AT_ONCE = Duration.ofMillis(20);

  /// All records at the rate take 10.4 s; a fetch may come late by as long as it waits.
  private static final Duration LEAST = Duration.ofSeconds(10);

  private static final Duration MOST = Duration.ofSeconds(11);

  private static final FetcherOptions OPTIONS =
      new FetcherOptions(
          new FetcherOptions.Identity(0, () -> 1, -1),
          MAX_WAIT,
          1,
          1 << 20,
          BATCH_BYTES,
          Duration.ofSeconds(1),
          true);

  private final SimulatedLogs logs = new SimulatedLogs(12);
  private final ReplicationThrottle throttle = new ReplicationThrottle(logs.host.clock());

  @AfterEach
  void close() {
    logs.close();
  }

  @Test
  void aTransferOfAnySizeGoesAndIsPaidOff() {
    throttle.limitTo(1_000);
    logs.simulation.runFor(Duration.ofSeconds(20));
    throttle.record(1_000);
    assertThat(heldFor()).as("what was not used in the last second").isZero();
    throttle.record(500);
    assertThat(heldFor()).isEqualTo(Duration.ofMillis(500));
    throttle.record(1_000_000);
    assertThat(heldFor()).as("to look again").isEqualTo(Duration.ofSeconds(1));
    logs.simulation.runFor(Duration.ofSeconds(1_000));
    assertThat(heldFor()).isEqualTo(Duration.ofMillis(500));
    throttle.limitTo(1_000);
    assertThat(heldFor()).as("the same rate").isEqualTo(Duration.ofMillis(500));
    throttle.limitTo(ReplicationThrottle.UNLIMITED);
    throttle.record(Integer.MAX_VALUE);
    assertThat(heldFor()).isZero();
  }

  private Duration heldFor() {
    return Duration.ofNanos(throttle.heldUntil().remainingNanos(logs.host.clock().nanos()));
  }

  @Test
  void aLeaderHoldsBackWhatAReplicaThatIsBehindFetches() {
    assertThat(timeToServe(true, List.of(0))).isBetween(LEAST, MOST);
    assertThat(timeToServe(false, List.of(0))).isLessThan(AT_ONCE);
  }

  @Test
  void aLeaderHoldsNothingBackFromAReplicaThatIsInSync() {
    assertThat(timeToServe(true, List.of(0, 2))).isLessThan(AT_ONCE);
  }

  /// How long it takes broker 2 to fetch all of a partition.
  private Duration timeToServe(boolean isThrottled, List<Integer> isr) {
    long began = logs.host.clock().nanos();
    logs.run(
        () -> {
          throttle.limitTo(RATE);
          LedPartition led = lead(isr);
          led.replica().throttle(new Replica.Throttled(isThrottled, false));
          for (int i = 0; i < BATCHES; i++) {
            led.append(logs.batch(1, BATCH_BYTES));
          }
          Partitions partitions = new Partitions();
          partitions.add(led);
          FetchSession session =
              new FetchSessions(logs.host, 1, partitions, _ -> ErrorCode.NOT_LEADER_OR_FOLLOWER)
                  .create(true, FetchReader.replica(2, -1));
          PartitionKey key = PartitionKey.byId(SimulatedLogs.TOPIC_ID, 0);
          FetchLimits limits = new FetchLimits(IsolationLevel.READ_UNCOMMITTED, 1, 1 << 20, true);
          long offset = 0;
          while (offset < BATCHES) {
            session.update(
                Map.of(key, new FetchPosition(offset, BATCH_BYTES, EPOCH, -1, 0)), List.of());
            for (FetchedPartition fetched :
                session.await(limits, logs.host.clock().deadlineIn(MAX_WAIT), () -> false)) {
              offset += SimulatedLogs.baseOffsets(fetched.records()).size();
              fetched.release();
            }
          }
          led.close();
          led.log().truncateFullyAndStartAt(0);
        });
    return Duration.ofNanos(logs.host.clock().nanos() - began);
  }

  private LedPartition lead(List<Integer> isr) throws IOException {
    return new LedPartition(
        new Replica(logs.log(0, Durability.REPLICATED)),
        new PartitionRegistration(0, EPOCH, 1, List.of(0, 2), isr, PartitionRegistration.NEVER),
        new LeaderContext(
            0, logs.host.clock(), BrokerView.NONE, (_, _) -> {}, MAX_WAIT, false, throttle),
        1);
  }

  @Test
  void aFollowerLeavesOutWhatIsThrottledAndBehind() {
    ReplicaFetchers fetchers = new ReplicaFetchers(logs.host, _ -> new Leader(), OPTIONS);
    fetchers.throttles().configured().limitTo(RATE);
    List<FollowedPartition> followed = new ArrayList<>();
    logs.run(
        () -> {
          for (int i = 0; i < 2; i++) {
            Replica replica = new Replica(logs.log(i, Durability.REPLICATED));
            replica.throttle(new Replica.Throttled(false, i == 0));
            followed.add(
                new FollowedPartition(
                    replica,
                    new PartitionRegistration(
                        1, EPOCH, 1, List.of(0, 1), List.of(1), PartitionRegistration.NEVER)));
            fetchers.follow(followed.get(i));
          }
        });
    logs.simulation.runUntil(() -> followed.get(1).highWatermark() == BATCHES, AT_ONCE);
    long began = logs.host.clock().nanos();
    logs.simulation.runUntil(() -> followed.get(0).highWatermark() == BATCHES, MOST);
    assertThat(Duration.ofNanos(logs.host.clock().nanos() - began)).isGreaterThan(LEAST);
    assertThat(fetchers.throttles().of(followed.get(0))).as("once it is level").isNull();
    logs.run(fetchers::close);
  }

  @Test
  void manyThrottledPartitionsTakeTurnsWithinOneResponse() {
    FetcherOptions options =
        new FetcherOptions(
            new FetcherOptions.Identity(0, () -> 1, -1),
            MAX_WAIT,
            1,
            RATE,
            BATCH_BYTES,
            Duration.ofSeconds(1),
            true);
    ReplicaFetchers fetchers = new ReplicaFetchers(logs.host, _ -> new Leader(), options);
    fetchers.throttles().configured().limitTo(RATE);
    List<FollowedPartition> followed = new ArrayList<>();
    logs.run(
        () -> {
          for (int i = 0; i < 40; i++) {
            Replica replica = new Replica(logs.log(i, Durability.REPLICATED));
            replica.throttle(new Replica.Throttled(false, true));
            followed.add(
                new FollowedPartition(
                    replica,
                    new PartitionRegistration(
                        1, EPOCH, 1, List.of(0, 1), List.of(1), PartitionRegistration.NEVER)));
          }
          followed.forEach(fetchers::follow);
        });
    logs.simulation.runFor(AT_ONCE);
    assertThat(followed.stream().mapToLong(FollowedPartition::highWatermark).sum() * BATCH_BYTES)
        .as("the unused second, and one response")
        .isBetween(1L, 2L * RATE);
    logs.simulation.runUntil(() -> followed.stream().allMatch(p -> p.highWatermark() > 0), MOST);
    logs.run(fetchers::close);
  }

  /// A leader with the same records in every partition, and no sessions.
  private final class Leader extends EarlierLeader {
    @Override
    FetchResponse fetch(FetchRequest request) throws InterruptedException {
      List<FetchRequest.FetchPartition> asked = request.topics().getFirst().partitions();
      if (asked.stream().allMatch(partition -> partition.fetchOffset() == BATCHES)) {
        logs.host.clock().sleep(MAX_WAIT);
      }
      List<FetchResponse.PartitionData> answers = new ArrayList<>();
      for (FetchRequest.FetchPartition partition : asked) {
        long offset = partition.fetchOffset();
        answers.add(
            FetchResponse.PartitionData.builder()
                .partitionIndex(partition.partition())
                .highWatermark(BATCHES)
                .logStartOffset(0)
                .records(offset < BATCHES ? record(offset) : RecordData.EMPTY)
                .build());
      }
      return FetchResponse.builder()
          .responses(
              List.of(
                  FetchResponse.FetchableTopicResponse.builder()
                      .topicId(SimulatedLogs.TOPIC_ID)
                      .partitions(answers)
                      .build()))
          .build();
    }

    private RecordData record(long offset) {
      ByteBuffer bytes = logs.batch(1, BATCH_BYTES);
      BatchCursor batch = RecordBatches.over(bytes);
      batch.next();
      batch.setBaseOffset(offset);
      batch.setPartitionLeaderEpoch(EPOCH);
      return new RecordData.Buffer(bytes);
    }
  }
}
