package io.millrace.broker.api.cluster;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeQuorumRequest;
import io.millrace.protocol.message.DescribeQuorumResponse;
import io.millrace.protocol.message.DescribeQuorumResponse.Listener;
import io.millrace.protocol.message.DescribeQuorumResponse.Node;
import io.millrace.protocol.message.DescribeQuorumResponse.PartitionData;
import io.millrace.protocol.message.DescribeQuorumResponse.ReplicaState;
import io.millrace.protocol.message.DescribeQuorumResponse.TopicData;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Describes the replicas of the metadata log and their progress (KIP-595, KIP-642).
///
/// Versions: 1 adds when each node last fetched and was last caught up (KIP-836); 2 the addresses
/// and directory ids of the nodes (KIP-853).
public final class DescribeQuorumHandler implements ApiHandler<DescribeQuorumRequest> {
  private static final short FIRST_VERSION_WITH_NODES = 2;
  private static final TopicPartition LOG = LocalMetadataLog.PARTITION;

  private final Supplier<Quorum.Description> quorum;
  private final int nodeId;

  public DescribeQuorumHandler(Supplier<Quorum.Description> quorum, int nodeId) {
    this.quorum = quorum;
    this.nodeId = nodeId;
  }

  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_QUORUM;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(
        DescribeQuorumResponse.builder()
            .errorCode(error.code())
            .errorMessage(error.message())
            .build());
  }

  @Override
  public Reply handle(DescribeQuorumRequest request, RequestContext context) {
    Quorum.Description now = quorum.get();
    if (now.leaderId() != nodeId) {
      // Only the leader knows the progress of the others.
      return new Reply.Now(
          failure(ErrorCode.NOT_LEADER_OR_FOLLOWER, context.version()).orElseThrow());
    }
    return new Reply.Now(
        DescribeQuorumResponse.builder()
            .errorMessage(null)
            .topics(
                request.topics().stream()
                    .map(topic -> describe(topic, now, context.version()))
                    .toList())
            .nodes(context.version() < FIRST_VERSION_WITH_NODES ? List.of() : nodes(now))
            .build());
  }

  private static TopicData describe(
      DescribeQuorumRequest.TopicData topic, Quorum.Description now, short version) {
    return TopicData.builder()
        .topicName(topic.topicName())
        .partitions(
            topic.partitions().stream()
                .map(each -> describe(topic.topicName(), each.partitionIndex(), now, version))
                .toList())
        .build();
  }

  private static PartitionData describe(
      String topic, int index, Quorum.Description now, short version) {
    if (!LOG.equals(new TopicPartition(topic, index))) {
      return PartitionData.builder()
          .partitionIndex(index)
          .errorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code())
          .errorMessage("Only " + LOG + " is kept by a quorum")
          .build();
    }
    return PartitionData.builder()
        .partitionIndex(index)
        .errorMessage(null)
        .leaderId(now.leaderId())
        .leaderEpoch(now.leaderEpoch())
        .highWatermark(now.highWatermark())
        .currentVoters(now.replicas().stream().map(each -> state(each, version)).toList())
        .observers(now.observers().stream().map(each -> state(each, version)).toList())
        .build();
  }

  private static ReplicaState state(Quorum.Replica replica, short version) {
    return ReplicaState.builder()
        .replicaId(replica.nodeId())
        .replicaDirectoryId(version < FIRST_VERSION_WITH_NODES ? Uuid.ZERO : replica.directoryId())
        .logEndOffset(replica.logEndOffset())
        .lastFetchTimestamp(replica.lastFetchMs())
        .lastCaughtUpTimestamp(replica.lastCaughtUpMs())
        .build();
  }

  private static List<Node> nodes(Quorum.Description now) {
    return now.voters().stream()
        .map(voter -> Node.builder().nodeId(voter.nodeId()).listeners(listeners(voter)).build())
        .toList();
  }

  /// A single node has no address.
  private static List<Listener> listeners(Quorum.Voter voter) {
    return voter.port() < 0
        ? List.of()
        : List.of(
            Listener.builder()
                .name(voter.listener())
                .host(voter.host())
                .port(voter.port())
                .build());
  }
}
