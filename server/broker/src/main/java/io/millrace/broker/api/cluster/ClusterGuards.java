package io.millrace.broker.api.cluster;

import io.millrace.listeners.access.Operation;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.route.Guard;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest;
import io.millrace.protocol.message.AlterReplicaLogDirsRequest;
import io.millrace.protocol.message.AlterReplicaLogDirsResponse;
import io.millrace.protocol.message.DescribeClusterRequest;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.ElectLeadersRequest;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;

/// Authorizes requests about the cluster as a whole.
final class ClusterGuards {
  private static final ErrorCode ERROR = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;

  private ClusterGuards() {}

  static Reply describeCluster(Guard.Call<DescribeClusterRequest> asked)
      throws IOException, InterruptedException {
    return asked
        .pass()
        .map(
            response -> {
              DescribeClusterResponse cluster = (DescribeClusterResponse) response;
              return cluster.toBuilder()
                  .clusterAuthorizedOperations(
                      asked
                          .rights()
                          .authorizedClusterOperations(cluster.clusterAuthorizedOperations()))
                  .build();
            });
  }

  /// Clients interpret an empty list as an authorization failure.
  static Reply describeLogDirs(Guard.Call<DescribeLogDirsRequest> asked)
      throws IOException, InterruptedException {
    return asked.passWithCluster(
        Operation.DESCRIBE, _ -> DescribeLogDirsResponse.builder().errorCode(ERROR.code()).build());
  }

  static Reply alterReplicaLogDirs(Guard.Call<AlterReplicaLogDirsRequest> asked)
      throws IOException, InterruptedException {
    return asked.passWithCluster(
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

  static Reply alterReassignments(Guard.Call<AlterPartitionReassignmentsRequest> asked)
      throws IOException, InterruptedException {
    return asked.passWithCluster(
        Operation.ALTER, request -> ClusterRefusals.of(request, ERROR, ERROR.message()));
  }

  static Reply electLeaders(Guard.Call<ElectLeadersRequest> asked)
      throws IOException, InterruptedException {
    return asked.rights().authorizeOnCluster(Operation.ALTER)
        ? asked.pass()
        : asked.refuse(ERROR, ClusterRefusals::of);
  }
}
