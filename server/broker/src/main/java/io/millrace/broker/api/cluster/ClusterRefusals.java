package io.millrace.broker.api.cluster;

import io.millrace.protocol.message.AlterPartitionReassignmentsRequest;
import io.millrace.protocol.message.AlterPartitionReassignmentsResponse;
import io.millrace.protocol.message.ElectLeadersRequest;
import io.millrace.protocol.message.ElectLeadersResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/// Builds error responses that list each denied partition. Clients treat a response that omits them
/// as a success.
public final class ClusterRefusals {
  private ClusterRefusals() {}

  /// Kafka's admin client reads the error from the partitions, even if the response has a top-level
  /// one.
  public static AlterPartitionReassignmentsResponse of(
      AlterPartitionReassignmentsRequest request, ErrorCode error, String message) {
    var refused =
        AlterPartitionReassignmentsResponse.ReassignablePartitionResponse.builder()
            .errorCode(error.code())
            .errorMessage(message)
            .build();
    return AlterPartitionReassignmentsResponse.builder()
        .errorCode(error.code())
        .errorMessage(message)
        .responses(
            each(
                request.topics(),
                topic ->
                    AlterPartitionReassignmentsResponse.ReassignableTopicResponse.builder()
                        .name(topic.name())
                        .partitions(
                            each(
                                topic.partitions(),
                                partition ->
                                    refused.toBuilder()
                                        .partitionIndex(partition.partitionIndex())
                                        .build()))
                        .build()))
        .build();
  }

  static ElectLeadersResponse of(ElectLeadersRequest request, ErrorCode error) {
    var refused =
        ElectLeadersResponse.PartitionResult.builder()
            .errorCode(error.code())
            .errorMessage(error.message())
            .build();
    return ElectLeadersResponse.builder()
        .replicaElectionResults(
            each(
                Objects.requireNonNullElse(request.topicPartitions(), List.of()),
                topic ->
                    ElectLeadersResponse.ReplicaElectionResult.builder()
                        .topic(topic.topic())
                        .partitionResult(
                            each(
                                topic.partitions(),
                                index -> refused.toBuilder().partitionId(index).build()))
                        .build()))
        .build();
  }

  private static <T, R> List<R> each(List<T> all, Function<T, R> answer) {
    return all.stream().map(answer).toList();
  }
}
