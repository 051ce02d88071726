package io.millrace.ops.cluster;

import io.millrace.client.Client;
import io.millrace.client.admin.DeletedTopic;
import io.millrace.client.admin.Topics;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.internal.access.Machinery;
import io.millrace.connection.SupportedVersions;
import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Placement;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AddRaftVoterRequest;
import io.millrace.protocol.message.AddRaftVoterResponse;
import io.millrace.protocol.message.AlterBalanceRequest;
import io.millrace.protocol.message.AlterBalanceResponse;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import io.millrace.protocol.message.AlterPartitionReassignmentsResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CheckStopRequest;
import io.millrace.protocol.message.CheckStopResponse;
import io.millrace.protocol.message.DescribeBalanceRequest;
import io.millrace.protocol.message.DescribeBalanceResponse;
import io.millrace.protocol.message.DescribeCallerRequest;
import io.millrace.protocol.message.DescribeCallerResponse;
import io.millrace.protocol.message.DescribeClusterRequest;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.DescribeQuorumRequest;
import io.millrace.protocol.message.DescribeQuorumResponse;
import io.millrace.protocol.message.DescribeTopicPartitionsRequest;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic;
import io.millrace.protocol.message.ElectLeadersRequest;
import io.millrace.protocol.message.ElectLeadersResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest;
import io.millrace.protocol.message.IncrementalAlterConfigsResponse;
import io.millrace.protocol.message.ListPartitionReassignmentsRequest;
import io.millrace.protocol.message.ListPartitionReassignmentsResponse;
import io.millrace.protocol.message.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.RemoveRaftVoterRequest;
import io.millrace.protocol.message.RemoveRaftVoterResponse;
import io.millrace.protocol.message.UnregisterBrokerRequest;
import io.millrace.protocol.message.UnregisterBrokerResponse;
import io.millrace.protocol.message.UnregisterControllerRequest;
import io.millrace.protocol.message.UnregisterControllerResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Describes and changes the brokers, the metadata quorum and the placement of replicas.
///
/// Operators use it on clusters that lack nodes or a controller. So, unlike the rest of the admin
/// API, it sends each request once and does not wait for the cluster to recover. Methods throw
/// `IOException` with a message for the operator. Not thread-safe.
public final class ClusterOperations {
  private static final byte BROKER_ENDPOINTS = 1;
  private static final byte TOPIC_RESOURCE = 2;
  private static final byte BROKER_RESOURCE = 4;
  private static final byte SET_MODE = 0;
  private static final byte CANCEL_MOVES = 1;
  private static final byte UNPIN = 2;
  private static final Placement PINNED_AND_THROTTLED = new Placement(true, false, true);

  /// Longer than the time for which a broker looks for the controller.
  private static final Duration CONTROLLER_LIMIT = Duration.ofSeconds(35);

  private static final String METADATA_TOPIC = "__cluster_metadata";

  private final Cluster cluster;

  private final Set<Net.Endpoint> known = new LinkedHashSet<>();

  /// The first known broker that responded; null until one has, and after a failure.
  private Net.@Nullable Endpoint chosen;

  public ClusterOperations(Cluster cluster) {
    this.cluster = cluster;
    Optional.ofNullable(cluster.preferred()).ifPresent(known::add);
    known.addAll(cluster.settings().bootstrap());
  }

  /// Returns operations that also try the brokers that a client has learned of.
  public static ClusterOperations of(Client client) {
    ClusterOperations operations = new ClusterOperations(Machinery.of(client));
    operations
        .cluster
        .metadata()
        .view()
        .nodes()
        .values()
        .forEach(node -> operations.known.add(node.endpoint()));
    return operations;
  }

  /// Returns operations for another thread, which begin with the broker that has responded to
  /// these.
  public ClusterOperations fork() {
    ClusterOperations other = new ClusterOperations(cluster);
    other.known.addAll(known);
    other.chosen = chosen;
    return other;
  }

  /// Makes the next requests reconnect. A broker may have closed an idle connection during a pause.
  public void closeIdleConnections() {
    long nanos = cluster.host().clock().nanos();
    known.forEach(broker -> cluster.pool().closeIdle(broker, nanos));
  }

  /// Whether a broker knows an API.
  public boolean has(ApiKey api) throws IOException {
    return versions().has(api);
  }

  private SupportedVersions versions() throws IOException {
    return cluster.pool().versions(anyBroker(), cluster.requestDeadline());
  }

  /// Returns the brokers that serve, and no topics.
  MetadataResponse brokers() throws IOException {
    return metadata(MetadataRequest.builder().topics(List.of()).build());
  }

  /// The partitions of a topic that have no leader. Empty if the user may not describe it.
  public List<Integer> leaderless(String topic) throws IOException {
    var wanted = MetadataRequest.MetadataRequestTopic.builder().name(topic).build();
    return metadata(
            MetadataRequest.builder().topics(List.of(wanted)).allowAutoTopicCreation(false).build())
        .topics()
        .stream()
        .flatMap(each -> each.partitions().stream())
        .filter(each -> each.leaderId() < 0)
        .map(each -> each.partitionIndex())
        .toList();
  }

  /// Whether ACLs may hide something from the user. Apache Kafka does not tell.
  public boolean isRestricted() throws IOException {
    return trySend(
            ApiKey.DESCRIBE_CALLER,
            DescribeCallerRequest.builder().build(),
            cluster.settings().requestTimeout())
        .map(DescribeCallerResponse.class::cast)
        .filter(caller -> caller.hasAuthorizer() && caller.superUser().isEmpty())
        .isPresent();
  }

  /// Returns all brokers, including fenced ones. Kafka before 4.0 leaves those out.
  public DescribeClusterResponse cluster() throws IOException {
    int version = versions().newest(ApiKey.DESCRIBE_CLUSTER, 2);
    return (DescribeClusterResponse)
        send(
            ApiKey.DESCRIBE_CLUSTER,
            version,
            DescribeClusterRequest.builder()
                .endpointType(BROKER_ENDPOINTS)
                .includeFencedBrokers(version >= 2)
                .build());
  }

  /// Returns all topics. A topic with many partitions may come in several parts.
  public List<DescribeTopicPartitionsResponseTopic> topics() throws IOException {
    List<DescribeTopicPartitionsResponseTopic> topics = new ArrayList<>();
    DescribeTopicPartitionsRequest.Builder request = DescribeTopicPartitionsRequest.builder();
    while (true) {
      var page =
          (DescribeTopicPartitionsResponse)
              send(ApiKey.DESCRIBE_TOPIC_PARTITIONS, 0, request.build());
      topics.addAll(page.topics());
      DescribeTopicPartitionsResponse.Cursor next = page.nextCursor();
      if (next == null) {
        return topics;
      }
      request.cursor(
          DescribeTopicPartitionsRequest.Cursor.builder()
              .topicName(next.topicName())
              .partitionIndex(next.partitionIndex())
              .build());
    }
  }

  /// Returns the replicas of a partition; none if it does not exist.
  public List<Integer> replicas(TopicPartition partition) throws IOException {
    var request =
        DescribeTopicPartitionsRequest.builder()
            .topics(
                List.of(
                    DescribeTopicPartitionsRequest.TopicRequest.builder()
                        .name(partition.topic())
                        .build()))
            .responsePartitionLimit(1)
            .cursor(
                DescribeTopicPartitionsRequest.Cursor.builder()
                    .topicName(partition.topic())
                    .partitionIndex(partition.partition())
                    .build())
            .build();
    var response =
        (DescribeTopicPartitionsResponse) send(ApiKey.DESCRIBE_TOPIC_PARTITIONS, 0, request);
    return response.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .findFirst()
        .map(each -> each.replicaNodes())
        .orElse(List.of());
  }

  /// Makes the first replica of a partition its leader, if it can lead.
  public void electPreferred(TopicPartition partition) throws IOException {
    var wanted =
        ElectLeadersRequest.TopicPartitions.builder()
            .topic(partition.topic())
            .partitions(List.of(partition.partition()))
            .build();
    var request =
        ElectLeadersRequest.builder()
            .topicPartitions(List.of(wanted))
            .timeoutMs(controllerTimeoutMs())
            .build();
    check(((ElectLeadersResponse) send(ApiKey.ELECT_LEADERS, 2, request)).errorCode(), null);
  }

  /// Returns the name of a topic, or its id if it has no name.
  public static String name(DescribeTopicPartitionsResponseTopic topic) {
    String name = topic.name();
    return name == null ? topic.topicId().toString() : name;
  }

  /// Returns the value of one setting by topic. Topics that cannot be described are omitted.
  public Map<String, String> topicSetting(String setting, Set<String> topics) throws IOException {
    Map<String, String> values = new TreeMap<>();
    if (topics.isEmpty()) {
      return values;
    }
    for (DescribeConfigsResponse.DescribeConfigsResult result :
        topicSettings(List.of(setting), topics)) {
      if (result.errorCode() == ErrorCode.NONE.code() && !result.configs().isEmpty()) {
        String value = result.configs().getFirst().value();
        if (value != null) {
          values.put(result.resourceName(), value);
        }
      }
    }
    return values;
  }

  /// Describes some settings of topics, in one request. Each result has its own error.
  public List<DescribeConfigsResponse.DescribeConfigsResult> topicSettings(
      List<String> settings, Collection<String> topics) throws IOException {
    return settings(
        anyBroker(),
        topics.stream()
            .map(
                name ->
                    DescribeConfigsRequest.DescribeConfigsResource.builder()
                        .resourceType(TOPIC_RESOURCE)
                        .resourceName(name)
                        .configurationKeys(settings)
                        .build())
            .toList());
  }

  /// Describes all settings of one broker. The result has its own error.
  public DescribeConfigsResponse.DescribeConfigsResult brokerSettings(int id, Net.Endpoint broker)
      throws IOException {
    var resource =
        DescribeConfigsRequest.DescribeConfigsResource.builder()
            .resourceType(BROKER_RESOURCE)
            .resourceName(Integer.toString(id))
            .configurationKeys(null)
            .build();
    return settings(broker, List.of(resource)).getFirst();
  }

  private List<DescribeConfigsResponse.DescribeConfigsResult> settings(
      Net.Endpoint broker, List<DescribeConfigsRequest.DescribeConfigsResource> resources)
      throws IOException {
    var request = DescribeConfigsRequest.builder().resources(resources).build();
    Duration timeout = cluster.settings().requestTimeout();
    return ((DescribeConfigsResponse) send(broker, ApiKey.DESCRIBE_CONFIGS, 4, request, timeout))
        .results();
  }

  /// Returns the brokers that serve and all topics that the user may describe, in one request.
  ///
  /// @param withPermissions whether each topic has the operations that the user may perform
  public MetadataResponse metadata(boolean withPermissions) throws IOException {
    var request =
        MetadataRequest.builder()
            .topics(null)
            .allowAutoTopicCreation(false)
            .includeTopicAuthorizedOperations(withPermissions)
            .build();
    return metadata(request);
  }

  /// Any broker answers this by itself, so a failure is its own. The next one is then tried, and
  /// remembered for later operations of the same client.
  private MetadataResponse metadata(MetadataRequest request) throws IOException {
    for (int left = known.size() - 1; ; left--) {
      Net.Endpoint broker = anyBroker();
      try {
        var response =
            (MetadataResponse)
                send(broker, ApiKey.METADATA, 12, request, cluster.settings().requestTimeout());
        cluster.prefer(broker);
        return response;
      } catch (IOException e) {
        if (left == 0) {
          throw e;
        }
      }
    }
  }

  /// Describes the log directories of one broker.
  public DescribeLogDirsResponse logDirectories(Net.Endpoint broker, Duration timeout)
      throws IOException {
    return (DescribeLogDirsResponse)
        send(
            broker,
            ApiKey.DESCRIBE_LOG_DIRS,
            4,
            DescribeLogDirsRequest.builder().topics(null).build(),
            timeout);
  }

  /// Describes the metadata quorum. Without an active controller, this fails after `timeout`.
  public DescribeQuorumResponse quorum(Duration timeout) throws IOException {
    var log =
        DescribeQuorumRequest.TopicData.builder()
            .topicName(METADATA_TOPIC)
            .partitions(
                List.of(DescribeQuorumRequest.PartitionData.builder().partitionIndex(0).build()))
            .build();
    var response =
        (DescribeQuorumResponse)
            send(
                anyBroker(),
                ApiKey.DESCRIBE_QUORUM,
                2,
                DescribeQuorumRequest.builder().topics(List.of(log)).build(),
                timeout);
    check(response.errorCode(), response.errorMessage());
    return response;
  }

  /// Adds a running controller to the voters of the metadata quorum.
  public void addVoter(int id, Net.Endpoint address) throws IOException {
    AddRaftVoterResponse response = addVoter(id, Uuid.ZERO, address);
    if (response.errorCode() == ErrorCode.INVALID_REQUEST.code()) {
      // Kafka also requires the id of the node's metadata directory, which the leader knows.
      Optional<Uuid> directory = directoryOf(id);
      if (directory.isEmpty()) {
        throw new IOException(
            "node %d does not follow the metadata: start it as a controller first (%s)"
                .formatted(id, response.errorMessage()));
      }
      response = addVoter(id, directory.get(), address);
    }
    check(response.errorCode(), response.errorMessage());
  }

  private AddRaftVoterResponse addVoter(int id, Uuid directory, Net.Endpoint address)
      throws IOException {
    var listener =
        AddRaftVoterRequest.Listener.builder()
            .name("CONTROLLER")
            .host(address.host())
            .port(address.port())
            .build();
    return (AddRaftVoterResponse)
        send(
            ApiKey.ADD_RAFT_VOTER,
            0,
            AddRaftVoterRequest.builder()
                .clusterId(null)
                .timeoutMs(controllerTimeoutMs())
                .voterId(id)
                .voterDirectoryId(directory)
                .listeners(List.of(listener))
                .build());
  }

  private Optional<Uuid> directoryOf(int id) throws IOException {
    return quorum(cluster.settings().requestTimeout()).topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .flatMap(log -> Stream.concat(log.observers().stream(), log.currentVoters().stream()))
        .filter(node -> node.replicaId() == id)
        .max(Comparator.comparingLong(node -> node.lastFetchTimestamp()))
        .map(node -> node.replicaDirectoryId());
  }

  /// Takes a voter out of the metadata quorum, or makes the quorum forget a former voter. Returns
  /// false if the node is neither.
  public boolean removeVoter(int id) throws IOException {
    var request =
        RemoveRaftVoterRequest.builder()
            .clusterId(null)
            .voterId(id)
            .voterDirectoryId(Uuid.ZERO)
            .build();
    var response =
        (RemoveRaftVoterResponse)
            send(anyBroker(), ApiKey.REMOVE_RAFT_VOTER, 0, request, CONTROLLER_LIMIT);
    if (response.errorCode() == ErrorCode.VOTER_NOT_FOUND.code()) {
      return false;
    }
    check(response.errorCode(), response.errorMessage());
    return true;
  }

  /// Makes the cluster forget a node that has stopped, as a broker and as a controller.
  public void unregister(int id) throws IOException {
    var broker =
        (UnregisterBrokerResponse)
            send(
                ApiKey.UNREGISTER_BROKER,
                0,
                UnregisterBrokerRequest.builder().brokerId(id).build());
    if (broker.errorCode() != ErrorCode.BROKER_ID_NOT_REGISTERED.code()) {
      check(broker.errorCode(), broker.errorMessage());
    }
    var _ = unregisterController(id);
  }

  /// Returns false if no controller with this id is registered.
  public boolean unregisterController(int id) throws IOException {
    var controller =
        (UnregisterControllerResponse)
            send(
                ApiKey.UNREGISTER_CONTROLLER,
                0,
                UnregisterControllerRequest.builder().controllerId(id).build());
    if (controller.errorCode() == ErrorCode.CONTROLLER_ID_NOT_REGISTERED.code()) {
      return false;
    }
    check(controller.errorCode(), controller.errorMessage());
    return true;
  }

  /// Describes the balancer's plan, with at most `maxMoves` moves.
  public DescribeBalanceResponse balance(int maxMoves) throws IOException {
    var response =
        (DescribeBalanceResponse)
            sendOwn(
                ApiKey.DESCRIBE_BALANCE,
                DescribeBalanceRequest.builder().maxMoves(maxMoves).build());
    check(response.errorCode(), response.errorMessage());
    return response;
  }

  public void setMode(int broker, BrokerMode mode) throws IOException {
    alterBalance(AlterBalanceRequest.builder().action(SET_MODE).brokerId(broker).mode(mode.id()));
  }

  /// Cancels the balancer's moves in progress.
  public void cancelMoves() throws IOException {
    alterBalance(AlterBalanceRequest.builder().action(CANCEL_MOVES));
  }

  /// Leaves the partitions of a topic, or of all topics, to the balancer again.
  public void unpin(@Nullable String topic) throws IOException {
    alterBalance(AlterBalanceRequest.builder().action(UNPIN).topic(topic));
  }

  private void alterBalance(AlterBalanceRequest.Builder request) throws IOException {
    var response = (AlterBalanceResponse) sendOwn(ApiKey.ALTER_BALANCE, request.build());
    check(response.errorCode(), response.errorMessage());
  }

  /// Returns what would become unavailable if a node stopped now.
  public List<String> stopObstacles(int node) throws IOException {
    var response =
        (CheckStopResponse)
            sendOwn(ApiKey.CHECK_STOP, CheckStopRequest.builder().nodeId(node).build());
    check(response.errorCode(), response.errorMessage());
    return response.obstacles();
  }

  /// Changes a setting for all brokers.
  public void configure(String setting, String value) throws IOException {
    var change =
        IncrementalAlterConfigsRequest.AlterableConfig.builder().name(setting).value(value).build();
    var resource =
        IncrementalAlterConfigsRequest.AlterConfigsResource.builder()
            .resourceType(BROKER_RESOURCE)
            .resourceName("")
            .configs(List.of(change))
            .build();
    var response =
        (IncrementalAlterConfigsResponse)
            send(
                ApiKey.INCREMENTAL_ALTER_CONFIGS,
                1,
                IncrementalAlterConfigsRequest.builder().resources(List.of(resource)).build());
    for (var result : response.responses()) {
      check(result.errorCode(), result.errorMessage());
    }
  }

  /// Learns the addresses of the other brokers, so that a long operation survives the stop of the
  /// one that it began with.
  public void discoverBrokers() throws IOException {
    cluster()
        .brokers()
        .forEach(broker -> known.add(new Net.Endpoint(broker.host(), broker.port())));
  }

  /// Returns false for Kafka and for earlier versions.
  public boolean hasBalancer() throws IOException {
    return has(ApiKey.ALTER_BALANCE);
  }

  /// The topics that can be undeleted; none in a cluster without undelete.
  public List<DeletedTopic> deletedTopics() {
    return new Topics(cluster).listLatestDeleted();
  }

  private ApiMessage sendOwn(ApiKey api, ApiMessage request) throws IOException {
    chosen = null; // it may have stopped since
    if (!has(api)) {
      throw new RefusedException(
          ErrorCode.UNSUPPORTED_VERSION,
          "this cluster has no balancer: it runs Kafka, or an earlier version of Millrace on some nodes");
    }
    return send(anyBroker(), api, 0, request, CONTROLLER_LIMIT);
  }

  /// The operations on the cluster's object store.
  public BackupOperations backup() {
    return new BackupOperations(this, cluster);
  }

  public TableOperations tables() {
    return new TableOperations(this);
  }

  public MirrorOperations mirrors() {
    return new MirrorOperations(this);
  }

  /// Sends a request of Millrace's own to any broker. Empty if that does not know the API.
  Optional<ApiMessage> trySend(ApiKey api, ApiMessage request, Duration timeout)
      throws IOException {
    return has(api) ? Optional.of(send(anyBroker(), api, 0, request, timeout)) : Optional.empty();
  }

  /// The cluster has answered with an error.
  public static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode error;

    RefusedException(ErrorCode error, String message) {
      super(message);
      this.error = error;
    }

    public ErrorCode error() {
      return error;
    }

    /// Whether the same request may succeed once a controller is elected.
    public boolean isTemporary() {
      return error == ErrorCode.NOT_CONTROLLER
          || error == ErrorCode.REQUEST_TIMED_OUT
          || error == ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
  }

  /// Returns the reassignments in progress, each with the brokers that it adds.
  public Map<TopicPartition, List<Integer>> reassignments() throws IOException {
    return reassignments(cluster.settings().requestTimeout());
  }

  /// Like [#reassignments()]. Without an active controller, this fails after `timeout`.
  public Map<TopicPartition, List<Integer>> reassignments(Duration timeout) throws IOException {
    Map<TopicPartition, List<Integer>> adding = new TreeMap<>();
    describeReassignments(timeout).forEach((name, move) -> adding.put(name, move.addingReplicas()));
    return adding;
  }

  /// Returns the reassignments in progress, each with the brokers that it adds and removes.
  public Map<TopicPartition, OngoingPartitionReassignment> describeReassignments()
      throws IOException {
    return describeReassignments(cluster.settings().requestTimeout());
  }

  private Map<TopicPartition, OngoingPartitionReassignment> describeReassignments(Duration timeout)
      throws IOException {
    var response =
        (ListPartitionReassignmentsResponse)
            send(
                anyBroker(),
                ApiKey.LIST_PARTITION_REASSIGNMENTS,
                0,
                ListPartitionReassignmentsRequest.builder()
                    .timeoutMs(controllerTimeoutMs(timeout))
                    .topics(null)
                    .build(),
                timeout);
    check(response.errorCode(), response.errorMessage());
    Map<TopicPartition, OngoingPartitionReassignment> moves = new TreeMap<>();
    for (var topic : response.topics()) {
      for (var partition : topic.partitions()) {
        moves.put(new TopicPartition(topic.name(), partition.partitionIndex()), partition);
      }
    }
    return moves;
  }

  /// Starts to move a partition to brokers of the operator's choice, where the balancer then leaves
  /// it. Without brokers, cancels its move.
  public void move(TopicPartition partition, List<Integer> brokers) throws IOException {
    for (var broker : cluster().brokers()) {
      int id = broker.brokerId();
      if (BrokerMode.forId(broker.mode()).orElse(BrokerMode.NORMAL) == BrokerMode.DRAINING
          && brokers.contains(id)
          && !replicas(partition).contains(id)) {
        throw new IOException(
            "broker %d is draining: end that with 'millrace cluster drain %d --cancel'"
                .formatted(id, id));
      }
    }
    reassign(Map.of(partition, brokers), true, PINNED_AND_THROTTLED);
  }

  /// Starts or cancels reassignments.
  ///
  /// @param replicas the new replicas by partition; an empty list cancels the reassignment
  /// @param changesFactor whether the replication factor may change
  /// @param placement whether the balancer may move the partitions later, and whether its throttle
  ///   applies
  public void reassign(
      Map<TopicPartition, List<Integer>> replicas, boolean changesFactor, Placement placement)
      throws IOException {
    if (replicas.isEmpty()) {
      return;
    }
    Map<String, List<ReassignablePartition>> byTopic = new TreeMap<>();
    replicas.forEach(
        (partition, brokers) ->
            byTopic
                .computeIfAbsent(partition.topic(), topic -> new ArrayList<>())
                .add(
                    ReassignablePartition.builder()
                        .partitionIndex(partition.partition())
                        .replicas(brokers.isEmpty() ? null : brokers)
                        .build()));
    var topics =
        byTopic.entrySet().stream()
            .map(
                topic ->
                    ReassignableTopic.builder()
                        .name(topic.getKey())
                        .partitions(topic.getValue())
                        .build())
            .toList();
    var response =
        (AlterPartitionReassignmentsResponse)
            send(
                ApiKey.ALTER_PARTITION_REASSIGNMENTS,
                1,
                AlterPartitionReassignmentsRequest.builder()
                    .timeoutMs(controllerTimeoutMs())
                    .allowReplicationFactorChange(changesFactor)
                    .placement(placement.bits())
                    .topics(topics)
                    .build());
    check(response.errorCode(), response.errorMessage());
    for (var topic : response.responses()) {
      for (var partition : topic.partitions()) {
        // A reassignment may have completed before it could be cancelled.
        if (partition.errorCode() != ErrorCode.NO_REASSIGNMENT_IN_PROGRESS.code()) {
          check(partition.errorCode(), partition.errorMessage());
        }
      }
    }
  }

  /// Shorter than the request timeout, so that the controller's error arrives in time.
  private int controllerTimeoutMs() {
    return controllerTimeoutMs(cluster.settings().requestTimeout());
  }

  private static int controllerTimeoutMs(Duration requestTimeout) {
    return Math.toIntExact(requestTimeout.toMillis() * 9 / 10);
  }

  private ApiMessage send(ApiKey api, int version, ApiMessage request) throws IOException {
    return send(anyBroker(), api, version, request, cluster.settings().requestTimeout());
  }

  ApiMessage send(
      Net.Endpoint broker, ApiKey api, int version, ApiMessage request, Duration timeout)
      throws IOException {
    try {
      return cluster
          .pool()
          .call(broker, api, (short) version, request, cluster.host().clock().deadlineIn(timeout));
    } catch (IOException e) {
      if (broker.equals(chosen)) {
        chosen = null;
        known.remove(broker);
        known.add(broker); // tried last from now on
      }
      throw e;
    }
  }

  private Net.Endpoint anyBroker() throws IOException {
    List<Net.Endpoint> bootstrap = List.copyOf(known);
    for (int i = 0; chosen == null; i++) {
      try {
        cluster.pool().versions(bootstrap.get(i), cluster.requestDeadline());
        chosen = bootstrap.get(i);
      } catch (IOException e) {
        if (i == bootstrap.size() - 1) {
          throw e;
        }
      }
    }
    return chosen;
  }

  static void check(short errorCode, @Nullable String message) throws IOException {
    ErrorCode error = ErrorCode.forCode(errorCode);
    if (error != ErrorCode.NONE) {
      throw new RefusedException(
          error, message == null ? error.toString() : error + ": " + message);
    }
  }
}
