package io.millrace.client.internal.group;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.CoordinatorKind;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.cluster.TopicIdentity;
import io.millrace.client.internal.group.Membership.Member;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import io.millrace.protocol.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import io.millrace.protocol.message.OffsetCommitResponse;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.millrace.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import io.millrace.protocol.message.OffsetFetchResponse;
import io.millrace.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import io.millrace.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import io.millrace.protocol.message.OffsetFetchResponse.OffsetFetchResponseTopics;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Commits and fetches a group's offsets. A committed offset is the next one to read.
public final class GroupOffsets {
  private static final int NEWEST_COMMIT = 10;
  private static final int LAST_COMMIT_WITH_NAMES = 9;

  /// The last version that identifies topics by name.
  private static final int NEWEST_FETCH = 9;

  private static final int FETCH_WITH_IDS = 10;
  private static final int FIRST_WITH_GROUPS = 8;

  private final Cluster cluster;
  private final String groupId;

  public GroupOffsets(Cluster cluster, String groupId) {
    this.cluster = cluster;
    this.groupId = groupId;
  }

  public String groupId() {
    return groupId;
  }

  /// Commits offsets by topic name. Returns the membership error if the coordinator rejects this
  /// member, and otherwise `NONE`.
  ///
  /// @throws ClientException if the commit fails for another reason, or no broker responds
  public ErrorCode commit(
      Map<TopicPartition, Long> offsets, Member member, @Nullable String instanceId) {
    Map<TopicPartition, CommitPosition> done = new TreeMap<>();
    offsets.forEach(
        (partition, offset) -> done.put(partition, new CommitPosition(Uuid.ZERO, offset)));
    return commitRead(done, member, instanceId);
  }

  /// Commits offsets with their topic ids and leader epochs. Clusters that support topic ids in
  /// commits reject offsets of a deleted topic.
  public ErrorCode commitRead(
      Map<TopicPartition, CommitPosition> offsets, Member member, @Nullable String instanceId) {
    if (offsets.isEmpty()) {
      return ErrorCode.NONE;
    }
    boolean hasIds = CommitPosition.haveTopicIds(offsets.values());
    OffsetCommitRequest request =
        OffsetCommitRequest.builder()
            .groupId(groupId)
            .memberId(member.id())
            .generationIdOrMemberEpoch(member.epoch())
            .groupInstanceId(instanceId)
            .topics(
                ByTopic.list(
                    offsets.entrySet(),
                    each -> new TopicIdentity(each.getKey().topic(), each.getValue().topic()),
                    GroupOffsets::partition,
                    (topic, partitions) ->
                        OffsetCommitRequestTopic.builder()
                            .name(topic.name())
                            .topicId(topic.id())
                            .partitions(partitions)
                            .build()))
            .build();
    String what = "committing offsets of group '" + groupId + "'";
    OffsetCommitResponse response =
        cluster.atCoordinator(
            CoordinatorKind.GROUP,
            groupId,
            what,
            VersionedRequest.of(
                ApiKey.OFFSET_COMMIT, hasIds ? NEWEST_COMMIT : LAST_COMMIT_WITH_NAMES, request),
            OffsetCommitResponse.class,
            GroupOffsets::error);
    ErrorCode error = error(response);
    if (error == ErrorCode.NONE || isAboutMembership(error)) {
      return error;
    }
    throw ClientException.Refused.because(what, error, null);
  }

  private static OffsetCommitRequestPartition partition(
      Map.Entry<TopicPartition, CommitPosition> done) {
    return OffsetCommitRequestPartition.builder()
        .partitionIndex(done.getKey().partition())
        .committedOffset(done.getValue().offset())
        .committedLeaderEpoch(done.getValue().leaderEpoch())
        .committedMetadata("")
        .build();
  }

  private static ErrorCode error(OffsetCommitResponse response) {
    return response.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .map(partition -> ErrorCode.forCode(partition.errorCode()))
        .filter(error -> error != ErrorCode.NONE)
        .findFirst()
        .orElse(ErrorCode.NONE);
  }

  /// Whether the error means that this member's id or epoch is not current.
  static boolean isAboutMembership(ErrorCode error) {
    return switch (error) {
      case STALE_MEMBER_EPOCH,
          FENCED_MEMBER_EPOCH,
          UNKNOWN_MEMBER_ID,
          ILLEGAL_GENERATION,
          REBALANCE_IN_PROGRESS,
          FENCED_INSTANCE_ID ->
          true;
      default -> false;
    };
  }

  /// Returns the committed offsets of these partitions, omitting partitions without one.
  public Map<TopicPartition, Long> committed(Collection<TopicPartition> partitions) {
    return committedByName(topics(partitions));
  }

  /// Returns the offsets committed for the topics with these ids, or offset -1 where there is none.
  /// Omits a topic that the coordinator does not have, and then refreshes the metadata. A cluster
  /// without topic ids in offset fetches goes by the names.
  public Map<TopicPartition, CommitPosition> committedByTopicId(
      Map<TopicPartition, Uuid> partitions) {
    Map<Uuid, String> names = new HashMap<>();
    partitions.forEach((partition, id) -> names.put(id, partition.topic()));
    List<OffsetFetchRequestTopics> wanted =
        ByTopic.list(
            partitions.entrySet(),
            each -> new TopicIdentity(each.getKey().topic(), each.getValue()),
            each -> each.getKey().partition(),
            (topic, indexes) ->
                OffsetFetchRequestTopics.builder()
                    .name(topic.name())
                    .topicId(topic.id())
                    .partitionIndexes(indexes)
                    .build());
    Map<TopicPartition, CommitPosition> offsets = new TreeMap<>();
    partitions.forEach((partition, id) -> offsets.put(partition, new CommitPosition(id, -1)));
    for (var topic : fetch(wanted, names.containsKey(Uuid.ZERO) ? NEWEST_FETCH : FETCH_WITH_IDS)) {
      String name =
          topic.topicId().isZero() ? topic.name() : names.getOrDefault(topic.topicId(), "");
      for (OffsetFetchResponsePartitions found : topic.partitions()) {
        offsets.computeIfPresent(
            new TopicPartition(name, found.partitionIndex()),
            (partition, none) ->
                found.errorCode() == ErrorCode.UNKNOWN_TOPIC_ID.code()
                    ? null
                    : new CommitPosition(
                        none.topic(), found.committedOffset(), found.committedLeaderEpoch()));
      }
    }
    if (offsets.size() < partitions.size()) {
      cluster.metadata().refresh();
    }
    return offsets;
  }

  private Map<TopicPartition, Long> committedByName(
      @Nullable List<OffsetFetchRequestTopics> topics) {
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    for (OffsetFetchResponseTopics topic : fetch(topics, NEWEST_FETCH)) {
      for (OffsetFetchResponsePartitions partition : topic.partitions()) {
        if (partition.committedOffset() >= 0) {
          offsets.put(
              new TopicPartition(topic.name(), partition.partitionIndex()),
              partition.committedOffset());
        }
      }
    }
    return offsets;
  }

  private static List<OffsetFetchRequestTopics> topics(Collection<TopicPartition> partitions) {
    return ByTopic.indexes(
        partitions,
        (name, indexes) ->
            OffsetFetchRequestTopics.builder().name(name).partitionIndexes(indexes).build());
  }

  /// Returns all committed offsets.
  public Map<TopicPartition, Long> committed() {
    return committedByName(null);
  }

  /// Returns the topics for which the group has offsets, without waiting for open transactions.
  /// Returns none if the coordinator refuses; joining the group reports that error.
  public Set<String> topicsWithOffsets() {
    OffsetFetchResponse response =
        ask(null, NEWEST_FETCH, answer -> ErrorCode.forCode(group(answer).errorCode()));
    Set<String> names = new TreeSet<>();
    for (OffsetFetchResponseTopics topic : group(response).topics()) {
      for (OffsetFetchResponsePartitions partition : topic.partitions()) {
        if (partition.committedOffset() >= 0
            || partition.errorCode() == ErrorCode.UNSTABLE_OFFSET_COMMIT.code()) {
          names.add(topic.name());
        }
      }
    }
    return names;
  }

  /// Returns the partitions with an unstable offset, one that is part of an open transaction. Their
  /// start offset depends on its outcome.
  public Set<TopicPartition> unstable(Collection<TopicPartition> partitions) {
    OffsetFetchResponse response =
        ask(
            topics(partitions),
            NEWEST_FETCH,
            answer -> ErrorCode.forCode(group(answer).errorCode()));
    Set<TopicPartition> undecided = new TreeSet<>();
    for (OffsetFetchResponseTopics topic : group(response).topics()) {
      for (OffsetFetchResponsePartitions partition : topic.partitions()) {
        if (partition.errorCode() == ErrorCode.UNSTABLE_OFFSET_COMMIT.code()) {
          undecided.add(new TopicPartition(topic.name(), partition.partitionIndex()));
        }
      }
    }
    return undecided;
  }

  private OffsetFetchResponse ask(
      @Nullable List<OffsetFetchRequestTopics> topics,
      int newest,
      Function<OffsetFetchResponse, ErrorCode> error) {
    return cluster.atCoordinator(
        CoordinatorKind.GROUP,
        groupId,
        asking(),
        new VersionedRequest(ApiKey.OFFSET_FETCH, newest, version -> request(version, topics)),
        OffsetFetchResponse.class,
        error);
  }

  private String asking() {
    return "asking for the offsets of group '" + groupId + "'";
  }

  private List<OffsetFetchResponseTopics> fetch(
      @Nullable List<OffsetFetchRequestTopics> topics, int newest) {
    OffsetFetchResponse response =
        ask(
            topics,
            newest,
            answer -> {
              ErrorCode error = error(answer);
              // Retry until the transaction that holds these offsets has ended.
              return error == ErrorCode.UNSTABLE_OFFSET_COMMIT
                  ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
                  : error;
            });
    ErrorCode error = error(response);
    if (error != ErrorCode.NONE) {
      throw ClientException.Refused.because(asking(), error, null);
    }
    return group(response).topics();
  }

  private OffsetFetchRequest request(int version, @Nullable List<OffsetFetchRequestTopics> topics) {
    if (version < FIRST_WITH_GROUPS) {
      throw new ClientException.Refused(
          ErrorCode.UNSUPPORTED_VERSION, "the cluster is older than Apache Kafka 3.0");
    }
    var group = OffsetFetchRequestGroup.builder().groupId(groupId).topics(topics);
    return OffsetFetchRequest.builder().requireStable(true).groups(List.of(group.build())).build();
  }

  private static OffsetFetchResponseGroup group(OffsetFetchResponse response) {
    return response.groups().getFirst();
  }

  private static ErrorCode error(OffsetFetchResponse response) {
    OffsetFetchResponseGroup group = group(response);
    ErrorCode error = ErrorCode.forCode(group.errorCode());
    if (error != ErrorCode.NONE) {
      return error;
    }
    return group.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .map(partition -> ErrorCode.forCode(partition.errorCode()))
        .filter(each -> each != ErrorCode.NONE && each != ErrorCode.UNKNOWN_TOPIC_ID)
        .findFirst()
        .orElse(ErrorCode.NONE);
  }
}
