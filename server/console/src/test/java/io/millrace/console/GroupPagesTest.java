package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.record.NewRecord;
import io.millrace.host.Net;
import io.millrace.ops.cluster.ClusterActivity;
import io.millrace.ops.cluster.Inventory;
import io.millrace.ops.lag.GroupCensus;
import io.millrace.ops.lag.GroupLags;
import io.millrace.ops.lag.LagSample;
import io.millrace.ops.offset.GroupPosition;
import io.millrace.ops.offset.TopicFigures;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.test.TestBroker;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class GroupPagesTest {
  /// The oracle asks for each group on its own. There are more groups than one request names.
  @Test
  @Tag("slow")
  void theListAgreesWithThePagesOfItsGroups() throws Exception {
    try (TestBroker cluster = TestBroker.start()) {
      Client client = cluster.client();
      client.admin().topics().create(NewTopic.of("a").withPartitions(2));
      client.admin().topics().create(NewTopic.of("b"));
      List<TopicPartition> partitions =
          List.of(
              new TopicPartition("a", 0), new TopicPartition("a", 1), new TopicPartition("b", 0));
      for (int i = 0; i < 60; i++) {
        TopicPartition to = partitions.get(i % 3);
        var _ = client.topic(to.topic()).post(NewRecord.of("k", "v").withPartition(to.partition()));
      }
      client.flush();
      SplittableRandom random = new SplittableRandom(1);
      for (int i = 0; i < 520; i++) {
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        for (int k = 0; k < 2; k++) {
          offsets.put(partitions.get(random.nextInt(3)), random.nextLong(21));
        }
        new GroupPosition(client.admin(), "group-" + i, i % 100 == 0).seek(offsets);
      }
      GroupLags oracle = new GroupLags(client);
      List<GroupCensus.Row> rows = GroupCensus.of(Inventory.of(client)).rows();
      assertThat(rows).extracting(GroupCensus.Row::group).isEqualTo(client.admin().groups().list());
      for (GroupCensus.Row row : rows) {
        assertThat(row.total().records())
            .as("%s", row)
            .isNotNegative()
            .isEqualTo(oracle.total(row.group()).records());
        assertThat(row.members()).as("%s", row).isZero();
      }
      assertThat(GroupCensus.ofTopic(Inventory.of(client), "b").rows())
          .extracting(row -> row.group().id() + " " + row.total().records())
          .isEqualTo(
              rows.stream()
                  .filter(row -> row.topics().containsKey("b"))
                  .map(
                      row ->
                          row.group().id()
                              + " "
                              + Objects.requireNonNull(row.topics().get("b")).records())
                  .toList());
    }
  }

  /// Without a controller a dead broker stays in the metadata.
  @Test
  @Tag("slow")
  void listsAnswerWhileABrokerDoesNot() throws Exception {
    try (TestBroker cluster = TestBroker.start()) {
      Client client = cluster.client();
      client.topic("news").send("a", "b");
      client.admin().groups().seek("readers", Map.of(new TopicPartition("news", 0), 0L));
      Inventory known = Inventory.of(client);
      SortedMap<Integer, Net.Endpoint> brokers = new TreeMap<>(known.brokers());
      try (TestBroker other = TestBroker.start()) {
        brokers.put(9, Inventory.of(other.client()).brokers().firstEntry().getValue());
      }
      Inventory withDead = new Inventory(client, brokers, known.topics());

      cluster.fail(ApiKey.LIST_GROUPS, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, 1);
      GroupCensus groups = GroupCensus.of(withDead);

      assertThat(groups.rows()).singleElement().matches(row -> row.total().records() == 1);
      assertThat(groups.gaps())
          .singleElement()
          .asString()
          .startsWith("cannot describe the groups of broker 9");
      assertThat(TopicFigures.of(withDead).records(client.describe("news"))).isOne();
      assertThat(ClusterActivity.of(withDead).silent()).hasSize(1);
    }
  }

  @Test
  void aPartitionWithoutALeaderMakesTheLagUnknown() throws Exception {
    try (TestBroker cluster = TestBroker.start(2, Map.of("default.replication.factor", "1"))) {
      Client client = cluster.client();
      client.admin().topics().create(NewTopic.of("news").withPartitions(2));
      int lostIndex = cluster.leader("news", 0) == 2 ? 0 : 1;
      TopicPartition lost = new TopicPartition("news", lostIndex);
      TopicPartition led = new TopicPartition("news", 1 - lostIndex);
      client.topic("news").send(NewRecord.of("a", "b").withPartition(led.partition()));
      client.admin().groups().seek("half", Map.of(lost, 0L, led, 0L));
      client.admin().groups().seek("whole", Map.of(led, 0L));
      cluster.kill(2);
      while (LagSample.led(client).contains(lost)) {
        Thread.onSpinWait();
      }
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      GroupPages.list(client, new Lines(out));
      assertThat(out.toString(StandardCharsets.UTF_8))
          .containsPattern("\"half\".*\"behind\":-1}")
          .containsPattern("\"whole\".*\"behind\":1}");
      assertThat(new GroupLags(client).total("half").records()).isEqualTo(GroupLags.UNKNOWN);
    }
  }

  @Test
  void groupsWithoutACoordinatorAreAGap() throws Exception {
    try (TestBroker cluster =
        TestBroker.start(
            2,
            Map.of("offsets.topic.replication.factor", "1", "offsets.topic.num.partitions", "2"))) {
      Client client = cluster.client();
      client.topic("news").send("a", "b");
      client.admin().groups().seek("readers", Map.of(new TopicPartition("news", 0), 0L));
      cluster.kill(2);
      while (Inventory.of(client).brokers().containsKey(2)) {
        Thread.onSpinWait();
      }

      assertThat(GroupCensus.ofNames(Inventory.of(client)).gaps())
          .anyMatch(gap -> gap.endsWith("of __consumer_offsets have no leader"));
    }
  }
}
