package io.millrace.chaos.workload;

import io.millrace.chaos.cluster.ChaosSettings;
import io.millrace.nodes.NodeAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.DuplicateVoterException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.VoterNotFoundException;

/// Queries and changes the cluster through the admin client.
public final class ClusterView implements AutoCloseable {
  private static final long ANSWER_MS = 15_000;

  private final Admin admin;
  private final int nodes;

  public ClusterView(Clients clients, int nodes) {
    this.admin = clients.admin();
    this.nodes = nodes;
  }

  /// A request timed out or failed.
  public static final class NoAnswer extends Exception {
    private static final long serialVersionUID = 1;

    public NoAnswer(String question, Throwable cause) {
      super(question + ": " + cause, cause);
    }
  }

  private static <T> T get(String question, KafkaFuture<T> answer)
      throws NoAnswer, InterruptedException {
    try {
      return answer.get(ANSWER_MS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new NoAnswer(question, e.getCause() == null ? e : e.getCause());
    } catch (TimeoutException e) {
      throw new NoAnswer(question, e);
    }
  }

  /// Waits for the result. If an earlier attempt succeeded but its response was lost, the client's
  /// retry fails with `alreadyDone`, which counts as success.
  private static void getOnce(
      String question, KafkaFuture<Void> answer, Class<? extends Exception> alreadyDone)
      throws NoAnswer, InterruptedException {
    try {
      get(question, answer);
    } catch (NoAnswer e) {
      if (!alreadyDone.isInstance(e.getCause())) {
        throw e;
      }
    }
  }

  /// Waits until all nodes are registered brokers.
  public void awaitBrokers(Duration limit) throws NoAnswer, InterruptedException {
    long deadlineNs = System.nanoTime() + limit.toNanos();
    while (true) {
      NoAnswer last;
      try {
        int found = get("brokers", admin.describeCluster().nodes()).size();
        if (found >= nodes) {
          return;
        }
        last = new NoAnswer("brokers", new IllegalStateException(found + " of " + nodes));
      } catch (NoAnswer e) {
        last = e;
      }
      if (System.nanoTime() > deadlineNs) {
        throw last;
      }
      Thread.sleep(100);
    }
  }

  public void createTopics(ChaosSettings settings) throws NoAnswer, InterruptedException {
    for (String topic : Keys.TOPICS) {
      createTopic(topic, Keys.PARTITIONS, Map.of(), settings);
    }
    int expected = Keys.TOPICS.size() * Keys.PARTITIONS;
    int found = describe().size();
    if (found != expected) {
      throw new NoAnswer(
          "topics", new IllegalStateException(found + " of " + expected + " partitions exist"));
    }
  }

  void createTopic(String topic, int partitions, Map<String, String> own, ChaosSettings settings)
      throws NoAnswer, InterruptedException {
    Map<String, String> all = new HashMap<>(own);
    all.putAll(settings.storage().topicSettings());
    all.put("min.insync.replicas", Integer.toString(settings.minInsyncReplicas()));
    NewTopic wanted =
        new NewTopic(topic, partitions, (short) settings.replicationFactor()).configs(all);
    getOnce(
        "create " + topic, admin.createTopics(List.of(wanted)).all(), TopicExistsException.class);
  }

  void configureGroup(String group, Map<String, String> settings)
      throws NoAnswer, InterruptedException {
    List<AlterConfigOp> changes = new ArrayList<>();
    settings.forEach(
        (name, value) ->
            changes.add(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
    get(
        "configure " + group,
        admin
            .incrementalAlterConfigs(
                Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
            .all());
  }

  /// The lag of a share group in a partition; -1 if it is unknown.
  long shareLag(String group, TopicPartition partition) throws InterruptedException {
    try {
      var wanted =
          Map.of(group, new ListShareGroupOffsetsSpec().topicPartitions(List.of(partition)));
      var found =
          get("lag of " + group, admin.listShareGroupOffsets(wanted).partitionsToOffsetInfo(group))
              .get(partition);
      return found == null ? -1 : found.lag().orElse(-1L);
    } catch (NoAnswer e) {
      return -1;
    }
  }

  /// The first offset on the leader's disk, for the partitions whose leaders answer within a
  /// second.
  Map<TopicPartition, Long> localStartOffsets(List<TopicPartition> partitions) {
    Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
    partitions.forEach(partition -> wanted.put(partition, OffsetSpec.earliestLocal()));
    ListOffsetsResult result = admin.listOffsets(wanted, new ListOffsetsOptions().timeoutMs(1000));
    Map<TopicPartition, Long> starts = new HashMap<>();
    for (TopicPartition partition : partitions) {
      try {
        starts.put(partition, get("local start", result.partitionResult(partition)).offset());
      } catch (NoAnswer _) {
        // The leader has a fault.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    return starts;
  }

  public Map<TopicPartition, TopicPartitionInfo> describe() throws NoAnswer, InterruptedException {
    Map<String, TopicDescription> topics =
        get("describe topics", admin.describeTopics(Keys.TOPICS).allTopicNames());
    Map<TopicPartition, TopicPartitionInfo> partitions = new HashMap<>();
    topics.forEach(
        (topic, description) ->
            description
                .partitions()
                .forEach(
                    info -> partitions.put(new TopicPartition(topic, info.partition()), info)));
    return partitions;
  }

  /// The node that leads the most partitions of the run.
  public Optional<Integer> busiestLeader() throws InterruptedException {
    Map<Integer, Integer> counts = new TreeMap<>();
    try {
      for (TopicPartitionInfo info : describe().values()) {
        Node leader = info.leader();
        if (leader != null && !leader.isEmpty()) {
          counts.merge(leader.id(), 1, Integer::sum);
        }
      }
    } catch (NoAnswer e) {
      return Optional.empty();
    }
    return counts.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
  }

  /// The active controller.
  public Optional<Integer> controller() throws InterruptedException {
    try {
      int leader = quorum().leaderId();
      return leader > 0 ? Optional.of(leader) : Optional.empty();
    } catch (NoAnswer e) {
      return Optional.empty();
    }
  }

  private QuorumInfo quorum() throws NoAnswer, InterruptedException {
    return get("describe quorum", admin.describeMetadataQuorum().quorumInfo());
  }

  /// Removes a voter. Returns the directory id with which it can be added again.
  public Uuid removeVoter(int id) throws NoAnswer, InterruptedException {
    for (QuorumInfo.ReplicaState voter : quorum().voters()) {
      if (voter.replicaId() == id) {
        Uuid directory = voter.replicaDirectoryId();
        getOnce(
            "remove voter " + id,
            admin.removeRaftVoter(id, directory).all(),
            VoterNotFoundException.class);
        return directory;
      }
    }
    throw new NoAnswer("remove voter " + id, new IllegalStateException("it is not a voter"));
  }

  public void addVoter(int id, Uuid directory, NodeAddress address)
      throws NoAnswer, InterruptedException {
    getOnce(
        "add voter " + id,
        admin
            .addRaftVoter(
                id,
                directory,
                new java.util.LinkedHashSet<>(
                    List.of(
                        new RaftVoterEndpoint(
                            "CONTROLLER", address.host(), address.controllerPort()))))
            .all(),
        DuplicateVoterException.class);
  }

  public void reassign(Map<TopicPartition, List<Integer>> targets)
      throws NoAnswer, InterruptedException {
    Map<TopicPartition, Optional<NewPartitionReassignment>> wanted = new HashMap<>();
    targets.forEach(
        (partition, replicas) ->
            wanted.put(partition, Optional.of(new NewPartitionReassignment(replicas))));
    get("reassign", admin.alterPartitionReassignments(wanted).all());
  }

  public boolean isReassigning() throws NoAnswer, InterruptedException {
    return !get("reassignments", admin.listPartitionReassignments().reassignments()).isEmpty();
  }

  /// Describes the partitions whose replicas are not all in sync. Empty if there is none.
  public List<String> underReplicated() throws InterruptedException {
    List<String> found = new ArrayList<>();
    try {
      new TreeMap<>(byName(describe()))
          .forEach(
              (name, info) -> {
                if (info.isr().size() < info.replicas().size() || info.leader() == null) {
                  found.add(name + ": " + info);
                }
              });
    } catch (NoAnswer e) {
      found.add(e.getMessage());
    }
    return found;
  }

  private static Map<String, TopicPartitionInfo> byName(
      Map<TopicPartition, TopicPartitionInfo> partitions) {
    Map<String, TopicPartitionInfo> named = new HashMap<>();
    partitions.forEach((partition, info) -> named.put(partition.toString(), info));
    return named;
  }

  @Override
  public void close() {
    admin.close(Duration.ofSeconds(5));
  }
}
