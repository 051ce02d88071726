package io.millrace.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.cluster.TopicView;
import io.millrace.test.TestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What the commands for topics say when they cannot do or know something.
@Timeout(300)
final class TopicCommandsTest {
  private static Typed typed(TestBroker broker, String line) {
    return new Typed((line + " -b " + broker.bootstrap()).split(" ", -1));
  }

  @Test
  void aFinalDeletionSaysSo() {
    try (TestBroker broker = TestBroker.start()) {
      typed(broker, "topic create a").good();
      assertThat(typed(broker, "topic delete a").fails())
          .contains("for good: deleted.topic.retention.ms is 0");
      assertThat(typed(broker, "topic delete a --yes").notices()).contains("a cannot be undeleted");
    }
    try (TestBroker broker = TestBroker.start(Map.of("deleted.topic.retention.ms", "3600000"))) {
      typed(broker, "topic create a").good();
      assertThat(typed(broker, "topic delete a").fails()).doesNotContain("for good");
      assertThat(typed(broker, "topic delete a --yes").notices()).isEmpty();
    }
  }

  @Test
  void aPatternSkipsTheTopicOfTheRegistry() {
    try (TestBroker broker = TestBroker.start()) {
      typed(broker, "schema add t-key - --type avro").input("\"string\"").good();
      for (String flags : List.of(" --yes", " --yes --purge")) {
        typed(broker, "topic create t").good();
        assertThat(typed(broker, "topic delete *" + flags).notices())
            .contains("skipped", "_schemas");
        assertThat(typed(broker, "topic delete _schemas" + flags).fails())
            .contains("schema.registry.enable=false");
        assertThat(broker.client().admin().topics().list())
            .extracting(TopicView::name)
            .containsExactly("_schemas");
      }
    }
  }

  @Test
  void findKnowsTheSchemaOfAKeyWithoutDecodingItsOutput() {
    try (TestBroker broker = TestBroker.start()) {
      typed(broker, "schema add t-key - --type avro").input("\"string\"").good();
      typed(broker, "produce t -i jsonl")
          .input("{\"key\":\"ann\",\"keySchema\":1,\"value\":\"Lisbon\"}")
          .good();
      assertThat(typed(broker, "find t --key ann").good()).isEqualTo("Lisbon\n");
    }
  }

  @Test
  void aSizeThatMayNotBeKnownIsNotZero() {
    Map<String, String> acls =
        Map.of(
            "authorizer.class.name",
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found",
            "true");
    try (TestBroker broker = TestBroker.start(acls)) {
      typed(broker, "produce t").input("v").good();
      typed(broker, "acl add other describe cluster").good();
      for (String line : List.of("topic list --sizes -o json", "topic describe t -o json")) {
        Typed command = typed(broker, line);
        assertThat(command.good()).contains("\"bytes\":-1");
        assertThat(command.err()).contains("DESCRIBE on the cluster");
      }
    }
  }
}
