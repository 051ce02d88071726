package io.millrace.scenarios.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.junit.jupiter.api.Test;

class RecreatedTopicTest {
  private final SequencedSet<Uuid> fetchedTopics = new LinkedHashSet<>();

  /// Refuses the first fetch of the second topic, as a broker does until it has opened the log.
  private final Tap refusal =
      exchange -> {
        if (exchange.request() instanceof FetchRequest request
            && request.topics().stream().anyMatch(each -> fetchedTopics.add(each.topicId()))
            && fetchedTopics.size() == 2) {
          exchange.changeAnswer(FetchResponse.class, this::refused);
        }
      };

  private FetchResponse refused(FetchResponse response) {
    var partition =
        FetchResponse.PartitionData.builder().errorCode(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
    var topic =
        FetchResponse.FetchableTopicResponse.builder()
            .topicId(fetchedTopics.getLast())
            .partitions(List.of(partition.build()));
    return FetchResponse.builder()
        .sessionId(response.sessionId())
        .responses(List.of(topic.build()))
        .build();
  }

  @Test
  void theFirstRecordsOfARecreatedTopicAreHandledOnceAfterARefusedFetch() {
    List<String> handled = new ArrayList<>();
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      scenario.run(
          () -> {
            try (Client client =
                scenario.connect(scenario.settings().createTopics(false), refusal)) {
              createWith(scenario, "old");
              var _ =
                  client
                      .topic("news")
                      .consume("readers")
                      .partitions(List.of(0))
                      .start(record -> handled.add(String.valueOf(record.value())));
              scenario.await("the old record", () -> !handled.isEmpty());
              client.admin().topics().delete("news");
              createWith(scenario, "new");
              scenario.host.clock().sleep(Duration.ofSeconds(30));
            }
          });
    }
    assertThat(fetchedTopics).hasSize(2);
    assertThat(handled).containsExactly("old", "new");
  }

  private static void createWith(ClusterFixture scenario, String value) {
    try (Client writer = scenario.connect()) {
      writer.admin().topics().create(NewTopic.of("news"));
      writer.topic("news").send("key", value);
    }
  }
}
