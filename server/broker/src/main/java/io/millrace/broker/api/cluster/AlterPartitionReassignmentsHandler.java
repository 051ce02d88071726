package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.decision.PartitionOutcome;
import io.millrace.metadata.controller.partition.AlterPartitionReassignments;
import io.millrace.metadata.controller.partition.AlterPartitionReassignments.ReassignPartition;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.Placement;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest;
import io.millrace.protocol.message.AlterPartitionReassignmentsResponse;
import io.millrace.protocol.message.AlterPartitionReassignmentsResponse.ReassignablePartitionResponse;
import io.millrace.protocol.message.AlterPartitionReassignmentsResponse.ReassignableTopicResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Begins or cancels the reassignment of partitions to other brokers (KIP-455).
///
/// Versions: 1 lets the client forbid a change of the replication factor (KIP-860).
public final class AlterPartitionReassignmentsHandler
    implements ApiHandler<AlterPartitionReassignmentsRequest> {
  private final ControllerReply replies;

  public AlterPartitionReassignmentsHandler(ControllerRuntime controller, Clock clock) {
    this.replies = new ControllerReply(controller, clock);
  }

  @Override
  public ApiKey api() {
    return ApiKey.ALTER_PARTITION_REASSIGNMENTS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(
        ClusterRefusals.of(
            AlterPartitionReassignmentsRequest.builder().build(), error, error.message()));
  }

  @Override
  public Reply handle(AlterPartitionReassignmentsRequest request, RequestContext context) {
    List<ReassignPartition> wanted = new ArrayList<>();
    for (AlterPartitionReassignmentsRequest.ReassignableTopic topic : request.topics()) {
      topic
          .partitions()
          .forEach(
              each ->
                  wanted.add(
                      new ReassignPartition(topic.name(), each.partitionIndex(), each.replicas())));
    }
    boolean mayChangeFactor = request.allowReplicationFactorChange();
    return replies.propose(
        new AlterPartitionReassignments(
            wanted, mayChangeFactor, Placement.ofBits(request.placement(), Placement.PINNED)),
        request.timeoutMs(),
        outcomes -> response(outcomes, mayChangeFactor),
        failure -> ClusterRefusals.of(request, failure.error(), failure.message()));
  }

  private static ApiMessage response(List<PartitionOutcome> outcomes, boolean mayChangeFactor) {
    return AlterPartitionReassignmentsResponse.builder()
        .allowReplicationFactorChange(mayChangeFactor)
        .errorMessage(null)
        .responses(
            ByTopic.list(
                outcomes,
                PartitionOutcome::topic,
                each ->
                    ReassignablePartitionResponse.builder()
                        .partitionIndex(each.partition())
                        .errorCode(each.outcome().error().code())
                        .errorMessage(each.outcome().isDone() ? null : each.outcome().message())
                        .build(),
                (name, partitions) ->
                    ReassignableTopicResponse.builder().name(name).partitions(partitions).build()))
        .build();
  }
}
