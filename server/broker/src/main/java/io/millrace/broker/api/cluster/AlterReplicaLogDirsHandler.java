package io.millrace.broker.api.cluster;

import io.millrace.broker.replicas.ReplicaMoves;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.AlterReplicaLogDirsRequest;
import io.millrace.protocol.message.AlterReplicaLogDirsResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Moves replicas of this broker to other log directories (KIP-113). Responds once the move has
/// started; DescribeLogDirs reports its progress.
///
/// Versions: 1 is the oldest; 2 is flexible.
public final class AlterReplicaLogDirsHandler implements ApiHandler<AlterReplicaLogDirsRequest> {
  private final ReplicaMoves moves;

  public AlterReplicaLogDirsHandler(ReplicaMoves moves) {
    this.moves = moves;
  }

  @Override
  public ApiKey api() {
    return ApiKey.ALTER_REPLICA_LOG_DIRS;
  }

  @Override
  public Reply handle(AlterReplicaLogDirsRequest request, RequestContext context) {
    Map<String, List<AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult>> byTopic =
        new TreeMap<>();
    for (AlterReplicaLogDirsRequest.AlterReplicaLogDir directory : request.dirs()) {
      for (AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic topic : directory.topics()) {
        for (int partition : topic.partitions()) {
          ErrorCode error =
              moves.move(new TopicPartition(topic.name(), partition), directory.path());
          byTopic
              .computeIfAbsent(topic.name(), _ -> new ArrayList<>())
              .add(
                  AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult.builder()
                      .partitionIndex(partition)
                      .errorCode(error.code())
                      .build());
        }
      }
    }
    List<AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult> results = new ArrayList<>();
    byTopic.forEach(
        (name, partitions) ->
            results.add(
                AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult.builder()
                    .topicName(name)
                    .partitions(partitions)
                    .build()));
    return new Reply.Now(AlterReplicaLogDirsResponse.builder().results(results).build());
  }
}
