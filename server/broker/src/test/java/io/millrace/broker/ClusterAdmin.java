package io.millrace.broker;

import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.error.ClientException;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest;
import io.millrace.protocol.message.AlterReplicaLogDirsRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ElectLeadersRequest;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.simulator.SimulatedHost;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The administrator of a simulated cluster.
///
/// Elections and moves of replicas are raw requests, because the product's client does not offer
/// them. Each is sent once, and its outcome is ignored.
public final class ClusterAdmin {
  private static final byte PREFERRED = 0;
  private static final byte UNCLEAN = 1;
  private static final int TIMEOUT_MS = 1_000;
  private static final Duration ATTEMPT = Duration.ofMillis(1_500);
  private static final int MAX_RESPONSE = 16 << 20;

  private final SimulatedHost host;
  private final List<Net.Endpoint> nodes;
  private final ConnectionPool pool;
  private final Supplier<List<TopicPartition>> partitions;
  private final int brokers;
  private final int replicas;

  public ClusterAdmin(
      SimulatedHost host,
      List<Net.Endpoint> nodes,
      ClusterHistory history,
      int brokers,
      int replicas) {
    this(host, nodes, history::partitions, brokers, replicas);
  }

  /// @param partitions those that may be moved; never empty
  public ClusterAdmin(
      SimulatedHost host,
      List<Net.Endpoint> nodes,
      Supplier<List<TopicPartition>> partitions,
      int brokers,
      int replicas) {
    this.host = host;
    this.nodes = nodes;
    this.pool = new ConnectionPool(host, host.name(), MAX_RESPONSE);
    this.partitions = partitions;
    this.brokers = brokers;
    this.replicas = replicas;
  }

  /// Creates topics; returns when they exist.
  void create(List<String> topics, int partitions) throws InterruptedException {
    create(topics, partitions, Map::of);
  }

  /// Creates topics, each with the next of `settings`.
  void create(List<String> topics, int partitions, Supplier<Map<String, String>> settings)
      throws InterruptedException {
    try (Client client = new ProductClients(nodes).connect(host)) {
      for (String topic : topics) {
        while (!isCreated(client, new NewTopic(topic, partitions, replicas, settings.get()))) {
          host.clock().sleep(Duration.ofMillis(50));
        }
      }
    }
  }

  private static boolean isCreated(Client client, NewTopic topic) {
    try {
      client.admin().topics().create(topic);
      return true;
    } catch (ClientException.TimedOut e) {
      return false;
    } catch (ClientException.Refused e) {
      return e.code() == ErrorCode.TOPIC_ALREADY_EXISTS;
    }
  }

  private TopicPartition anyPartition(SplittableRandom random) {
    List<TopicPartition> all = partitions.get();
    return all.get(random.nextInt(all.size()));
  }

  private Net.Endpoint anyNode() {
    return nodes.get(host.entropy().nextInt(nodes.size()));
  }

  void electLeaders() {
    electLeaders(PREFERRED);
  }

  /// Triggers unclean elections for leaderless partitions; the new leaders may lack committed
  /// records.
  void electUncleanly() {
    electLeaders(UNCLEAN);
  }

  private void electLeaders(byte type) {
    send(
        "elect leaders",
        this::anyNode,
        ApiKey.ELECT_LEADERS,
        2,
        ElectLeadersRequest.builder()
            .electionType(type)
            .topicPartitions(null)
            .timeoutMs(TIMEOUT_MS)
            .build());
  }

  /// Tells a broker to move one of its replicas to another log directory.
  void moveReplica(Net.Endpoint broker, Path directory, SplittableRandom random) {
    TopicPartition partition = anyPartition(random);
    AlterReplicaLogDirsRequest request =
        AlterReplicaLogDirsRequest.builder()
            .dirs(
                List.of(
                    AlterReplicaLogDirsRequest.AlterReplicaLogDir.builder()
                        .path(directory.toString())
                        .topics(
                            List.of(
                                AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic.builder()
                                    .name(partition.topic())
                                    .partitions(List.of(partition.partition()))
                                    .build()))
                        .build()))
            .build();
    send("move replica", () -> broker, ApiKey.ALTER_REPLICA_LOG_DIRS, 2, request);
  }

  /// Reassigns one key's partition to other replicas, or reorders its replicas.
  void reassign(SplittableRandom random) {
    TopicPartition partition = anyPartition(random);
    TreeMap<Long, Integer> shuffled = new TreeMap<>();
    for (int id = 1; id <= brokers; id++) {
      shuffled.put(random.nextLong(), id);
    }
    reassign(partition, new ArrayList<>(shuffled.values()).subList(0, replicas));
  }

  /// Gives a partition these replicas.
  void reassign(TopicPartition partition, List<Integer> chosen) {
    AlterPartitionReassignmentsRequest request =
        AlterPartitionReassignmentsRequest.builder()
            .timeoutMs(TIMEOUT_MS)
            .topics(
                List.of(
                    AlterPartitionReassignmentsRequest.ReassignableTopic.builder()
                        .name(partition.topic())
                        .partitions(
                            List.of(
                                AlterPartitionReassignmentsRequest.ReassignablePartition.builder()
                                    .partitionIndex(partition.partition())
                                    .replicas(chosen)
                                    .build()))
                        .build()))
            .build();
    send("reassign", this::anyNode, ApiKey.ALTER_PARTITION_REASSIGNMENTS, 0, request);
  }

  private void send(
      String task, Supplier<Net.Endpoint> to, ApiKey api, int version, ApiMessage request) {
    host.tasks()
        .start(
            task,
            () -> {
              try {
                pool.call(
                    to.get(), api, (short) version, request, host.clock().deadlineIn(ATTEMPT));
              } catch (IOException e) {
                // The outcome does not matter.
              }
            });
  }
}
