package io.millrace.client.admin;

import io.millrace.client.cluster.Attempts;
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
import io.millrace.protocol.message.DeleteRecordsRequest;
import io.millrace.protocol.message.DeleteRecordsRequest.DeleteRecordsPartition;
import io.millrace.protocol.message.DeleteRecordsRequest.DeleteRecordsTopic;
import io.millrace.protocol.message.DeleteRecordsResponse;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.DeleteTopicsRequest.DeleteTopicState;
import io.millrace.protocol.message.DeleteTopicsResponse;
import io.millrace.protocol.message.DeleteTopicsResponse.DeletableTopicResult;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.ElectLeadersRequest;
import io.millrace.protocol.message.ElectLeadersResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Lists, creates, changes and deletes topics.
public final class Topics {
  private static final int NEWEST_METADATA = 13;
  private static final int NEWEST_CREATE = 7;
  private static final int NEWEST_DELETE = 6;
  private static final int FIRST_DELETE_BY_ID = 6;
  private static final int NEWEST_PARTITIONS = 3;
  private static final int NEWEST_REASSIGN = 1;
  private static final int NEWEST_ELECT = 2;
  private static final int NEWEST_TRIM = 2;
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
                topic.settings().entrySet().stream()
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
    boolean isNew = find(topic.name()).isEmpty();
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
          .noteCreated(topic.name(), find(topic.name()).map(TopicView::id).orElse(Uuid.ZERO));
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

  /// Deletes a topic with all its records. Millrace keeps it for a while: see [#undelete(String)].
  public void delete(String topic) {
    String what = "deleting topic '" + topic + "'";
    // Delete by id, so that a retry cannot delete a new topic with the same name.
    Uuid id = find(topic).map(TopicView::id).orElse(Uuid.ZERO);
    var answer =
        cluster.changeAtAny(
            what,
            new VersionedRequest(
                ApiKey.DELETE_TOPICS,
                NEWEST_DELETE,
                version -> {
                  var request = DeleteTopicsRequest.builder().timeoutMs(timeoutMs());
                  var one = DeleteTopicState.builder();
                  return version < FIRST_DELETE_BY_ID
                      ? request.topicNames(List.of(topic)).build()
                      : request
                          .topics(
                              List.of(
                                  (id.isZero() ? one.name(topic) : one.name(null).topicId(id))
                                      .build()))
                          .build();
                }),
            DeleteTopicsResponse.class,
            response -> ErrorCode.forCode(response.responses().getFirst().errorCode()));
    DeletableTopicResult result = answer.response().responses().getFirst();
    ErrorCode error = ErrorCode.forCode(result.errorCode());
    boolean isGone =
        error == ErrorCode.UNKNOWN_TOPIC_ID || error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (isGone && answer.isRepeated() && !id.isZero()) {
      // An earlier attempt deleted it.
      cluster.metadata().noteDeleted(topic, id);
      return;
    }
    ClientException.Refused.ensureDone(
        what,
        isGone ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code() : error.code(),
        isGone ? "there is no such topic" : result.errorMessage());
    cluster.metadata().noteDeleted(topic, id);
  }

  /// Returns the deleted topics that can be undeleted, the oldest first. Kafka has none.
  public List<DeletedTopic> listDeleted() {
    return trash.list(null);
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
    Optional<TopicView> live = find(topic);
    if (!trash.isSupported() || (live.isEmpty() && deleted.isEmpty())) {
      delete(topic);
      // The queried broker may not have known the topic yet.
      deleted = trash.list(topic);
    } else {
      live.ifPresent(found -> trash.purge(topic, found.id()));
    }
    deleted.forEach(this::purge);
  }

  /// Deletes a topic from [#listDeleted] for good.
  public void purge(DeletedTopic topic) {
    trash.purge(topic.name(), topic.id());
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
    for (var entry : offsets.entrySet()) {
      TopicPartition partition = entry.getKey();
      DeleteRecordsRequest request =
          DeleteRecordsRequest.builder()
              .topics(
                  List.of(
                      DeleteRecordsTopic.builder()
                          .name(partition.topic())
                          .partitions(
                              List.of(
                                  DeleteRecordsPartition.builder()
                                      .partitionIndex(partition.partition())
                                      .offset(entry.getValue())
                                      .build()))
                          .build()))
              .timeoutMs(timeoutMs())
              .build();
      String what = "deleting records of " + partition;
      Attempts attempts = cluster.attempts(cluster.patience(), what);
      while (!tryTrim(partition, what, request, attempts)) {
        cluster.metadata().refresh();
      }
    }
  }

  /// Makes one attempt. Returns false, after a backoff, if the caller has to retry.
  private boolean tryTrim(
      TopicPartition partition, String what, DeleteRecordsRequest request, Attempts attempts) {
    String reason = "no leader is known";
    IOException cause = null;
    Node leader = cluster.leader(partition);
    if (leader == null) {
      cluster.check(partition);
    } else {
      try {
        DeleteRecordsResponse response =
            (DeleteRecordsResponse)
                cluster.once(
                    leader.endpoint(),
                    VersionedRequest.of(ApiKey.DELETE_RECORDS, NEWEST_TRIM, request));
        ErrorCode error =
            ErrorCode.forCode(response.topics().getFirst().partitions().getFirst().errorCode());
        if (error == ErrorCode.NONE) {
          return true;
        }
        if (!error.isRetriable()) {
          throw ClientException.Refused.because(what, error, null);
        }
        reason = error.toString();
      } catch (IOException e) {
        reason = String.valueOf(e.getMessage());
        cause = e;
      }
    }
    attempts.waitAfter(reason, cause);
    return false;
  }

  /// Returns each partition's size on disk in bytes, summed over its replicas.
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
