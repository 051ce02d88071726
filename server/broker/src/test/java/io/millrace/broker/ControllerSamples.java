package io.millrace.broker;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AddRaftVoterRequest;
import io.millrace.protocol.message.AllocateProducerIdsRequest;
import io.millrace.protocol.message.AlterArchiveRequest;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest;
import io.millrace.protocol.message.AlterPartitionRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.AssignReplicasToDirsRequest;
import io.millrace.protocol.message.BrokerHeartbeatRequest;
import io.millrace.protocol.message.BrokerRegistrationRequest;
import io.millrace.protocol.message.ControllerRegistrationRequest;
import io.millrace.protocol.message.DescribeQuorumRequest;
import io.millrace.protocol.message.ElectLeadersRequest;
import io.millrace.protocol.message.ListPartitionReassignmentsRequest;
import io.millrace.protocol.message.RemoveRaftVoterRequest;
import io.millrace.protocol.message.UnregisterBrokerRequest;
import io.millrace.protocol.message.UnregisterControllerRequest;
import io.millrace.protocol.message.UpdateFeaturesRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Valid requests to controllers; none changes the topic that the other samples use, nor the
/// cluster's membership.
public final class ControllerSamples {
  private static final String ANOTHER_CLUSTER = "another";
  private static final int NOBODY = 999;

  private ControllerSamples() {}

  /// Requests that clients may also send to a broker.
  static @Nullable ApiMessage request(ApiKey api, int version, String topic) {
    return switch (api) {
      case ELECT_LEADERS ->
          ElectLeadersRequest.builder()
              .topicPartitions(
                  List.of(
                      ElectLeadersRequest.TopicPartitions.builder()
                          .topic(topic)
                          .partitions(List.of(0))
                          .build()))
              .timeoutMs(Requests.TIMEOUT_MS)
              .build();
      case ALTER_PARTITION_REASSIGNMENTS ->
          AlterPartitionReassignmentsRequest.builder()
              .topics(
                  List.of(
                      AlterPartitionReassignmentsRequest.ReassignableTopic.builder()
                          .name(topic)
                          .partitions(
                              List.of(
                                  AlterPartitionReassignmentsRequest.ReassignablePartition.builder()
                                      .partitionIndex(0)
                                      .replicas(null)
                                      .build()))
                          .build()))
              .timeoutMs(Requests.TIMEOUT_MS)
              .build();
      case LIST_PARTITION_REASSIGNMENTS ->
          ListPartitionReassignmentsRequest.builder()
              .topics(null)
              .timeoutMs(Requests.TIMEOUT_MS)
              .build();
      case UPDATE_FEATURES ->
          UpdateFeaturesRequest.builder()
              .featureUpdates(
                  List.of(
                      UpdateFeaturesRequest.FeatureUpdateKey.builder()
                          .feature("transaction.version")
                          .maxVersionLevel((short) 2)
                          .build()))
              .validateOnly(version >= 1)
              .timeoutMs(Requests.TIMEOUT_MS)
              .build();
      case UNREGISTER_BROKER -> UnregisterBrokerRequest.builder().brokerId(NOBODY).build();
      case UNREGISTER_CONTROLLER ->
          UnregisterControllerRequest.builder().controllerId(NOBODY).build();
      case DESCRIBE_QUORUM ->
          DescribeQuorumRequest.builder()
              .topics(
                  List.of(
                      DescribeQuorumRequest.TopicData.builder()
                          .topicName("__cluster_metadata")
                          .partitions(
                              List.of(
                                  DescribeQuorumRequest.PartitionData.builder()
                                      .partitionIndex(0)
                                      .build()))
                          .build()))
              .build();
      case ADD_RAFT_VOTER ->
          AddRaftVoterRequest.builder()
              .clusterId(ANOTHER_CLUSTER)
              .voterId(NOBODY)
              .timeoutMs(Requests.TIMEOUT_MS)
              .build();
      case REMOVE_RAFT_VOTER ->
          RemoveRaftVoterRequest.builder().clusterId(ANOTHER_CLUSTER).voterId(NOBODY).build();
      default -> null;
    };
  }

  /// Requests that only nodes send, here from broker 1 with this epoch.
  public static @Nullable ApiMessage ofNodes(
      ApiKey api, int version, String clusterId, long brokerEpoch, Uuid topicId) {
    return switch (api) {
      case BROKER_REGISTRATION ->
          BrokerRegistrationRequest.builder()
              .brokerId(1)
              .clusterId(clusterId)
              .incarnationId(new Uuid(1, 1))
              .listeners(
                  List.of(
                      BrokerRegistrationRequest.Listener.builder()
                          .name("PLAINTEXT")
                          .host("localhost")
                          .port(9092)
                          .build()))
              .rack(null)
              .build();
      case BROKER_HEARTBEAT ->
          BrokerHeartbeatRequest.builder()
              .brokerId(1)
              .brokerEpoch(brokerEpoch)
              .currentMetadataOffset(0)
              .build();
      case ALTER_PARTITION ->
          AlterPartitionRequest.builder()
              .brokerId(1)
              .brokerEpoch(brokerEpoch)
              .topics(
                  List.of(
                      AlterPartitionRequest.TopicData.builder()
                          .topicId(topicId)
                          .partitions(
                              List.of(
                                  AlterPartitionRequest.PartitionData.builder()
                                      .newIsr(version < 3 ? List.of(1) : List.of())
                                      .newIsrWithEpochs(version < 3 ? List.of() : isr(brokerEpoch))
                                      .build()))
                          .build()))
              .build();
      case ASSIGN_REPLICAS_TO_DIRS ->
          AssignReplicasToDirsRequest.builder()
              .brokerId(1)
              .brokerEpoch(brokerEpoch)
              .directories(
                  List.of(
                      AssignReplicasToDirsRequest.DirectoryData.builder()
                          .id(new Uuid(5, 5))
                          .topics(
                              List.of(
                                  AssignReplicasToDirsRequest.TopicData.builder()
                                      .topicId(topicId)
                                      .partitions(
                                          List.of(
                                              AssignReplicasToDirsRequest.PartitionData.builder()
                                                  .build()))
                                      .build()))
                          .build()))
              .build();
      case ALTER_ARCHIVE ->
          AlterArchiveRequest.builder().brokerId(1).brokerEpoch(brokerEpoch).build();
      case ALLOCATE_PRODUCER_IDS ->
          AllocateProducerIdsRequest.builder().brokerId(1).brokerEpoch(brokerEpoch).build();
      case CONTROLLER_REGISTRATION ->
          ControllerRegistrationRequest.builder()
              .controllerId(1)
              .incarnationId(new Uuid(1, 1))
              .build();
      default -> null;
    };
  }

  private static List<AlterPartitionRequest.BrokerState> isr(long brokerEpoch) {
    return List.of(
        AlterPartitionRequest.BrokerState.builder().brokerId(1).brokerEpoch(brokerEpoch).build());
  }
}
