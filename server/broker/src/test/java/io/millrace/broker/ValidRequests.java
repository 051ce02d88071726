package io.millrace.broker;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AlterBalanceRequest;
import io.millrace.protocol.message.AlterReplicaLogDirsRequest;
import io.millrace.protocol.message.AlterTrashRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.AssumeUserRequest;
import io.millrace.protocol.message.CheckStopRequest;
import io.millrace.protocol.message.ConsumerGroupDescribeRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.DescribeArchiveRequest;
import io.millrace.protocol.message.DescribeBacklogRequest;
import io.millrace.protocol.message.DescribeBalanceRequest;
import io.millrace.protocol.message.DescribeClusterRequest;
import io.millrace.protocol.message.DescribeDeletedLogsRequest;
import io.millrace.protocol.message.DescribeHistoryRequest;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeProducersRequest;
import io.millrace.protocol.message.DescribeTopicPartitionsRequest;
import io.millrace.protocol.message.FetchSchemasRequest;
import io.millrace.protocol.message.GetTelemetrySubscriptionsRequest;
import io.millrace.protocol.message.GroupHistoryRequest;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.ListDeletedTopicsRequest;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.PurgeTopicRequest;
import io.millrace.protocol.message.PushTelemetryRequest;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.SchemaRegistryRequest;
import io.millrace.protocol.message.SkipLostRecordsRequest;
import io.millrace.protocol.message.UndeleteTopicRequest;
import io.millrace.protocol.message.WriteDelegationTokenRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A valid request of every API in every version that the broker advertises.
final class ValidRequests {
  record Sample(ApiKey api, int version, ApiMessage request) {}

  private ValidRequests() {}

  /// Samples of all APIs that are known here, about partition 0 of a topic that exists.
  static List<Sample> samples(String topic, Uuid id) {
    List<Sample> samples = new ArrayList<>();
    for (ApiKey api : ApiKey.values()) {
      for (int version = api.lowestVersion(); version <= api.highestStableVersion(); version++) {
        ApiMessage request = request(api, version, topic, id);
        if (request != null) {
          samples.add(new Sample(api, version, request));
        }
      }
    }
    return samples;
  }

  /// The samples for the APIs that the broker advertises. Fails for an API without a sample.
  static List<Sample> announced(ApiVersionsResponse announcement, String topic, Uuid id) {
    List<Sample> announced = new ArrayList<>();
    for (ApiVersionsResponse.ApiVersion range : announcement.apiKeys()) {
      ApiKey api = ApiKey.forId(range.apiKey()).orElseThrow();
      int lowest = Math.max(range.minVersion(), api.lowestVersion());
      for (int version = lowest; version <= range.maxVersion(); version++) {
        announced.add(new Sample(api, version, sample(api, version, topic, id)));
      }
    }
    return announced;
  }

  /// The sample of one API. Fails if there is none here.
  static ApiMessage sample(ApiKey api, int version, String topic, Uuid id) {
    ApiMessage request = request(api, version, topic, id);
    if (request == null) {
      throw new AssertionError("no sample of " + api + " in version " + version);
    }
    return request;
  }

  private static @Nullable ApiMessage request(ApiKey api, int version, String topic, Uuid id) {
    return switch (api) {
      case PRODUCE -> Requests.produce(topic, id, 0, Requests.ACKS_ALL, Batches.of("sample"));
      case FETCH ->
          Requests.fetch(Requests.topic(topic, id, Requests.partition(0, 0))).replicaId(-1).build();
      case LIST_OFFSETS -> Requests.listOffsets(topic, 0, -1);
      case METADATA ->
          MetadataRequest.builder()
              .topics(List.of(MetadataRequest.MetadataRequestTopic.builder().name(topic).build()))
              .allowAutoTopicCreation(true)
              .includeTopicAuthorizedOperations(version >= 8)
              .build();
      case API_VERSIONS -> Requests.apiVersions();
      case DELETE_RECORDS -> Requests.deleteRecords(topic, 0, 0);
      case INIT_PRODUCER_ID ->
          InitProducerIdRequest.builder().transactionalId(null).transactionTimeoutMs(1000).build();
      case JOIN_GROUP,
          SYNC_GROUP,
          HEARTBEAT,
          LEAVE_GROUP,
          DESCRIBE_GROUPS,
          LIST_GROUPS,
          DELETE_GROUPS,
          OFFSET_COMMIT,
          OFFSET_FETCH,
          OFFSET_DELETE,
          TXN_OFFSET_COMMIT,
          FIND_COORDINATOR ->
          GroupSamples.request(api, version, topic, id);
      case OFFSET_FOR_LEADER_EPOCH -> Requests.offsetForLeaderEpoch(topic, 0, -1, 0);
      case DESCRIBE_PRODUCERS ->
          DescribeProducersRequest.builder()
              .topics(
                  List.of(
                      DescribeProducersRequest.TopicRequest.builder()
                          .name(topic)
                          .partitionIndexes(List.of(0))
                          .build()))
              .build();
      case DESCRIBE_BACKLOG ->
          DescribeBacklogRequest.builder()
              .topics(
                  List.of(
                      DescribeBacklogRequest.BacklogTopic.builder()
                          .name(topic)
                          .partitions(
                              List.of(
                                  DescribeBacklogRequest.BacklogPosition.builder()
                                      .partitionIndex(0)
                                      .offset(0)
                                      .build()))
                          .build()))
              .build();
      case WRITE_DELEGATION_TOKEN ->
          WriteDelegationTokenRequest.builder()
              .tokenId("t")
              .owner("User:a")
              .requester("User:a")
              .build();
      case GET_TELEMETRY_SUBSCRIPTIONS ->
          GetTelemetrySubscriptionsRequest.builder().clientInstanceId(Uuid.ZERO).build();
      case PUSH_TELEMETRY ->
          PushTelemetryRequest.builder()
              .clientInstanceId(new Uuid(1, 2))
              .metrics(ByteBuffer.allocate(0))
              .build();
      case DESCRIBE_BALANCE -> DescribeBalanceRequest.builder().maxMoves(5).build();
      case ALTER_BALANCE -> AlterBalanceRequest.builder().action((byte) 2).topic(topic).build();
      case CHECK_STOP -> CheckStopRequest.builder().nodeId(1).build();
      case DESCRIBE_ARCHIVE -> DescribeArchiveRequest.builder().build();
      case RESTORE_CLUSTER -> RestoreClusterRequest.builder().url("file:/backup").build();
      case SKIP_LOST_RECORDS -> SkipLostRecordsRequest.builder().build();
      case LIST_DELETED_TOPICS -> ListDeletedTopicsRequest.builder().build();
      case UNDELETE_TOPIC ->
          UndeleteTopicRequest.builder().name(topic).topicId(id).newName(topic).build();
      case PURGE_TOPIC -> PurgeTopicRequest.builder().name(topic).build();
      case DESCRIBE_DELETED_LOGS -> DescribeDeletedLogsRequest.builder().build();
      case ALTER_TRASH -> AlterTrashRequest.builder().action((byte) 2).build();
      // Without a user it is refused, and the connection keeps its principal.
      case ASSUME_USER -> AssumeUserRequest.builder().build();
      case SCHEMA_REGISTRY ->
          SchemaRegistryRequest.builder().method("GET").target("/subjects").build();
      case FETCH_SCHEMAS -> FetchSchemasRequest.builder().topicId(id).build();
      case DESCRIBE_HISTORY -> DescribeHistoryRequest.builder().kind("node").seconds(60).build();
      case GROUP_HISTORY -> GroupHistoryRequest.builder().groupId("consumers-of-" + topic).build();
      case ALTER_REPLICA_LOG_DIRS ->
          AlterReplicaLogDirsRequest.builder()
              .dirs(
                  List.of(
                      AlterReplicaLogDirsRequest.AlterReplicaLogDir.builder()
                          .path("/nowhere")
                          .topics(
                              List.of(
                                  AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic.builder()
                                      .name(topic)
                                      .partitions(List.of(0))
                                      .build()))
                          .build()))
              .build();
      case DESCRIBE_LOG_DIRS -> DescribeLogDirsRequest.builder().topics(null).build();
      case DESCRIBE_CLUSTER ->
          DescribeClusterRequest.builder().includeClusterAuthorizedOperations(true).build();
      case DESCRIBE_TOPIC_PARTITIONS ->
          DescribeTopicPartitionsRequest.builder()
              .topics(
                  List.of(
                      DescribeTopicPartitionsRequest.TopicRequest.builder().name(topic).build()))
              .responsePartitionLimit(2000)
              .build();
      case ADD_PARTITIONS_TO_TXN,
          ADD_OFFSETS_TO_TXN,
          END_TXN,
          WRITE_TXN_MARKERS,
          DESCRIBE_TRANSACTIONS,
          LIST_TRANSACTIONS ->
          TransactionSamples.request(api, version, topic);
      case CONSUMER_GROUP_HEARTBEAT ->
          ConsumerGroupHeartbeatRequest.builder()
              .groupId("consumers-of-" + topic)
              .memberId(version == 0 ? "" : "a-member")
              .rebalanceTimeoutMs(Requests.TIMEOUT_MS)
              .subscribedTopicNames(List.of(topic))
              .topicPartitions(List.of())
              .build();
      case SHARE_GROUP_HEARTBEAT,
          SHARE_GROUP_DESCRIBE,
          SHARE_FETCH,
          SHARE_ACKNOWLEDGE,
          DESCRIBE_SHARE_GROUP_OFFSETS,
          ALTER_SHARE_GROUP_OFFSETS,
          DELETE_SHARE_GROUP_OFFSETS,
          INITIALIZE_SHARE_GROUP_STATE,
          READ_SHARE_GROUP_STATE,
          WRITE_SHARE_GROUP_STATE,
          DELETE_SHARE_GROUP_STATE,
          READ_SHARE_GROUP_STATE_SUMMARY,
          DESCRIBE_QUEUE,
          REDRIVE_RECORDS ->
          new ShareSamples("sharers-of-" + topic, topic, id).request(api);
      case STREAMS_GROUP_HEARTBEAT -> StreamsSamples.join("streams-of-" + topic, topic);
      case STREAMS_GROUP_DESCRIBE -> StreamsSamples.describe("streams-of-" + topic, version);
      case CONSUMER_GROUP_DESCRIBE ->
          ConsumerGroupDescribeRequest.builder().groupIds(List.of("consumers-of-" + topic)).build();
      case ELECT_LEADERS,
          ALTER_PARTITION_REASSIGNMENTS,
          LIST_PARTITION_REASSIGNMENTS,
          UPDATE_FEATURES,
          UNREGISTER_BROKER,
          UNREGISTER_CONTROLLER,
          DESCRIBE_QUORUM,
          ADD_RAFT_VOTER,
          REMOVE_RAFT_VOTER ->
          ControllerSamples.request(api, version, topic);
      default -> AdminSamples.request(api, topic);
    };
  }
}
