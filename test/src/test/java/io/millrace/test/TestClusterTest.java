package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.ClusterSettings;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.record.NewRecord;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.security.ClientSecurity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@MillraceTest(brokers = 3)
@Timeout(300)
final class TestClusterTest {
  private static KafkaProducer<String, String> producer(TestBroker broker) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", broker.bootstrap(), "acks", "all"),
        new StringSerializer(),
        new StringSerializer());
  }

  @Test
  void kafkasClientFollowsTheLeader(TestBroker broker) throws Exception {
    broker.client().admin().topics().create(NewTopic.of("orders"));
    List<String> sent = new ArrayList<>();
    try (var producer = producer(broker)) {
      for (int i = 0; i < 5; i++) {
        sent.add("order " + i);
        producer.send(new ProducerRecord<>("orders", 0, "a", sent.getLast())).get();
        int before = broker.leader("orders", 0);
        assertThat(broker.moveLeader("orders", 0)).isNotEqualTo(before);
      }
    }
    assertThat(broker.records("orders", 5)).extracting("value").isEqualTo(sent);
  }

  @Test
  void nothingIsLostWithABroker(TestBroker broker) throws Exception {
    broker.client().admin().topics().create(NewTopic.of("orders"));
    List<String> sent = new ArrayList<>();
    try (var producer = producer(broker)) {
      for (int i = 0; i < 3; i++) {
        sent.add("order " + i);
        producer.send(new ProducerRecord<>("orders", 0, "a", sent.getLast())).get();
        int leader = broker.leader("orders", 0);
        broker.kill(leader);
        sent.add("order without " + leader);
        producer.send(new ProducerRecord<>("orders", 0, "a", sent.getLast())).get();
        broker.restart(leader);
      }
    }
    assertThat(broker.records("orders", 6)).extracting("value").isEqualTo(sent);
  }

  @Test
  void faultsAndTimeConcernClientsOnly(TestBroker broker) throws Exception {
    broker.client().admin().topics().create(NewTopic.of("orders"));
    broker.fail(ApiKey.FETCH, ErrorCode.NOT_LEADER_OR_FOLLOWER, 1);
    broker.advance(Duration.ofHours(1));
    try (var producer = producer(broker)) {
      producer.send(new ProducerRecord<>("orders", 0, "a", "tea")).get();
    }
    assertThat(broker.faultsLeft()).isEqualTo(1);
    assertThat(broker.records("orders", 1)).extracting("value").containsExactly("tea");
    assertThat(broker.faultsLeft()).isZero();
  }

  @Test
  void aPartitionWithoutALeaderHoldsUpNoOther(TestBroker broker) throws Exception {
    NewTopic topic = NewTopic.of("thirds").withPartitions(3).withReplicas(1);
    broker.client().admin().topics().create(topic);
    BlockingQueue<Integer> found = new LinkedBlockingQueue<>();
    try (Client client = Client.connect(broker.bootstrap())) {
      var thirds = client.topic("thirds");
      for (int i = 0; i < 3; i++) {
        thirds.send(NewRecord.of("key", "value").withPartition(i));
      }
      int leader = broker.leader("thirds", 1);
      broker.kill(leader);
      try (Subscription _ =
          thirds.consume("readers").start(record -> found.add(record.partition()))) {
        assertThat(List.of(found.take(), found.take())).containsExactlyInAnyOrder(0, 2);
        broker.restart(leader);
        assertThat(found.take()).isEqualTo(1);
      }
    }
  }

  @Test
  void aLeaderThatHangsLeavesOthersTimeToAnswer(TestBroker broker) throws Exception {
    NewTopic topic = NewTopic.of("thirds").withPartitions(3).withReplicas(1);
    broker.client().admin().topics().create(topic);
    JdkHost host = new JdkHost((_, failure) -> failure.printStackTrace());
    TestClock clock = new TestClock(host.clock());
    ClusterSettings settings =
        new ClusterSettings(
            List.of(Net.Endpoint.parse(broker.bootstrap().split(",", -1)[0])),
            "asker",
            Duration.ofHours(9),
            false,
            ClientSecurity.NONE);
    try (Cluster cluster = new Cluster(host.with(clock), settings)) {
      List<TopicPartition> partitions = new ArrayList<>();
      TopicView view = cluster.metadata().await("thirds", clock.deadlineIn(Duration.ofHours(1)));
      IntStream.range(0, 3).forEach(i -> partitions.add(view.named(i)));
      broker.delay(ApiKey.LIST_OFFSETS, Duration.ofHours(1), 1);
      Offsets offsets = new Offsets(cluster, true).onceUntil(clock.deadlineIn(Duration.ofHours(3)));
      FutureTask<Map<TopicPartition, Long>> found =
          new FutureTask<>(() -> offsets.start(partitions));
      Thread.ofPlatform().daemon().start(found);
      while (broker.faultsLeft() > 0) {
        Thread.onSpinWait();
      }
      clock.advance(Duration.ofHours(1));
      assertThat(found.get()).hasSize(2);
      broker.advance(Duration.ofHours(1));
    }
  }

  @Test
  void brokersThatDoNotExistAreNamed(TestBroker broker) {
    assertThatExceptionOfType(IllegalArgumentException.class)
        .isThrownBy(() -> broker.kill(4))
        .withMessage("there is no broker 4, only 1 to 3");
  }
}
