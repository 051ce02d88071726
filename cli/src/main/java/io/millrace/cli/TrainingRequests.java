package io.millrace.cli;

import io.millrace.protocol.RecordData;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.record.RecordBatchBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The requests of an idempotent producer and of a consumer with a fetch session, for [Training].
/// They vary, because the compiler leaves out the branches that a profile has never seen.
final class TrainingRequests {
  static final String TOPIC = "training";
  static final int PARTITIONS = 8;

  private final Uuid topicId;
  private final long producerId;
  private final int[] produced = new int[PARTITIONS];
  private final int[] fetched = new int[PARTITIONS];
  private int sessionId;
  private int sessionEpoch;

  TrainingRequests(Uuid topicId, long producerId) {
    this.topicId = topicId;
    this.producerId = producerId;
  }

  ProduceRequest produce(int round, long nowMs) {
    List<ProduceRequest.PartitionProduceData> partitions = new ArrayList<>();
    for (int i = 0; i <= round % 5; i++) {
      int partition = (round + i) % PARTITIONS;
      partitions.add(
          ProduceRequest.PartitionProduceData.builder()
              .index(partition)
              .records(batch(partition, round, nowMs))
              .build());
    }
    var topic =
        ProduceRequest.TopicProduceData.builder()
            .name(TOPIC)
            .topicId(topicId)
            .partitionData(partitions)
            .build();
    return ProduceRequest.builder()
        .acks((short) -1)
        .timeoutMs(10_000)
        .topicData(List.of(topic))
        .build();
  }

  private RecordData batch(int partition, int round, long nowMs) {
    RecordBatchBuilder batch =
        new RecordBatchBuilder().producer(producerId, (short) 0, produced[partition]);
    int count = round % 101 == 0 ? 200 : 1 + round % 7;
    for (int i = 0; i < count; i++) {
      batch.append(nowMs + i, round % 2 == 0 ? null : new byte[8], new byte[20 + round % 100]);
    }
    produced[partition] += count;
    return new RecordData.Buffer(batch.build());
  }

  /// Asks for what was produced since the last fetch.
  FetchRequest fetch() {
    List<FetchRequest.FetchPartition> partitions = new ArrayList<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      partitions.add(
          FetchRequest.FetchPartition.builder()
              .partition(partition)
              .fetchOffset(fetched[partition])
              .partitionMaxBytes(1 << 20)
              .build());
      fetched[partition] = produced[partition];
    }
    var topic = FetchRequest.FetchTopic.builder().topicId(topicId).partitions(partitions).build();
    return FetchRequest.builder()
        .maxWaitMs(100)
        .minBytes(1)
        .maxBytes(1 << 20)
        .sessionId(sessionId)
        .sessionEpoch(sessionEpoch++)
        .topics(List.of(topic))
        .build();
  }

  /// Throws on an error, since further requests would train the path of errors.
  void check(ProduceResponse response) throws IOException {
    for (var partition : response.responses().getFirst().partitionResponses()) {
      if (partition.errorCode() != 0) {
        throw new IOException("a produce request got error " + partition.errorCode());
      }
    }
  }

  void check(FetchResponse response) throws IOException {
    if (response.errorCode() != 0) {
      throw new IOException("a fetch request got error " + response.errorCode());
    }
    sessionId = response.sessionId();
  }
}
