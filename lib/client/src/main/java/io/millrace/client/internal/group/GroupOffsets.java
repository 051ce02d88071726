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
    boolean hasIds = offsets.values().stream().noneMatch(done -> done.topic().isZero());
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
    return withoutEpochs(committedWithEpochs(partitions));
  }

  /// Returns the committed offsets of these partitions with their leader epochs.
  public Map<TopicPartition, CommitPosition> committedWithEpochs(
      Collection<TopicPartition> partitions) {
    return fetch(topics(partitions), NEWEST_FETCH);
  }

  /// Returns the offset committed for the topic with this id, or -1 if there is none. A cluster
  /// without topic ids in offset fetches goes by the name.
  ///
  /// @throws ClientException.Refused with `UNKNOWN_TOPIC_ID` if the coordinator has no such topic
  public long committed(TopicPartition partition, Uuid topic) {
    var wanted =
        OffsetFetchRequestTopics.builder()
            .name(partition.topic())
            .topicId(topic)
            .partitionIndexes(List.of(partition.partition()));
    return fetch(List.of(wanted.build()), FETCH_WITH_IDS).values().stream()
        .mapToLong(CommitPosition::offset)
        .findFirst()
        .orElse(-1);
  }

  private static Map<TopicPartition, Long> withoutEpochs(
      Map<TopicPartition, CommitPosition> committed) {
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    committed.forEach((partition, done) -> offsets.put(partition, done.offset()));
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
    return withoutEpochs(fetch(null, NEWEST_FETCH));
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

  private Map<TopicPartition, CommitPosition> fetch(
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
    Map<TopicPartition, CommitPosition> offsets = new TreeMap<>();
    for (OffsetFetchResponseTopics topic : group(response).topics()) {
      for (OffsetFetchResponsePartitions partition : topic.partitions()) {
        if (partition.committedOffset() >= 0) {
          offsets.put(
              new TopicPartition(topic.name(), partition.partitionIndex()),
              new CommitPosition(
                  Uuid.ZERO, partition.committedOffset(), partition.committedLeaderEpoch()));
        }
      }
    }
    return offsets;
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
        .filter(each -> each != ErrorCode.NONE)
        .findFirst()
        .orElse(ErrorCode.NONE);
  }
}
