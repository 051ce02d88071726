package io.millrace.broker.cluster;

import static io.millrace.broker.fixture.ClusterFixture.DATA;
import static io.millrace.broker.fixture.OneTopicCluster.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.OneTopicCluster;
import io.millrace.broker.fixture.Requests;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.broker.fixture.WireClient;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ProduceResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A reassignment takes the replica from a leader.
final class DepartingLeaderTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itKeepsAcknowledgedRecordsOnlyIfTheyAreNotCommitted(boolean isCommitted) {
    try (var site = new OneTopicCluster(3, List.of(DATA), Map.of())) {
      site.write();
      Node leader = site.leader();
      List<Node> others = site.followers();
      if (!isCommitted) {
        others.getLast().host().disk().faults().hang(DATA);
      }
      site.run(() -> produceWithAcksOne(site, leader));
      site.pass(Duration.ofMillis(300));

      site.admin.reassign(NAME, others.stream().map(Node::id).toList());
      site.await(() -> !site.partition().isOn(leader.id()));
      site.pass(Duration.ofSeconds(2));

      assertThat(site.list(leader, DATA))
          .doesNotContain(NAME.toString())
          .filteredOn(name -> name.endsWith("-truncated"))
          .hasSize(isCommitted ? 0 : 1);
    }
  }

  private static void produceWithAcksOne(OneTopicCluster site, Node leader) throws IOException {
    try (WireClient client = new WireClient(site.host, leader.address())) {
      var batch = Batches.at(site.host.clock().wallMs(), "last");
      var request = Requests.produce(NAME.topic(), Uuid.ZERO, 0, 1, batch);
      var response = client.call(ProduceResponse.class, ApiKey.PRODUCE, 9, request);
      assertThat(response.responses().getFirst().partitionResponses().getFirst().errorCode())
          .isZero();
    }
  }
}
