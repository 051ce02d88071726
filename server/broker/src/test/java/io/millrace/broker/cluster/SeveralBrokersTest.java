package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.Controllers;
import io.millrace.broker.api.cluster.DescribeClusterHandler;
import io.millrace.broker.api.topic.DescribeTopicPartitionsHandler;
import io.millrace.broker.api.topic.MetadataHandler;
import io.millrace.broker.fixture.ClusterImages;
import io.millrace.cluster.topics.AutomaticTopics;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Caller;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.PartitionChangeRecord;
import io.millrace.metadata.record.RegisterBrokerRecord;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.DescribeClusterRequest;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.DescribeTopicPartitionsRequest;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.MetadataResponse.MetadataResponsePartition;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What clients see of a partly unhealthy cluster: broker 1 is fenced, 2 and 3 are alive, 4 is
/// alive but has only another listener.
final class SeveralBrokersTest {
  private static final ClusterImage IMAGE = image();

  private static ClusterImage image() {
    ClusterImage image = ClusterImage.EMPTY;
    image = withBroker(image, 1, true, "PLAINTEXT");
    image = withBroker(image, 2, false, "PLAINTEXT");
    image = withBroker(image, 3, false, "PLAINTEXT");
    image = withBroker(image, 4, false, "OTHER");
    image = ClusterImages.withTopic(image, "t", 2, 1, 4, -1);
    Uuid id = image.topic("t").orElseThrow().id();
    return image.apply(
        image.offset() + 1,
        1,
        PartitionChangeRecord.builder()
            .topicId(id)
            .partitionId(0)
            .isr(List.of(2))
            .eligibleLeaderReplicas(List.of(3))
            .lastKnownElr(List.of(1))
            .build());
  }

  private static ClusterImage withBroker(
      ClusterImage image, int id, boolean fenced, String listener) {
    return image.apply(
        image.offset() + 1,
        1,
        RegisterBrokerRecord.builder()
            .brokerId(id)
            .incarnationId(new Uuid(id, id))
            .brokerEpoch(image.offset() + 1)
            .endPoints(
                List.of(
                    RegisterBrokerRecord.BrokerEndpoint.builder()
                        .name(listener)
                        .host("host" + id)
                        .port(9092)
                        .build()))
            .fenced(fenced)
            .build());
  }

  private static <Q extends ApiMessage, T extends ApiMessage> T call(
      Class<T> type, ApiHandler<Q> handler, Q request) throws Exception {
    RequestContext context =
        new RequestContext(
            handler.api().highestStableVersion(), "", Caller.unconnected("PLAINTEXT"));
    if (handler.handle(request, context) instanceof Reply.Now(ApiMessage response, _)) {
      return type.cast(response);
    }
    throw new AssertionError("no response");
  }

  private static Controllers controllers(int active) {
    return new Controllers(() -> active);
  }

  private static MetadataResponse metadata(int activeController) throws Exception {
    AutomaticTopics none = AutomaticTopics::unknown;
    return call(
        MetadataResponse.class,
        new MetadataHandler(
            "c", ClusterImages.committed(() -> IMAGE), controllers(activeController), none),
        MetadataRequest.builder().topics(null).build());
  }

  @Test
  void leadersThatCannotBeReachedAreNotNamed() throws Exception {
    List<ErrorCode> errors = new ArrayList<>();
    List<Integer> leaders = new ArrayList<>();
    MetadataResponse answer = metadata(2);
    for (MetadataResponsePartition partition : answer.topics().getFirst().partitions()) {
      errors.add(ErrorCode.forCode(partition.errorCode()));
      leaders.add(partition.leaderId());
      assertThat(partition.offlineReplicas()).containsExactly(1);
    }
    assertThat(errors)
        .containsExactly(
            ErrorCode.NONE,
            ErrorCode.LEADER_NOT_AVAILABLE,
            ErrorCode.LISTENER_NOT_FOUND,
            ErrorCode.LEADER_NOT_AVAILABLE);
    assertThat(leaders).containsExactly(2, -1, -1, -1);
    assertThat(answer.brokers()).extracting(node -> node.nodeId()).containsExactly(2, 3);
  }

  @Test
  void theControllerIsABrokerThatIsAlive() throws Exception {
    assertThat(metadata(3).controllerId()).as("a broker too").isEqualTo(3);
    assertThat(metadata(1).controllerId()).as("fenced").isEqualTo(2);
    assertThat(metadata(4).controllerId()).as("at another listener").isEqualTo(2);
    assertThat(metadata(100).controllerId()).as("no broker").isEqualTo(2);
    assertThat(metadata(-1).controllerId()).as("not known").isEqualTo(2);
  }

  @Test
  void fencedBrokersAreHiddenUnlessAskedFor() throws Exception {
    DescribeClusterHandler handler =
        new DescribeClusterHandler("c", ClusterImages.committed(() -> IMAGE), controllers(100));
    DescribeClusterResponse alive =
        call(DescribeClusterResponse.class, handler, DescribeClusterRequest.builder().build());
    assertThat(alive.controllerId()).isEqualTo(2);
    assertThat(alive.brokers()).extracting(node -> node.brokerId()).containsExactly(2, 3);
    DescribeClusterResponse all =
        call(
            DescribeClusterResponse.class,
            handler,
            DescribeClusterRequest.builder().includeFencedBrokers(true).build());
    assertThat(all.brokers()).extracting(node -> node.brokerId()).containsExactly(1, 2, 3);
    assertThat(all.brokers())
        .extracting(node -> node.isFenced())
        .containsExactly(true, false, false);
  }

  @Test
  void eligibleLeadersAreTold() throws Exception {
    DescribeTopicPartitionsResponse answer =
        call(
            DescribeTopicPartitionsResponse.class,
            new DescribeTopicPartitionsHandler(ClusterImages.committed(() -> IMAGE), 100),
            DescribeTopicPartitionsRequest.builder()
                .topics(List.of())
                .responsePartitionLimit(100)
                .build());
    List<DescribeTopicPartitionsResponsePartition> partitions =
        answer.topics().getFirst().partitions();
    DescribeTopicPartitionsResponsePartition first = partitions.getFirst();
    assertThat(first.isrNodes()).containsExactly(2);
    assertThat(first.eligibleLeaderReplicas()).containsExactly(3);
    assertThat(first.lastKnownElr()).containsExactly(1);
    assertThat(first.offlineReplicas()).containsExactly(1);
    assertThat(partitions).extracting(each -> each.leaderId()).containsExactly(2, -1, -1, -1);
  }
}
