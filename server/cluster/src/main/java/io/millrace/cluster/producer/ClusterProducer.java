package io.millrace.cluster.producer;

import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.cluster.peer.PeerConnections;
import io.millrace.cluster.topics.TopicRequests;
import io.millrace.host.Host;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/// A [NodeProducer] that sends a Produce request to the leader of the partition.
///
/// @param brokers reaches all brokers, this one too
public record ClusterProducer(
    Host host, TopicRequests topics, CommittedMetadata metadata, PeerConnections brokers)
    implements NodeProducer {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// The last version that identifies topics by name instead of id.
  private static final short VERSION = 12;

  @Override
  public void produce(String name, ByteBuffer batch) throws IOException, InterruptedException {
    Topic topic = findOrCreate(name);
    produce(topic, Math.floorMod(host.entropy().nextLong(), topic.partitionCount()), batch);
  }

  /// Like [#produce(String, ByteBuffer)], for a given partition.
  public void produce(Topic topic, int index, ByteBuffer batch)
      throws IOException, InterruptedException {
    Partition partition = topic.partitions().get(index);
    if (partition == null || !partition.hasLeader()) {
      throw new IOException("partition " + index + " has no leader");
    }
    ProduceResponse response =
        (ProduceResponse)
            brokers.send(
                partition.leader(),
                ApiKey.PRODUCE,
                VERSION,
                request(topic.name(), index, batch),
                host.clock().deadlineIn(TIMEOUT));
    var result = response.responses().getFirst().partitionResponses().getFirst();
    if (result.errorCode() != ErrorCode.NONE.code()) {
      String message = result.errorMessage();
      throw new IOException(
          ErrorCode.forCode(result.errorCode()) + (message == null ? "" : ": " + message));
    }
  }

  private Topic findOrCreate(String name) throws IOException, InterruptedException {
    if (metadata.committed().topic(name).isEmpty()) {
      try {
        var _ =
            topics.create(
                List.of(
                    CreateTopicsRequest.CreatableTopic.builder()
                        .name(name)
                        .numPartitions(-1)
                        .replicationFactor((short) -1)
                        .build()));
      } catch (ControllerUnavailableException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
    return metadata
        .committed()
        .topic(name)
        .orElseThrow(() -> new IOException("there is no such topic, and it cannot be created"));
  }

  private static ProduceRequest request(String topic, int partition, ByteBuffer batch) {
    var data =
        ProduceRequest.PartitionProduceData.builder()
            .index(partition)
            .records(new RecordData.Buffer(batch))
            .build();
    return ProduceRequest.builder()
        .transactionalId(null)
        .acks((short) -1)
        .timeoutMs((int) TIMEOUT.toMillis())
        .topicData(
            List.of(
                ProduceRequest.TopicProduceData.builder()
                    .name(topic)
                    .partitionData(List.of(data))
                    .build()))
        .build();
  }
}
