package io.millrace.interop.clients;

import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.ClientRecorder;
import io.millrace.interop.ClientRecorder.End;
import io.millrace.interop.KafkaJs;
import io.millrace.interop.LineProcess;
import io.millrace.interop.ProgramGroup;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Groups of [KafkaJs].
final class KafkaJsGroupTest {
  private static Path member;

  @RegisterExtension
  static final BrokerProcessExtension BROKER =
      BrokerProcessExtension.with(
          "group.initial.rebalance.delay.ms", "200", "group.min.session.timeout.ms", "1000");

  @BeforeAll
  static void install() throws Exception {
    member = KafkaJs.install("member.js");
  }

  @Test
  void everyRecordIsDeliveredWhileMembersComeAndGo() throws Exception {
    new ProgramGroup(
            BROKER.process(), new ClientRecorder(), KafkaJsGroupTest::start, "kafkajs-group")
        .run(true, 0);
  }

  private static LineProcess start(String name, String topic, ClientRecorder recorder)
      throws Exception {
    return LineProcess.start(
        List.of("node", member.toString(), BROKER.bootstrap(), topic, topic, "4000"),
        line -> told(name, topic, line.split(" ", -1), recorder),
        _ -> {});
  }

  private static void told(String name, String topic, String[] words, ClientRecorder recorder) {
    long atNs = Long.parseLong(words[0]);
    switch (words[1]) {
      case "record" ->
          recorder.delivered(topic, Integer.parseInt(words[2]), Long.parseLong(words[3]));
      case "revoked" -> recorder.endedAll(name, End.REVOKED, atNs);
      case "assigned" -> {
        // A member that the group has removed rejoins without a revocation.
        recorder.endedAll(name, End.LOST, atNs);
        List<TopicPartition> partitions =
            Arrays.stream(words, 2, words.length)
                .map(number -> new TopicPartition(topic, Integer.parseInt(number)))
                .toList();
        recorder.assigned(name, partitions, atNs);
      }
      default -> recorder.failed("member " + name + " said: " + String.join(" ", words));
    }
  }
}
