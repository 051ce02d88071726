package io.millrace.cluster.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.host.Host;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.record.RegisterBrokerRecord;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The replication factor of the group and transaction topics when a client arrives before all
/// brokers are up.
final class StateTopicsTest {
  private static final ClusterImage ONE_BROKER =
      ClusterImage.EMPTY.apply(0, 1, RegisterBrokerRecord.builder().brokerId(1).build());

  private final List<Short> asked = new ArrayList<>();
  private final List<String> segmentBytes = new ArrayList<>();

  private StateTopics topics(Host host, Config config, int controllers) {
    ClusterMetadata metadata = new ClusterMetadata(() -> ONE_BROKER, host.clock());
    TopicRequests requests =
        new TopicRequests(
            (_, _, request, _) -> {
              var topic = ((CreateTopicsRequest) request).topics().getFirst();
              asked.add(topic.replicationFactor());
              topic.configs().stream()
                  .filter(each -> each.name().equals("segment.bytes"))
                  .forEach(each -> segmentBytes.add(each.value()));
              return CreateTopicsResponse.builder()
                  .topics(
                      List.of(
                          CreateTopicsResponse.CreatableTopicResult.builder()
                              .errorCode(ErrorCode.POLICY_VIOLATION.code())
                              .build()))
                  .build();
            },
            metadata,
            host.clock());
    return new StateTopics(requests, metadata, config, () -> controllers, host.clock());
  }

  private void ensure(Map<String, String> settings, int controllers, Duration wait) {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("a");
      simulation.run(
          host,
          "client",
          () -> {
            StateTopics topics = topics(host, BrokerConfigs.read(settings), controllers);
            assertThat(topics.ensure(StateTopics.OFFSETS)).isFalse();
            host.clock().sleep(wait);
            assertThat(topics.ensure(StateTopics.OFFSETS)).isFalse();
          });
    }
  }

  @Test
  void brokersThatMayBeStartingAreWaitedForAWhile() {
    ensure(Map.of(), 3, Duration.ofSeconds(29));
    assertThat(asked).isEmpty();
    ensure(Map.of(), 3, Duration.ofSeconds(31));
    assertThat(asked).containsExactly((short) 1);
  }

  @Test
  void nobodyIsWaitedForWhoIsNotToCome() {
    ensure(Map.of(), 1, Duration.ZERO);
    ensure(Map.of("offsets.topic.replication.factor", "1"), 3, Duration.ZERO);
    assertThat(asked).containsExactly((short) 1, (short) 1, (short) 1, (short) 1);
  }

  @Test
  void segmentsAreNoSmallerThanATopicTakes() {
    ensure(Map.of("offsets.topic.segment.bytes", "1"), 1, Duration.ZERO);
    ensure(Map.of("offsets.topic.segment.bytes", "2000000"), 1, Duration.ZERO);
    assertThat(segmentBytes).containsExactly("1048576", "1048576", "2000000", "2000000");
  }
}
