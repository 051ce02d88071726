package io.millrace.client.internal.admin;

import io.millrace.client.cluster.Cluster;
import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AddRaftVoterRequest;
import io.millrace.protocol.message.AddRaftVoterResponse;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import io.millrace.protocol.message.AlterPartitionReassignmentsResponse;
import io.millrace.protocol.message.ApiKey;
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
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListPartitionReassignmentsRequest;
import io.millrace.protocol.message.ListPartitionReassignmentsResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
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
  private static final String METADATA_TOPIC = "__cluster_metadata";

  private final Cluster cluster;

  /// The first bootstrap broker that responded; null until one has.
  private Net.@Nullable Endpoint chosen;

  public ClusterOperations(Cluster cluster) {
    this.cluster = cluster;
  }

  /// Returns all brokers, including fenced ones.
  public DescribeClusterResponse cluster() throws IOException {
    return (DescribeClusterResponse)
        send(
            ApiKey.DESCRIBE_CLUSTER,
            2,
            DescribeClusterRequest.builder()
                .endpointType(BROKER_ENDPOINTS)
                .includeFencedBrokers(true)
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
    var resources =
        topics.stream()
            .map(
                name ->
                    DescribeConfigsRequest.DescribeConfigsResource.builder()
                        .resourceType(TOPIC_RESOURCE)
                        .resourceName(name)
                        .configurationKeys(List.of(setting))
                        .build())
            .toList();
    var response =
        (DescribeConfigsResponse)
            send(
                ApiKey.DESCRIBE_CONFIGS,
                4,
                DescribeConfigsRequest.builder().resources(resources).build());
    for (DescribeConfigsResponse.DescribeConfigsResult result : response.results()) {
      if (result.errorCode() == ErrorCode.NONE.code() && !result.configs().isEmpty()) {
        String value = result.configs().getFirst().value();
        if (value != null) {
          values.put(result.resourceName(), value);
        }
      }
    }
    return values;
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

  /// Returns the reassignments in progress, each with the brokers that it adds.
  public Map<TopicPartition, List<Integer>> reassignments() throws IOException {
    var response =
        (ListPartitionReassignmentsResponse)
            send(
                ApiKey.LIST_PARTITION_REASSIGNMENTS,
                0,
                ListPartitionReassignmentsRequest.builder()
                    .timeoutMs(controllerTimeoutMs())
                    .topics(null)
                    .build());
    check(response.errorCode(), response.errorMessage());
    Map<TopicPartition, List<Integer>> adding = new TreeMap<>();
    for (var topic : response.topics()) {
      for (var partition : topic.partitions()) {
        adding.put(
            new TopicPartition(topic.name(), partition.partitionIndex()),
            partition.addingReplicas());
      }
    }
    return adding;
  }

  /// Starts or cancels reassignments.
  ///
  /// @param replicas the new replicas by partition; an empty list cancels the reassignment
  /// @param changesFactor whether the replication factor may change
  public void reassign(Map<TopicPartition, List<Integer>> replicas, boolean changesFactor)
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
    return Math.toIntExact(cluster.settings().requestTimeout().toMillis() * 9 / 10);
  }

  private ApiMessage send(ApiKey api, int version, ApiMessage request) throws IOException {
    return send(anyBroker(), api, version, request, cluster.settings().requestTimeout());
  }

  private ApiMessage send(
      Net.Endpoint broker, ApiKey api, int version, ApiMessage request, Duration timeout)
      throws IOException {
    return cluster
        .pool()
        .call(broker, api, (short) version, request, cluster.host().clock().deadlineIn(timeout));
  }

  private Net.Endpoint anyBroker() throws IOException {
    List<Net.Endpoint> bootstrap = cluster.settings().bootstrap();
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

  private static void check(short errorCode, @Nullable String message) throws IOException {
    ErrorCode error = ErrorCode.forCode(errorCode);
    if (error != ErrorCode.NONE) {
      throw new IOException(message == null ? error.toString() : error + ": " + message);
    }
  }
}
