package io.millrace.scenarios.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.client.Topic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.replication.FollowedPartition;
import io.millrace.replication.LedPartition;
import io.millrace.simulator.SimulatedDisk;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What the replication of a record costs, and what a follower does meanwhile.
final class ReplicationStreamTest {
  private static final TopicPartition NAME = new TopicPartition("a", 0);
  private static final int MAX_FETCH_BYTES = 8 << 10;

  private final FetchTap tap = new FetchTap(_ -> false);

  @AutoClose
  private final ClusterFixture fixture =
      new ClusterFixture(
          1,
          3,
          3,
          List.of(ClusterFixture.DATA),
          Map.of(
              "replica.fetch.max.bytes",
              Integer.toString(MAX_FETCH_BYTES),
              "disk.stall.timeout.ms",
              "60000"),
          tap);

  private SimulatedCluster.Node leader;
  private SimulatedCluster.Node follower;

  @BeforeEach
  void createTopic() {
    fixture.cluster.start(ClusterFixture.LIMIT);
    fixture.create(NAME.topic(), 1, 3, Map.of());
    fixture.await(fixture.cluster::isWhole);
    fixture.pass(Duration.ofSeconds(1));
    leader = fixture.leader(NAME.topic());
    follower = fixture.cluster.node(leader.id() % 3 + 1);
  }

  private LedPartition led() {
    return leader.server().orElseThrow().partitions().find(NAME).orElseThrow();
  }

  private FollowedPartition followed() {
    return follower.server().orElseThrow().partitions().findFollowed(NAME).orElseThrow();
  }

  @Test
  void aRecordCostsEachFollowerTwoMessagesThatNameNoIdlePartition() {
    fixture.create("idle", 30, 3, Map.of());
    fixture.await(fixture.cluster::isSettled);
    fixture.run(
        client -> {
          Topic<String, String> topic = client.topic(NAME.topic());
          topic.send(null, "first");
          fixture.sleep(Duration.ofSeconds(1));
          tap.reset();
          for (int i = 0; i < 100; i++) {
            topic.send(null, "record");
          }
          assertThat(tap.requests).isBetween(200, 205);
          // The four idle streams show that they are alive.
          assertThat(tap.responses).isBetween(200, 220);
          assertThat(tap.partitions).isBetween(400, 405);
        });
  }

  @Test
  void theHighWatermarkArrivesWithoutFurtherRecords() {
    fixture.run(
        client -> {
          client.topic(NAME.topic()).send(null, "record");
          fixture.sleep(Duration.ofMillis(70));
          assertThat(followed().highWatermark()).isOne();
        });
  }

  private void append(int count, int bytes) {
    fixture.simulation.run(
        leader.host(),
        "append",
        () -> {
          for (int i = 0; i < count; i++) {
            RecordBatchBuilder batch = new RecordBatchBuilder();
            batch.append(leader.host().clock().wallMs(), null, new byte[bytes]);
            var _ = led().append(batch.build());
            leader.host().clock().sleep(Duration.ofMillis(10));
          }
        });
  }

  @Test
  void recordsDoNotWaitForTheRoundTripOfEarlierOnes() {
    append(1, 1);
    fixture.await(() -> led().highWatermark() == 1);
    fixture.simulation.network().delay(leader.name(), follower.name(), Duration.ofMillis(100));

    append(3, 1);
    fixture.pass(Duration.ofMillis(120));

    assertThat(led().highWatermark()).isEqualTo(4);
  }

  @Test
  void aFollowerIsSentAWindowWhileItsDiskWorksAndNothingIsCommitted() {
    append(1, 1);
    fixture.await(() -> led().highWatermark() == 1);
    follower.host().disk().faults().hang(ClusterFixture.DATA);
    tap.reset();

    append(100, MAX_FETCH_BYTES / 32);
    assertThat(tap.recordBytes.get(follower.id())).isGreaterThan(3L * MAX_FETCH_BYTES);
    append(100, MAX_FETCH_BYTES / 32);
    assertThat(tap.recordBytes.get(follower.id())).isLessThan(5L * MAX_FETCH_BYTES);
    assertThat(led().highWatermark()).isOne();

    follower.host().disk().faults().thaw();
    fixture.await(() -> led().highWatermark() == 201);
    assertThat(followed().log().flushedOffset()).isEqualTo(201);
  }

  @Test
  void aFollowerWithAFullDiskAsksForOneBatchAtATime() {
    append(1, 1);
    fixture.await(() -> led().highWatermark() == 1);
    SimulatedDisk disk = follower.host().disk();
    disk.setCapacity(disk.usedBytes());
    fixture.pass(Duration.ofSeconds(2));
    append(200, MAX_FETCH_BYTES / 32);
    tap.reset();

    fixture.pass(Duration.ofSeconds(10));

    assertThat(tap.recordBytes.get(follower.id())).isLessThan(MAX_FETCH_BYTES);
    disk.setCapacity(1L << 40);
    fixture.await(() -> followed().log().logEndOffset() == 201);
  }

  @Test
  void thePartitionsOnAFullDiskTakeTurnsUntilItHasRoom() {
    fixture.create("many", 300, 3, Map.of());
    fixture.await(fixture.cluster::isWhole);
    SimulatedDisk disk = follower.host().disk();
    disk.setCapacity(disk.usedBytes());
    fixture.pass(Duration.ofSeconds(3));
    List<LedPartition> many =
        leader.server().orElseThrow().partitions().led().stream()
            .filter(each -> each.name().topic().equals("many"))
            .toList();
    for (LedPartition each : many) {
      ByteBuffer batch = new RecordBatchBuilder().append(0, null, new byte[1_000]).build();
      fixture.simulation.run(leader.host(), "append", () -> each.append(batch));
    }
    append(1, 1);
    fixture.pass(Duration.ofSeconds(1));
    tap.reset();

    fixture.pass(Duration.ofSeconds(3));
    assertThat(tap.recordBytes.get(follower.id())).isLessThan(40_000);

    disk.setCapacity(1L << 40);
    fixture.pass(Duration.ofSeconds(3));
    assertThat(followed().log().logEndOffset()).isOne();
  }

  @Test
  void aTopicThatNeedsNoFsyncDoesNotWaitForThatOfAnother() {
    TopicPartition quick = new TopicPartition("quick", 0);
    fixture.create(quick.topic(), 1, 3, Map.of("durability", "replicated"));
    fixture.await(fixture.cluster::isWhole);
    fixture.run(client -> client.admin().topics().lead(quick, leader.id()));
    fixture.await(() -> fixture.leader(quick.topic()) == leader);
    fixture.run(client -> client.topic(quick.topic()).send(null, "first"));
    fixture.pass(Duration.ofSeconds(3));
    follower.host().disk().faults().hang(ClusterFixture.DATA);

    append(1, 1);
    fixture.run(client -> client.topic(quick.topic()).send(null, "second"));

    assertThat(led().highWatermark()).isZero();
    assertThat(fixture.cluster.isWhole()).isTrue();
  }

  @Test
  void aResponseMayTakeLongerThanTheTimeoutWhileItArrives() {
    fixture.simulation.network().limit(leader.name(), follower.name(), 30_000);
    append(1, 900_000);
    fixture.await(() -> followed().log().logEndOffset() == 1);
  }
}
