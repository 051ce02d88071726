package io.millrace.broker.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterImages;
import io.millrace.broker.fixture.InMemoryPeers;
import io.millrace.host.jdk.JdkHost;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.AddPartitionsToTxnRequest;
import io.millrace.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import io.millrace.protocol.message.AddPartitionsToTxnResponse;
import io.millrace.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnPartitionResult;
import io.millrace.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnResult;
import io.millrace.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult;
import io.millrace.protocol.message.ErrorCode;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
final class ClusterCoordinatorVerificationTest {
  private static final String TOPIC = "__transaction_state";
  private static final List<TopicPartition> TWO =
      List.of(new TopicPartition("b", 1), new TopicPartition("a", 0));

  private final InMemoryPeers peers = new InMemoryPeers();
  private volatile ClusterImage image =
      ClusterImages.withTopic(ClusterImage.EMPTY, TOPIC, 1, 2, -1);

  /// The key is the number of the partition.
  private final ClusterCoordinatorVerification verification =
      new ClusterCoordinatorVerification(
          1,
          ClusterImages.committed(() -> image),
          new ClusterCoordinatorVerification.Where(TOPIC, Integer::parseInt),
          new CoordinatorVerification() {
            @Override
            public List<ErrorCode> add(
                String id, long producerId, short epoch, List<TopicPartition> partitions) {
              return Collections.nCopies(partitions.size(), ErrorCode.NONE);
            }

            @Override
            public List<ErrorCode> verify(
                String id, long producerId, short epoch, List<TopicPartition> partitions) {
              return Collections.nCopies(partitions.size(), ErrorCode.TRANSACTION_ABORTABLE);
            }
          },
          peers,
          new JdkHost((_, _) -> {}).clock());

  private static ApiMessage answer(ApiMessage request, ErrorCode error) {
    AddPartitionsToTxnTransaction asked =
        ((AddPartitionsToTxnRequest) request).transactions().getFirst();
    return AddPartitionsToTxnResponse.builder()
        .resultsByTransaction(
            List.of(
                AddPartitionsToTxnResult.builder()
                    .transactionalId(asked.transactionalId())
                    .topicResults(
                        asked.topics().stream()
                            .map(
                                topic ->
                                    AddPartitionsToTxnTopicResult.builder()
                                        .name(topic.name())
                                        .resultsByPartition(
                                            topic.partitions().stream()
                                                .map(
                                                    index ->
                                                        AddPartitionsToTxnPartitionResult.builder()
                                                            .partitionIndex(index)
                                                            .partitionErrorCode(
                                                                topic.name().equals("a")
                                                                    ? error.code()
                                                                    : ErrorCode.NONE.code())
                                                            .build())
                                                .toList())
                                        .build())
                            .toList())
                    .build()))
        .build();
  }

  @Test
  void theCoordinatorOfThisBrokerIsAskedDirectly() throws Exception {
    assertThat(verification.add("0", 5, (short) 6, TWO)).containsOnly(ErrorCode.NONE).hasSize(2);
    assertThat(verification.verify("0", 5, (short) 6, TWO))
        .containsOnly(ErrorCode.TRANSACTION_ABORTABLE);
    assertThat(peers.requests()).isEmpty();
  }

  @Test
  void anotherBrokersCoordinatorIsAskedAsBrokersDo() throws Exception {
    peers.put(2, request -> answer(request, ErrorCode.PRODUCER_FENCED));
    assertThat(verification.verify("1", 5, (short) 6, TWO))
        .containsExactly(ErrorCode.NONE, ErrorCode.INVALID_PRODUCER_EPOCH);
    AddPartitionsToTxnTransaction asked =
        ((AddPartitionsToTxnRequest) peers.requests().getFirst()).transactions().getFirst();
    assertThat(asked.verifyOnly()).isTrue();
    assertThat(asked.transactionalId()).isEqualTo("1");
    assertThat(asked.producerId()).isEqualTo(5);
    assertThat(asked.producerEpoch()).isEqualTo((short) 6);
    assertThat(verification.add("1", 5, (short) 6, TWO)).hasSize(2);
    assertThat(
            ((AddPartitionsToTxnRequest) peers.requests().getLast())
                .transactions()
                .getFirst()
                .verifyOnly())
        .isFalse();
  }

  @Test
  void aCoordinatorThatMovesIsFound() throws Exception {
    peers.put(
        2,
        request -> {
          image = ClusterImages.withTopic(ClusterImage.EMPTY, TOPIC, 1, 3);
          return answer(request, ErrorCode.NOT_COORDINATOR);
        });
    peers.put(3, request -> answer(request, ErrorCode.NONE));
    assertThat(verification.add("1", 5, (short) 6, TWO)).containsOnly(ErrorCode.NONE);
  }

  @Test
  void withoutACoordinatorTheProducerTriesAgain() throws Exception {
    assertThat(verification.add("1", 5, (short) 6, TWO))
        .containsOnly(ErrorCode.COORDINATOR_NOT_AVAILABLE)
        .hasSize(2);
    assertThat(verification.add("2", 5, (short) 6, TWO))
        .containsOnly(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    peers.put(2, request -> answer(request, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    assertThat(verification.add("1", 5, (short) 6, TWO))
        .containsExactly(ErrorCode.NONE, ErrorCode.COORDINATOR_NOT_AVAILABLE);
  }
}
