package io.millrace.broker.guard;

import io.millrace.broker.access.Operation;
import io.millrace.broker.request.Refusals;
import io.millrace.broker.request.Reply;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterClientQuotasResponse;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest;
import io.millrace.protocol.message.AlterReplicaLogDirsRequest;
import io.millrace.protocol.message.AlterReplicaLogDirsResponse;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse;
import io.millrace.protocol.message.CreateAclsRequest;
import io.millrace.protocol.message.CreateAclsResponse;
import io.millrace.protocol.message.DeleteAclsRequest;
import io.millrace.protocol.message.DeleteAclsResponse;
import io.millrace.protocol.message.DescribeClusterRequest;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.WriteTxnMarkersRequest;
import io.millrace.protocol.message.WriteTxnMarkersResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Function;

/// Guards what concerns the cluster as a whole.
final class ClusterGuards {
  private static final ErrorCode ERROR = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;

  private ClusterGuards() {}

  /// Lets a request through if its sender may do something with the cluster.
  static <Q extends ApiMessage> Reply check(Guard.Asked<Q> asked, Operation operation)
      throws IOException, InterruptedException {
    return asked.rights().mayWithCluster(operation) ? asked.pass() : refused(asked, ERROR);
  }

  /// The response that has `error` and nothing else.
  static <Q extends ApiMessage> Reply refused(Guard.Asked<Q> asked, ErrorCode error) {
    return asked
        .handler()
        .failure(error, asked.version())
        .or(() -> Refusals.ofOldVersion(asked.request(), error))
        .<Reply>map(Reply.Now::new)
        .orElseGet(() -> new Reply.Close("it may not ask for " + asked.handler().api()));
  }

  /// The same for an API whose responses have no place for an error of the whole.
  private static <Q extends ApiMessage> Reply check(
      Guard.Asked<Q> asked, Operation operation, Function<Q, ApiMessage> refusal)
      throws IOException, InterruptedException {
    return asked.rights().mayWithCluster(operation)
        ? asked.pass()
        : new Reply.Now(refusal.apply(asked.request()));
  }

  static Reply describeCluster(Guard.Asked<DescribeClusterRequest> asked)
      throws IOException, InterruptedException {
    return asked
        .pass()
        .map(
            response -> {
              DescribeClusterResponse cluster = (DescribeClusterResponse) response;
              return cluster.toBuilder()
                  .clusterAuthorizedOperations(
                      asked.rights().amongOfCluster(cluster.clusterAuthorizedOperations()))
                  .build();
            });
  }

  /// Clients read an empty list as "you may not".
  static Reply describeLogDirs(Guard.Asked<DescribeLogDirsRequest> asked)
      throws IOException, InterruptedException {
    return check(
        asked,
        Operation.DESCRIBE,
        _ -> DescribeLogDirsResponse.builder().errorCode(ERROR.code()).build());
  }

  static Reply alterReplicaLogDirs(Guard.Asked<AlterReplicaLogDirsRequest> asked)
      throws IOException, InterruptedException {
    return check(
        asked,
        Operation.ALTER,
        request ->
            AlterReplicaLogDirsResponse.builder()
                .results(
                    request.dirs().stream()
                        .flatMap(directory -> directory.topics().stream())
                        .map(ClusterGuards::refused)
                        .toList())
                .build());
  }

  private static AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult refused(
      AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic topic) {
    return AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult.builder()
        .topicName(topic.name())
        .partitions(
            topic.partitions().stream()
                .map(
                    index ->
                        AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult.builder()
                            .partitionIndex(index)
                            .errorCode(ERROR.code())
                            .build())
                .toList())
        .build();
  }

  static Reply alterReassignments(Guard.Asked<AlterPartitionReassignmentsRequest> asked)
      throws IOException, InterruptedException {
    return check(asked, Operation.ALTER, request -> Refusals.of(request, ERROR, ERROR.message()));
  }

  static Reply alterUsers(Guard.Asked<AlterUserScramCredentialsRequest> asked)
      throws IOException, InterruptedException {
    return check(
        asked,
        Operation.ALTER,
        request -> {
          Set<String> users = new LinkedHashSet<>();
          request.deletions().forEach(deletion -> users.add(deletion.name()));
          request.upsertions().forEach(change -> users.add(change.name()));
          return AlterUserScramCredentialsResponse.builder()
              .results(
                  users.stream()
                      .map(
                          user ->
                              AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult
                                  .builder()
                                  .user(user)
                                  .errorCode(ERROR.code())
                                  .errorMessage(ERROR.message())
                                  .build())
                      .toList())
              .build();
        });
  }

  static Reply createRules(Guard.Asked<CreateAclsRequest> asked)
      throws IOException, InterruptedException {
    return check(
        asked,
        Operation.ALTER,
        request ->
            CreateAclsResponse.builder()
                .results(
                    Collections.nCopies(
                        request.creations().size(),
                        CreateAclsResponse.AclCreationResult.builder()
                            .errorCode(ERROR.code())
                            .errorMessage(ERROR.message())
                            .build()))
                .build());
  }

  static Reply deleteRules(Guard.Asked<DeleteAclsRequest> asked)
      throws IOException, InterruptedException {
    return check(
        asked,
        Operation.ALTER,
        request ->
            DeleteAclsResponse.builder()
                .filterResults(
                    Collections.nCopies(
                        request.filters().size(),
                        DeleteAclsResponse.DeleteAclsFilterResult.builder()
                            .errorCode(ERROR.code())
                            .errorMessage(ERROR.message())
                            .build()))
                .build());
  }

  static Reply alterQuotas(Guard.Asked<AlterClientQuotasRequest> asked)
      throws IOException, InterruptedException {
    return check(
        asked,
        Operation.ALTER_CONFIGS,
        request ->
            AlterClientQuotasResponse.builder()
                .entries(request.entries().stream().map(ClusterGuards::refused).toList())
                .build());
  }

  private static AlterClientQuotasResponse.EntryData refused(
      AlterClientQuotasRequest.EntryData entry) {
    return AlterClientQuotasResponse.EntryData.builder()
        .errorCode(ERROR.code())
        .errorMessage(ERROR.message())
        .entity(
            entry.entity().stream()
                .map(
                    part ->
                        AlterClientQuotasResponse.EntityData.builder()
                            .entityType(part.entityType())
                            .entityName(part.entityName())
                            .build())
                .toList())
        .build();
  }

  /// For coordinators, and for operators who end a hanging transaction.
  static Reply writeMarkers(Guard.Asked<WriteTxnMarkersRequest> asked)
      throws IOException, InterruptedException {
    if (asked.rights().couldWithCluster(Operation.ALTER)) {
      return asked.pass();
    }
    return check(
        asked,
        Operation.CLUSTER_ACTION,
        request ->
            WriteTxnMarkersResponse.builder()
                .markers(request.markers().stream().map(ClusterGuards::refused).toList())
                .build());
  }

  private static WriteTxnMarkersResponse.WritableTxnMarkerResult refused(
      WriteTxnMarkersRequest.WritableTxnMarker marker) {
    return WriteTxnMarkersResponse.WritableTxnMarkerResult.builder()
        .producerId(marker.producerId())
        .topics(marker.topics().stream().map(ClusterGuards::refused).toList())
        .build();
  }

  private static WriteTxnMarkersResponse.WritableTxnMarkerTopicResult refused(
      WriteTxnMarkersRequest.WritableTxnMarkerTopic topic) {
    return WriteTxnMarkersResponse.WritableTxnMarkerTopicResult.builder()
        .name(topic.name())
        .partitions(
            topic.partitionIndexes().stream()
                .map(
                    index ->
                        WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult.builder()
                            .partitionIndex(index)
                            .errorCode(ERROR.code())
                            .build())
                .toList())
        .build();
  }
}
