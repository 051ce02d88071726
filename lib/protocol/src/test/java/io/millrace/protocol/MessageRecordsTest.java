package io.millrace.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.message.FetchSnapshotResponse;
import io.millrace.protocol.message.ProduceRequest;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Messages close the records that they carry, at any nesting depth.
final class MessageRecordsTest {
  private final AtomicInteger closed = new AtomicInteger();

  private RecordData records() {
    return new RecordData() {
      @Override
      public void sendTo(Sink sink) {
        throw new UnsupportedOperationException("these records have no bytes");
      }

      @Override
      public int sizeInBytes() {
        return 0;
      }

      @Override
      public void close() {
        closed.incrementAndGet();
      }
    };
  }

  private ProduceRequest.TopicProduceData topic(int partitions) {
    return ProduceRequest.TopicProduceData.builder()
        .partitionData(
            IntStream.range(0, partitions)
                .mapToObj(
                    _ -> ProduceRequest.PartitionProduceData.builder().records(records()).build())
                .toList())
        .build();
  }

  @Test
  void allPartitionsOfAllTopics() {
    ProduceRequest.builder().topicData(List.of(topic(2), topic(0), topic(3))).build().close();
    assertThat(closed).hasValue(5);
  }

  @Test
  void recordsThatAreNotThere() {
    ProduceRequest.PartitionProduceData none =
        ProduceRequest.PartitionProduceData.builder().records(null).build();
    ProduceRequest.builder()
        .topicData(
            List.of(ProduceRequest.TopicProduceData.builder().partitionData(List.of(none)).build()))
        .build()
        .close();
    assertThat(closed).hasValue(0);
  }

  @Test
  void recordsThatMustBeThere() {
    FetchSnapshotResponse.builder()
        .topics(
            List.of(
                FetchSnapshotResponse.TopicSnapshot.builder()
                    .partitions(
                        List.of(
                            FetchSnapshotResponse.PartitionSnapshot.builder()
                                .unalignedRecords(records())
                                .build()))
                    .build()))
        .build()
        .close();
    assertThat(closed).hasValue(1);
  }
}
