package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.PartitionOutcome;
import io.millrace.metadata.controller.partition.ElectLeaders;
import io.millrace.metadata.controller.partition.ElectLeaders.ElectionType;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ElectLeadersRequest;
import io.millrace.protocol.message.ElectLeadersRequest.TopicPartitions;
import io.millrace.protocol.message.ElectLeadersResponse;
import io.millrace.protocol.message.ElectLeadersResponse.PartitionResult;
import io.millrace.protocol.message.ElectLeadersResponse.ReplicaElectionResult;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Elects partition leaders: preferred, or unclean, which picks any live replica even if it lacks
/// records (KIP-460).
///
/// Versions: 0 elects preferred leaders only, and has no top-level error; 2 is the first flexible
/// one.
public final class ElectLeadersHandler implements ApiHandler<ElectLeadersRequest> {
  private static final short FIRST_VERSION_WITH_TYPE = 1;

  private final ControllerReply replies;

  public ElectLeadersHandler(ControllerRuntime controller, Clock clock) {
    this.replies = new ControllerReply(controller, clock);
  }

  @Override
  public ApiKey api() {
    return ApiKey.ELECT_LEADERS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return version >= FIRST_VERSION_WITH_TYPE
        ? Optional.of(ElectLeadersResponse.builder().errorCode(error.code()).build())
        : Optional.empty();
  }

  @Override
  public Reply handle(ElectLeadersRequest request, RequestContext context) {
    short version = context.version();
    int type = version >= FIRST_VERSION_WITH_TYPE ? request.electionType() : 0;
    List<TopicPartition> partitions = partitions(request);
    Optional<ElectionType> election = electionType(type);
    if (election.isEmpty()) {
      return new Reply.Now(
          failed(
              partitions,
              new Outcome(
                  ErrorCode.INVALID_REQUEST,
                  "Election type " + type + " is neither 0 (preferred) nor 1 (unclean)"),
              version));
    }
    return replies.propose(
        new ElectLeaders(election.get(), partitions),
        request.timeoutMs(),
        outcomes -> response(ErrorCode.NONE, outcomes),
        failure -> failed(partitions, failure, version));
  }

  private static Optional<ElectionType> electionType(int id) {
    return switch (id) {
      case 0 -> Optional.of(ElectionType.PREFERRED);
      case 1 -> Optional.of(ElectionType.UNCLEAN);
      default -> Optional.empty();
    };
  }

  /// Null means all partitions.
  private static @Nullable List<TopicPartition> partitions(ElectLeadersRequest request) {
    List<TopicPartitions> topics = request.topicPartitions();
    if (topics == null) {
      return null;
    }
    List<TopicPartition> partitions = new ArrayList<>();
    for (TopicPartitions topic : topics) {
      topic.partitions().forEach(index -> partitions.add(new TopicPartition(topic.topic(), index)));
    }
    return partitions;
  }

  private static ApiMessage failed(
      @Nullable List<TopicPartition> partitions, Outcome failure, short version) {
    List<PartitionOutcome> outcomes =
        partitions == null
            ? List.of()
            : partitions.stream()
                .map(each -> new PartitionOutcome(each.topic(), each.partition(), failure))
                .toList();
    return response(
        version >= FIRST_VERSION_WITH_TYPE ? failure.error() : ErrorCode.NONE, outcomes);
  }

  private static ApiMessage response(ErrorCode error, List<PartitionOutcome> outcomes) {
    return ElectLeadersResponse.builder()
        .errorCode(error.code())
        .replicaElectionResults(
            ByTopic.list(
                outcomes,
                PartitionOutcome::topic,
                each ->
                    PartitionResult.builder()
                        .partitionId(each.partition())
                        .errorCode(each.outcome().error().code())
                        .errorMessage(each.outcome().isDone() ? null : each.outcome().message())
                        .build(),
                (topic, partitions) ->
                    ReplicaElectionResult.builder()
                        .topic(topic)
                        .partitionResult(partitions)
                        .build()))
        .build();
  }
}
