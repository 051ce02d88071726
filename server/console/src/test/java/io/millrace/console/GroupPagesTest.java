package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.record.NewRecord;
import io.millrace.ops.lag.GroupLags;
import io.millrace.ops.lag.LagSample;
import io.millrace.protocol.TopicPartition;
import io.millrace.test.TestBroker;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GroupPagesTest {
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
}
