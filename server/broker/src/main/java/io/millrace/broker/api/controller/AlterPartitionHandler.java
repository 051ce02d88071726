package io.millrace.broker.api.controller;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.Partition;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.partition.AlterPartition;
import io.millrace.metadata.controller.partition.AlterPartition.AlteredPartition;
import io.millrace.metadata.controller.partition.AlterPartition.IsrMember;
import io.millrace.metadata.controller.partition.AlterPartition.IsrProposal;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AlterPartitionRequest;
import io.millrace.protocol.message.AlterPartitionResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Changes the in-sync replicas of partitions as their leaders propose (KIP-497).
///
/// Versions: 2 names topics by id (KIP-841); 3 has the epochs of the proposed brokers, so that a
/// broker that restarted meanwhile is not considered in sync (KIP-903).
public final class AlterPartitionHandler implements ApiHandler<AlterPartitionRequest> {
  private static final short FIRST_VERSION_WITH_EPOCHS = 3;
  private static final byte RECOVERED = 0;
  private static final byte RECOVERING = 1;

  private final ControllerReply replies;

  public AlterPartitionHandler(ControllerRuntime controller, Clock clock) {
    this.replies = new ControllerReply(controller, clock);
  }

  @Override
  public ApiKey api() {
    return ApiKey.ALTER_PARTITION;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error));
  }

  @Override
  public Reply handle(AlterPartitionRequest request, RequestContext context) {
    List<IsrProposal> proposals = new ArrayList<>();
    for (AlterPartitionRequest.TopicData topic : request.topics()) {
      for (AlterPartitionRequest.PartitionData partition : topic.partitions()) {
        proposals.add(proposal(topic.topicId(), partition, context.version()));
      }
    }
    return replies.propose(
        new AlterPartition(request.brokerId(), request.brokerEpoch(), proposals),
        ControllerReply.DEFAULT_TIMEOUT_MS,
        answer ->
            answer.outcome().isDone()
                ? response(answer.partitions())
                : failed(answer.outcome().error()),
        failure -> failed(failure.error()));
  }

  private static IsrProposal proposal(
      Uuid topicId, AlterPartitionRequest.PartitionData partition, short version) {
    List<IsrMember> isr =
        version >= FIRST_VERSION_WITH_EPOCHS
            ? partition.newIsrWithEpochs().stream()
                .map(each -> new IsrMember(each.brokerId(), each.brokerEpoch()))
                .toList()
            : partition.newIsr().stream().map(id -> new IsrMember(id, -1)).toList();
    return new IsrProposal(
        topicId,
        partition.partitionIndex(),
        partition.leaderEpoch(),
        partition.partitionEpoch(),
        isr,
        partition.leaderRecoveryState() == RECOVERING);
  }

  private static ApiMessage response(List<AlteredPartition> altered) {
    Map<Uuid, List<AlterPartitionResponse.PartitionData>> byTopic = new LinkedHashMap<>();
    for (AlteredPartition each : altered) {
      byTopic.computeIfAbsent(each.topicId(), _ -> new ArrayList<>()).add(result(each));
    }
    List<AlterPartitionResponse.TopicData> topics = new ArrayList<>(byTopic.size());
    byTopic.forEach(
        (id, partitions) ->
            topics.add(
                AlterPartitionResponse.TopicData.builder()
                    .topicId(id)
                    .partitions(partitions)
                    .build()));
    return AlterPartitionResponse.builder().topics(topics).build();
  }

  private static AlterPartitionResponse.PartitionData result(AlteredPartition altered) {
    AlterPartitionResponse.PartitionData.Builder result =
        AlterPartitionResponse.PartitionData.builder()
            .partitionIndex(altered.partition())
            .errorCode(altered.outcome().error().code());
    if (altered.state().isPresent()) {
      Partition state = altered.state().get();
      result
          .leaderId(state.leader())
          .leaderEpoch(state.leaderEpoch())
          .isr(state.isr())
          .leaderRecoveryState(state.recovering() ? RECOVERING : RECOVERED)
          .partitionEpoch(state.partitionEpoch());
    }
    return result.build();
  }

  private static ApiMessage failed(ErrorCode error) {
    return AlterPartitionResponse.builder().errorCode(error.code()).build();
  }
}
