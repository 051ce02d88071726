package io.millrace.broker.guard;

import io.millrace.broker.access.Authorizer;
import io.millrace.broker.access.Operation;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.request.ApiHandler;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AddOffsetsToTxnRequest;
import io.millrace.protocol.message.AddPartitionsToTxnRequest;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterConfigsRequest;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest;
import io.millrace.protocol.message.AlterReplicaLogDirsRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.ConsumerGroupDescribeRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.CreateAclsRequest;
import io.millrace.protocol.message.CreatePartitionsRequest;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.DeleteAclsRequest;
import io.millrace.protocol.message.DeleteGroupsRequest;
import io.millrace.protocol.message.DeleteRecordsRequest;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.DescribeBacklogRequest;
import io.millrace.protocol.message.DescribeClusterRequest;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeGroupsRequest;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeProducersRequest;
import io.millrace.protocol.message.DescribeTopicPartitionsRequest;
import io.millrace.protocol.message.DescribeTransactionsRequest;
import io.millrace.protocol.message.EndTxnRequest;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FindCoordinatorRequest;
import io.millrace.protocol.message.GroupHistoryRequest;
import io.millrace.protocol.message.HeartbeatRequest;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.LeaveGroupRequest;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListTransactionsRequest;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetDeleteRequest;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetForLeaderEpochRequest;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.SyncGroupRequest;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import io.millrace.protocol.message.WriteTxnMarkersRequest;

/// Puts a guard before each handler. Each API requires the same permissions as in Kafka. An API
/// without an entry here is for nodes only.
public final class Guards {
  private final Authorizer authorizer;
  private final RecordGuards records;
  private final TopicGuards topics;
  private final GroupGuards groups;
  private final TransactionGuards transactions;

  /// @param areTopicsAutomatic whether topics are created when clients ask for them
  public Guards(Authorizer authorizer, ClusterMetadata metadata, boolean areTopicsAutomatic) {
    TopicIds ids = new TopicIds(metadata);
    this.authorizer = authorizer;
    this.records = new RecordGuards(ids);
    this.topics = new TopicGuards(ids, areTopicsAutomatic);
    this.groups = new GroupGuards(ids);
    this.transactions = new TransactionGuards(ids);
  }

  /// The handler behind its guard.
  public ApiHandler<?> over(ApiHandler<?> handler) {
    return switch (handler.api()) {
      // Whoever has no rights may find out what a node speaks, and log in.
      case API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE -> handler;
      // Every client that may connect may also send its own metrics.
      case GET_TELEMETRY_SUBSCRIPTIONS, PUSH_TELEMETRY -> handler;
      // These look at the login themselves.
      case CREATE_DELEGATION_TOKEN,
          RENEW_DELEGATION_TOKEN,
          EXPIRE_DELEGATION_TOKEN,
          DESCRIBE_DELEGATION_TOKEN ->
          handler;

      case PRODUCE -> this.<ProduceRequest>guard(handler, records::produce);
      case FETCH -> this.<FetchRequest>guard(handler, records::fetch);
      case LIST_OFFSETS -> this.<ListOffsetsRequest>guard(handler, records::listOffsets);
      case DELETE_RECORDS -> this.<DeleteRecordsRequest>guard(handler, records::deleteRecords);
      case OFFSET_FOR_LEADER_EPOCH ->
          this.<OffsetForLeaderEpochRequest>guard(handler, records::offsetForLeaderEpoch);
      case DESCRIBE_BACKLOG ->
          this.<DescribeBacklogRequest>guard(handler, records::describeBacklog);
      case DESCRIBE_PRODUCERS ->
          this.<DescribeProducersRequest>guard(handler, records::describeProducers);

      case METADATA -> this.<MetadataRequest>guard(handler, topics::metadata);
      case DESCRIBE_TOPIC_PARTITIONS ->
          this.<DescribeTopicPartitionsRequest>guard(handler, topics::describePartitions);
      case CREATE_TOPICS -> this.<CreateTopicsRequest>guard(handler, topics::create);
      case DELETE_TOPICS -> this.<DeleteTopicsRequest>guard(handler, topics::delete);
      case CREATE_PARTITIONS ->
          this.<CreatePartitionsRequest>guard(handler, topics::createPartitions);

      case DESCRIBE_CONFIGS -> this.<DescribeConfigsRequest>guard(handler, SettingGuards::describe);
      case ALTER_CONFIGS -> this.<AlterConfigsRequest>guard(handler, SettingGuards::alter);
      case INCREMENTAL_ALTER_CONFIGS ->
          this.<IncrementalAlterConfigsRequest>guard(handler, SettingGuards::alterSome);

      case FIND_COORDINATOR ->
          this.<FindCoordinatorRequest>guard(handler, GroupGuards::findCoordinator);
      case JOIN_GROUP -> this.<JoinGroupRequest>guard(handler, GroupGuards::join);
      case SYNC_GROUP -> guard(handler, GroupGuards.member(SyncGroupRequest::groupId));
      case HEARTBEAT -> guard(handler, GroupGuards.member(HeartbeatRequest::groupId));
      case LEAVE_GROUP -> guard(handler, GroupGuards.member(LeaveGroupRequest::groupId));
      case CONSUMER_GROUP_HEARTBEAT ->
          this.<ConsumerGroupHeartbeatRequest>guard(handler, GroupGuards::consumerHeartbeat);
      case DESCRIBE_GROUPS -> this.<DescribeGroupsRequest>guard(handler, GroupGuards::describe);
      case CONSUMER_GROUP_DESCRIBE ->
          this.<ConsumerGroupDescribeRequest>guard(handler, GroupGuards::describeConsumers);
      case GROUP_HISTORY ->
          guard(handler, GroupGuards.group(Operation.DESCRIBE, GroupHistoryRequest::groupId));
      case LIST_GROUPS -> this.<ListGroupsRequest>guard(handler, GroupGuards::list);
      case DELETE_GROUPS -> this.<DeleteGroupsRequest>guard(handler, GroupGuards::delete);
      case OFFSET_COMMIT -> this.<OffsetCommitRequest>guard(handler, groups::commit);
      case OFFSET_FETCH -> this.<OffsetFetchRequest>guard(handler, groups::fetch);
      case OFFSET_DELETE -> this.<OffsetDeleteRequest>guard(handler, GroupGuards::deleteOffsets);

      case INIT_PRODUCER_ID ->
          this.<InitProducerIdRequest>guard(handler, TransactionGuards::initProducerId);
      case ADD_PARTITIONS_TO_TXN ->
          this.<AddPartitionsToTxnRequest>guard(handler, TransactionGuards::addPartitions);
      case ADD_OFFSETS_TO_TXN ->
          this.<AddOffsetsToTxnRequest>guard(handler, TransactionGuards::addOffsets);
      case END_TXN -> this.<EndTxnRequest>guard(handler, TransactionGuards::end);
      case TXN_OFFSET_COMMIT ->
          this.<TxnOffsetCommitRequest>guard(handler, transactions::commitOffsets);
      case DESCRIBE_TRANSACTIONS ->
          this.<DescribeTransactionsRequest>guard(handler, TransactionGuards::describe);
      case LIST_TRANSACTIONS ->
          this.<ListTransactionsRequest>guard(handler, TransactionGuards::list);
      case WRITE_TXN_MARKERS ->
          this.<WriteTxnMarkersRequest>guard(handler, ClusterGuards::writeMarkers);

      case DESCRIBE_CLUSTER ->
          this.<DescribeClusterRequest>guard(handler, ClusterGuards::describeCluster);
      case DESCRIBE_LOG_DIRS ->
          this.<DescribeLogDirsRequest>guard(handler, ClusterGuards::describeLogDirs);
      case ALTER_REPLICA_LOG_DIRS ->
          this.<AlterReplicaLogDirsRequest>guard(handler, ClusterGuards::alterReplicaLogDirs);
      case ALTER_USER_SCRAM_CREDENTIALS ->
          this.<AlterUserScramCredentialsRequest>guard(handler, ClusterGuards::alterUsers);
      case CREATE_ACLS -> this.<CreateAclsRequest>guard(handler, ClusterGuards::createRules);
      case DELETE_ACLS -> this.<DeleteAclsRequest>guard(handler, ClusterGuards::deleteRules);
      case ALTER_CLIENT_QUOTAS ->
          this.<AlterClientQuotasRequest>guard(handler, ClusterGuards::alterQuotas);

      case DESCRIBE_ACLS,
          DESCRIBE_USER_SCRAM_CREDENTIALS,
          DESCRIBE_QUORUM,
          LIST_PARTITION_REASSIGNMENTS ->
          cluster(handler, Operation.DESCRIBE);
      case DESCRIBE_CLIENT_QUOTAS, LIST_CONFIG_RESOURCES ->
          cluster(handler, Operation.DESCRIBE_CONFIGS);
      case ALTER_PARTITION_REASSIGNMENTS ->
          this.<AlterPartitionReassignmentsRequest>guard(
              handler, ClusterGuards::alterReassignments);
      case ELECT_LEADERS,
          UPDATE_FEATURES,
          UNREGISTER_BROKER,
          UNREGISTER_CONTROLLER,
          ADD_RAFT_VOTER,
          REMOVE_RAFT_VOTER ->
          cluster(handler, Operation.ALTER);
      default -> cluster(handler, Operation.CLUSTER_ACTION);
    };
  }

  private <Q extends ApiMessage> ApiHandler<?> cluster(ApiHandler<Q> handler, Operation operation) {
    return new GuardedHandler<Q>(
        handler, asked -> ClusterGuards.check(asked, operation), authorizer);
  }

  /// The requests of a handler are of the class that belongs to its API.
  @SuppressWarnings("unchecked")
  private <Q extends ApiMessage> ApiHandler<?> guard(ApiHandler<?> handler, Guard<Q> guard) {
    return new GuardedHandler<>((ApiHandler<Q>) handler, guard, authorizer);
  }
}
