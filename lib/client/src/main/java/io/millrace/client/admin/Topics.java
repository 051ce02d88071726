package io.millrace.client.admin;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import io.millrace.protocol.message.AlterPartitionReassignmentsResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreatePartitionsRequest;
import io.millrace.protocol.message.CreatePartitionsRequest.CreatePartitionsTopic;
import io.millrace.protocol.message.CreatePartitionsResponse;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopicConfig;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.CreateTopicsResponse.CreatableTopicResult;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.ElectLeadersRequest;
import io.millrace.protocol.message.ElectLeadersResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Lists, creates, changes and deletes topics.
public final class Topics {
  private static final int NEWEST_METADATA = 13;
  private static final int NEWEST_CREATE = 7;

  private static final int NEWEST_PARTITIONS = 3;
  private static final int NEWEST_REASSIGN = 1;
  private static final int NEWEST_ELECT = 2;

  private static final int NEWEST_DIRECTORIES = 4;

  private final Cluster cluster;
  private final TrashRequests trash;

  public Topics(Cluster cluster) {
    this.cluster = cluster;
    this.trash = new TrashRequests(cluster);
  }

  /// Returns all topics, sorted by name.
  public List<TopicView> list() {
    MetadataRequest request =
        MetadataRequest.builder().topics(null).allowAutoTopicCreation(false).build();
    MetadataResponse response =
        cluster.atAny(
            "listing topics",
            VersionedRequest.of(ApiKey.METADATA, NEWEST_METADATA, request),
            MetadataResponse.class,
            Cluster::wholeError);
    return response.topics().stream()
        .map(TopicView::of)
        .sorted((a, b) -> a.name().compareTo(b.name()))
        .toList();
  }

  /// Creates a topic.
  public void create(NewTopic topic) {
    CreatableTopic wanted =
        CreatableTopic.builder()
            .name(topic.name())
            .numPartitions(topic.partitions())
            .replicationFactor((short) topic.replicas())
            .configs(
                new TreeMap<>(topic.settings())
                    .entrySet().stream()
                        .map(
                            setting ->
                                CreatableTopicConfig.builder()
                                    .name(setting.getKey())
                                    .value(setting.getValue())
                                    .build())
                        .toList())
            .build();
    CreateTopicsRequest request =
        CreateTopicsRequest.builder().topics(List.of(wanted)).timeoutMs(timeoutMs()).build();
    String what = "creating topic '" + topic.name() + "'";
    boolean isNew = findCurrent(topic.name()).isEmpty();
    var answer =
        cluster.changeAtAny(
            what,
            VersionedRequest.of(ApiKey.CREATE_TOPICS, NEWEST_CREATE, request),
            CreateTopicsResponse.class,
            response -> ErrorCode.forCode(response.topics().getFirst().errorCode()));
    CreatableTopicResult result = answer.response().topics().getFirst();
    if (result.errorCode() == ErrorCode.TOPIC_ALREADY_EXISTS.code()
        && answer.isRepeated()
        && isNew) {
      // An earlier attempt created it.
      cluster
          .metadata()
          .noteCreated(
              topic.name(), findCurrent(topic.name()).map(TopicView::id).orElse(Uuid.ZERO));
      return;
    }
    ClientException.Refused.ensureDone(what, result.errorCode(), result.errorMessage());
    cluster.metadata().noteCreated(topic.name(), result.topicId());
  }

  private int timeoutMs() {
    return (int) cluster.settings().requestTimeout().toMillis();
  }

  /// Looks up a topic by name; empty if the queried broker does not know it.
  private Optional<TopicView> find(String topic) {
    MetadataRequest request =
        MetadataRequest.builder()
            .topics(List.of(MetadataRequest.MetadataRequestTopic.builder().name(topic).build()))
            .allowAutoTopicCreation(false)
            .build();
    return cluster
        .atAny(
            "looking for topic '" + topic + "'",
            VersionedRequest.of(ApiKey.METADATA, NEWEST_METADATA, request),
            MetadataResponse.class,
            Cluster::wholeError)
        .topics()
        .stream()
        .filter(found -> found.errorCode() == ErrorCode.NONE.code())
        .map(TopicView::of)
        .findFirst();
  }

  /// Ignores a topic that this client has deleted, which a broker that lags may still list.
  private Optional<TopicView> findCurrent(String topic) {
    return find(topic).filter(found -> !cluster.metadata().isDeleted(found));
  }

  /// Deletes a topic with all its records. Millrace keeps it for a while: see [#undelete(String)].
  public void delete(String topic) {
    SortedMap<String, ClientException.Refused> refusals =
        findCurrent(topic)
            .map(found -> deleteAll(List.of(found)))
            .orElseGet(() -> new DeleteRequests(cluster).delete(Map.of(topic, Uuid.ZERO)));
    if (!refusals.isEmpty()) {
      throw refusals.firstEntry().getValue();
    }
  }

  /// Deletes topics from [#list], with few requests. Returns why some were not deleted, by their
  /// names.
  public SortedMap<String, ClientException.Refused> deleteAll(Collection<TopicView> topics) {
    Map<String, Uuid> ids = new TreeMap<>();
    topics.forEach(topic -> ids.put(topic.name(), topic.id()));
    SortedMap<String, ClientException.Refused> refusals = new DeleteRequests(cluster).delete(ids);
    topics.stream()
        .filter(topic -> !refusals.containsKey(topic.name()))
        .forEach(cluster.metadata()::noteGone);
    return refusals;
  }

  /// Returns why a topic that is deleted now could not be undeleted; empty if it could, or if the
  /// broker does not say.
  public Optional<String> whyDeletionIsFinal() {
    return trash.whyNothingIsKept();
  }

  /// Returns the deleted topics that can be undeleted, the oldest first. Kafka has none.
  public List<DeletedTopic> listDeleted() {
    return trash.list(null);
  }

  /// Like [#listDeleted], for code that acts on the list. It includes every deletion so far, so it
  /// fails while the cluster has no controller.
  public List<DeletedTopic> listLatestDeleted() {
    return trash.listLatest();
  }

  /// Brings back a deleted topic with its records, its settings and the offsets of its groups. It
  /// is refused if several deleted topics have this name, or if the name is in use.
  public void undelete(String topic) {
    trash.undelete(trash.only(topic), topic);
  }

  /// Brings back the one deleted topic with this name under another name.
  public void undelete(String topic, String newName) {
    trash.undelete(trash.only(topic), newName);
  }

  /// Brings back a topic from [#listDeleted], under its own name or another.
  public void undelete(DeletedTopic topic, String name) {
    trash.undelete(topic, name);
  }

  /// Deletes a topic for good, and all deleted topics that had its name.
  public void purge(String topic) {
    List<DeletedTopic> deleted = trash.list(topic);
    Optional<TopicView> live = trash.isSupported() ? findCurrent(topic) : Optional.empty();
    if (live.isPresent()) {
      trash.purge(topic, live.get().id(), false);
      cluster.metadata().noteGone(live.get());
    } else {
      // The queried broker may not know the topic yet.
      try {
        delete(topic);
        deleted = trash.list(topic);
      } catch (ClientException.Refused e) {
        if (deleted.isEmpty() || e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
          throw e;
        }
      }
    }
    deleted.forEach(each -> trash.purge(topic, each.id(), false));
  }

  /// Deletes a topic from [#listDeleted] for good. Fails if it has been undeleted since.
  public void purge(DeletedTopic topic) {
    trash.purge(topic.name(), topic.id(), true);
  }

  /// Increases a topic's partition count. Afterwards a key may map to a different partition.
  public void grow(String topic, int partitions) {
    CreatePartitionsRequest request =
        CreatePartitionsRequest.builder()
            .topics(
                List.of(
                    CreatePartitionsTopic.builder()
                        .name(topic)
                        .count(partitions)
                        .assignments(null)
                        .build()))
            .timeoutMs(timeoutMs())
            .build();
    String what = "giving topic '" + topic + "' " + partitions + " partitions";
    boolean isMore = count(topic) < partitions;
    var answer =
        cluster.changeAtAny(
            what,
            VersionedRequest.of(ApiKey.CREATE_PARTITIONS, NEWEST_PARTITIONS, request),
            CreatePartitionsResponse.class,
            response -> ErrorCode.forCode(response.results().getFirst().errorCode()));
    var result = answer.response().results().getFirst();
    if (result.errorCode() == ErrorCode.INVALID_PARTITIONS.code()
        && answer.isRepeated()
        && isMore
        && count(topic) == partitions) {
      return; // An earlier attempt created them.
    }
    ClientException.Refused.ensureDone(what, result.errorCode(), result.errorMessage());
  }

  private int count(String topic) {
    return find(topic).map(view -> view.partitions().size()).orElse(0);
  }

  /// Makes an in-sync replica the partition's preferred leader, and elects it.
  public void lead(TopicPartition partition, int node) {
    String what = "making node " + node + " the leader of " + partition;
    List<Integer> replicas = replicas(partition);
    if (!replicas.contains(node)) {
      throw ClientException.Refused.because(
          what, ErrorCode.INVALID_REPLICA_ASSIGNMENT, "its replicas are on " + replicas);
    }
    List<Integer> order = new ArrayList<>(List.of(node));
    replicas.stream().filter(id -> id != node).forEach(order::add);
    prefer(partition, order, what);
    ElectLeadersRequest request =
        ElectLeadersRequest.builder()
            .topicPartitions(
                List.of(
                    ElectLeadersRequest.TopicPartitions.builder()
                        .topic(partition.topic())
                        .partitions(List.of(partition.partition()))
                        .build()))
            .timeoutMs(timeoutMs())
            .build();
    var result =
        cluster
            .atAny(
                what,
                VersionedRequest.of(ApiKey.ELECT_LEADERS, NEWEST_ELECT, request),
                ElectLeadersResponse.class,
                answer -> ErrorCode.forCode(answer.errorCode()))
            .replicaElectionResults()
            .getFirst()
            .partitionResult()
            .getFirst();
    if (result.errorCode() != ErrorCode.ELECTION_NOT_NEEDED.code()) {
      ClientException.Refused.ensureDone(what, result.errorCode(), result.errorMessage());
    }
  }

  private List<Integer> replicas(TopicPartition partition) {
    return find(partition.topic())
        .map(topic -> topic.partition(partition.partition()).replicas())
        .orElse(List.of());
  }

  private void prefer(TopicPartition partition, List<Integer> replicas, String what) {
    AlterPartitionReassignmentsRequest request =
        AlterPartitionReassignmentsRequest.builder()
            .topics(
                List.of(
                    ReassignableTopic.builder()
                        .name(partition.topic())
                        .partitions(
                            List.of(
                                ReassignablePartition.builder()
                                    .partitionIndex(partition.partition())
                                    .replicas(replicas)
                                    .build()))
                        .build()))
            .timeoutMs(timeoutMs())
            .build();
    AlterPartitionReassignmentsResponse response =
        cluster.atAny(
            what,
            VersionedRequest.of(ApiKey.ALTER_PARTITION_REASSIGNMENTS, NEWEST_REASSIGN, request),
            AlterPartitionReassignmentsResponse.class,
            answer -> ErrorCode.forCode(answer.errorCode()));
    ClientException.Refused.ensureDone(what, response.errorCode(), response.errorMessage());
    var result = response.responses().getFirst().partitions().getFirst();
    ClientException.Refused.ensureDone(what, result.errorCode(), result.errorMessage());
  }

  /// Deletes the records before these offsets.
  public void trim(Map<TopicPartition, Long> offsets) {
    new TrimRequests(cluster).trim(offsets);
  }

  /// Returns each partition's size on disk in bytes, summed over its replicas. It is empty without
  /// the permission to describe the cluster.
  public Map<TopicPartition, Long> sizes() {
    Map<TopicPartition, Long> sizes = new TreeMap<>();
    List<Node> nodes = new ArrayList<>(cluster.nodes());
    for (Node node : nodes) {
      DescribeLogDirsResponse response =
          cluster.at(
              node.id(),
              "asking node " + node.id() + " for the sizes of its logs",
              VersionedRequest.of(
                  ApiKey.DESCRIBE_LOG_DIRS,
                  NEWEST_DIRECTORIES,
                  DescribeLogDirsRequest.builder().topics(null).build()),
              DescribeLogDirsResponse.class,
              answer -> ErrorCode.forCode(answer.errorCode()));
      response.results().stream()
          .flatMap(directory -> directory.topics().stream())
          .forEach(
              topic ->
                  topic
                      .partitions()
                      .forEach(
                          partition ->
                              sizes.merge(
                                  new TopicPartition(topic.name(), partition.partitionIndex()),
                                  partition.partitionSize(),
                                  Long::sum)));
    }
    return sizes;
  }
}
