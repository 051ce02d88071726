package io.millrace.broker.api.controller;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.partition.AssignReplicas;
import io.millrace.metadata.controller.partition.AssignReplicas.ReplicaDirectory;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.AssignReplicasToDirsRequest;
import io.millrace.protocol.message.AssignReplicasToDirsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// Records in which of its log directories a broker keeps replicas (KIP-858).
///
/// Versions: there is only 0.
public final class AssignReplicasToDirsHandler implements ApiHandler<AssignReplicasToDirsRequest> {
  private final ControllerReply replies;

  public AssignReplicasToDirsHandler(ControllerRuntime controller, Clock clock) {
    this.replies = new ControllerReply(controller, clock);
  }

  @Override
  public ApiKey api() {
    return ApiKey.ASSIGN_REPLICAS_TO_DIRS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error));
  }

  @Override
  public Reply handle(AssignReplicasToDirsRequest request, RequestContext context) {
    List<ReplicaDirectory> replicas = new ArrayList<>();
    for (AssignReplicasToDirsRequest.DirectoryData directory : request.directories()) {
      for (AssignReplicasToDirsRequest.TopicData topic : directory.topics()) {
        for (AssignReplicasToDirsRequest.PartitionData partition : topic.partitions()) {
          replicas.add(
              new ReplicaDirectory(topic.topicId(), partition.partitionIndex(), directory.id()));
        }
      }
    }
    return replies.propose(
        new AssignReplicas(request.brokerId(), request.brokerEpoch(), replicas),
        ControllerReply.DEFAULT_TIMEOUT_MS,
        answer ->
            answer.outcome().isDone()
                ? response(request, answer.replicas())
                : failed(answer.outcome().error()),
        failure -> failed(failure.error()));
  }

  /// The response, in the structure of the request, with an outcome for each partition.
  private static ApiMessage response(AssignReplicasToDirsRequest request, List<Outcome> outcomes) {
    Iterator<Outcome> next = outcomes.iterator();
    List<AssignReplicasToDirsResponse.DirectoryData> directories = new ArrayList<>();
    for (AssignReplicasToDirsRequest.DirectoryData directory : request.directories()) {
      List<AssignReplicasToDirsResponse.TopicData> topics = new ArrayList<>();
      for (AssignReplicasToDirsRequest.TopicData topic : directory.topics()) {
        List<AssignReplicasToDirsResponse.PartitionData> partitions = new ArrayList<>();
        for (AssignReplicasToDirsRequest.PartitionData partition : topic.partitions()) {
          partitions.add(
              AssignReplicasToDirsResponse.PartitionData.builder()
                  .partitionIndex(partition.partitionIndex())
                  .errorCode(next.next().error().code())
                  .build());
        }
        topics.add(
            AssignReplicasToDirsResponse.TopicData.builder()
                .topicId(topic.topicId())
                .partitions(partitions)
                .build());
      }
      directories.add(
          AssignReplicasToDirsResponse.DirectoryData.builder()
              .id(directory.id())
              .topics(topics)
              .build());
    }
    return AssignReplicasToDirsResponse.builder().directories(directories).build();
  }

  private static ApiMessage failed(ErrorCode error) {
    return AssignReplicasToDirsResponse.builder().errorCode(error.code()).build();
  }
}
