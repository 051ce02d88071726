package io.millrace.broker.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterImages;
import io.millrace.broker.fixture.InMemoryPeers;
import io.millrace.coordinator.Machine;
import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.WriteTxnMarkersRequest;
import io.millrace.protocol.message.WriteTxnMarkersRequest.WritableTxnMarker;
import io.millrace.protocol.message.WriteTxnMarkersResponse;
import io.millrace.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult;
import io.millrace.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerResult;
import io.millrace.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerTopicResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
final class ClusterTransactionMarkersTest {
  private static final Machine.EndMarker COMMIT = new Machine.EndMarker(4000, (short) 3, 7, true);

  private final Host host =
      new JdkHost(
          (task, failure) -> {
            throw new AssertionError(task.toString(), failure);
          });
  private final InMemoryPeers peers = new InMemoryPeers();
  private final List<TopicPartition> writtenHere = new ArrayList<>();
  private final ClusterImage image =
      ClusterImages.withTopic(
          ClusterImages.withTopic(ClusterImage.EMPTY, "a", 1, 2, 3, -1), "b", 2, 1);
  private final ClusterTransactionMarkers markers =
      new ClusterTransactionMarkers(
          1,
          ClusterImages.committed(() -> image),
          (partitions, _, _) -> {
            writtenHere.addAll(partitions);
            return Collections.nCopies(partitions.size(), ErrorCode.NONE);
          },
          peers,
          host);

  private static TopicPartition partition(String topic, int index) {
    return new TopicPartition(topic, index);
  }

  private static ApiMessage answer(ApiMessage request, ErrorCode error) {
    WritableTxnMarker marker = ((WriteTxnMarkersRequest) request).markers().getFirst();
    return WriteTxnMarkersResponse.builder()
        .markers(
            List.of(
                WritableTxnMarkerResult.builder()
                    .producerId(marker.producerId())
                    .topics(
                        marker.topics().stream()
                            .map(
                                topic ->
                                    WritableTxnMarkerTopicResult.builder()
                                        .name(topic.name())
                                        .partitions(
                                            topic.partitionIndexes().stream()
                                                .map(
                                                    index ->
                                                        WritableTxnMarkerPartitionResult.builder()
                                                            .partitionIndex(index)
                                                            .errorCode(error.code())
                                                            .build())
                                                .toList())
                                        .build())
                            .toList())
                    .build()))
        .build();
  }

  @Test
  void eachLeaderGetsItsMarkersInOneRequest() throws Exception {
    peers.put(2, request -> answer(request, ErrorCode.NONE));
    peers.put(3, request -> answer(request, ErrorCode.NONE));
    List<ErrorCode> errors =
        markers.write(
            List.of(
                partition("a", 0),
                partition("a", 1),
                partition("a", 2),
                partition("b", 0),
                partition("b", 1)),
            COMMIT,
            (short) 2);
    assertThat(errors).containsOnly(ErrorCode.NONE).hasSize(5);
    assertThat(writtenHere).containsExactly(partition("a", 0), partition("b", 1));
    assertThat(peers.requests()).hasSize(2);
    assertThat(peers.requests())
        .allSatisfy(
            request -> {
              WritableTxnMarker marker = ((WriteTxnMarkersRequest) request).markers().getFirst();
              assertThat(marker.producerId()).isEqualTo(4000);
              assertThat(marker.producerEpoch()).isEqualTo((short) 3);
              assertThat(marker.coordinatorEpoch()).isEqualTo(7);
              assertThat(marker.transactionResult()).isTrue();
              assertThat(marker.transactionVersion()).isEqualTo((byte) 2);
            });
    assertThat(peers.requests())
        .anySatisfy(
            request ->
                assertThat(((WriteTxnMarkersRequest) request).markers().getFirst().topics())
                    .extracting(topic -> topic.name())
                    .containsExactly("a", "b"));
  }

  @Test
  void whatCannotBeReachedIsWorthAnotherAttempt() throws Exception {
    peers.put(2, request -> answer(request, ErrorCode.INVALID_PRODUCER_EPOCH));
    List<ErrorCode> errors =
        markers.write(
            List.of(partition("a", 3), partition("a", 2), partition("a", 1), partition("a", 0)),
            COMMIT,
            (short) 1);
    assertThat(errors)
        .containsExactly(
            ErrorCode.LEADER_NOT_AVAILABLE,
            ErrorCode.NETWORK_EXCEPTION,
            ErrorCode.INVALID_PRODUCER_EPOCH,
            ErrorCode.NONE);
  }

  @Test
  void onlyThisBrokerSaysThatAPartitionIsGoneForGood() throws Exception {
    peers.put(2, request -> answer(request, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    assertThat(
            markers.write(
                List.of(partition("a", 1), partition("a", 9), partition("gone", 0)),
                COMMIT,
                (short) 1))
        .containsExactly(
            ErrorCode.NOT_LEADER_OR_FOLLOWER,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }
}
