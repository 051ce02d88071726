package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.Groups;
import io.millrace.coordinator.group.context.RecordSizes;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.OffsetDeleteRequest;
import io.millrace.protocol.message.OffsetDeleteResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Removes offsets when their retention expires, when their topic was deleted, and on request.
/// Removes groups that have nothing left.
///
/// A group may have any number of offsets, so the work is done in steps. Each step writes a limited
/// number of tombstones and sets a timeout for the next, so that other commands get their turn.
public final class OffsetRemoval {
  private static final String EXPIRY = "offset-expiry";
  private static final String DELETED_TOPICS = "offsets-of-deleted-topics";

  /// The maximum number of groups that one step checks.
  private static final int GROUPS_PER_STEP = 1_000;

  private final GroupContext<OffsetTimeout> context;
  private final OffsetTable offsets;
  private final OffsetMoves moves;

  /// Topics whose offsets are still to be removed. If the topic exists, only offsets of partitions
  /// that it does not have are removed.
  private final ArrayDeque<DeletedTopic> deletedTopics = new ArrayDeque<>();

  private String nextGroup = "";

  /// Groups that are being deleted in several steps. No member may join until that is done, because
  /// an interrupted deletion would leave some of their offsets.
  private final TreeSet<String> deleting = new TreeSet<>();

  private long deletions;

  /// @param isLongGone whether offsets without a topic id belong to a later topic with the same
  ///   name
  private record DeletedTopic(String name, Uuid id, boolean isLongGone) {
    boolean isFor(CommittedOffset offset) {
      return isLongGone ? offset.topicId().equals(id) : offset.isOf(id);
    }
  }

  OffsetRemoval(GroupContext<OffsetTimeout> context, OffsetTable offsets, OffsetMoves moves) {
    this.moves = moves;
    this.context = context;
    this.offsets = offsets;
  }

  /// The tombstones of a step.
  private static final class Chunk {
    final List<StateRecord> records = new ArrayList<>();
    private final long maxBytes;
    private long bytes;

    Chunk(long maxBytes) {
      this.maxBytes = maxBytes;
    }

    void add(StateRecord tombstone) {
      records.add(tombstone);
      bytes += CommittedOffset.sizeOf(tombstone);
    }

    void addGroup(Group group) {
      List<StateRecord> tombstones = group.tombstones();
      records.addAll(tombstones);
      bytes += tombstones.size() * (RecordSizes.OVERHEAD + RecordSizes.ofText(group.id()));
    }

    boolean isFull() {
      return bytes >= maxBytes;
    }
  }

  /// Topics may have been deleted while this partition had no leader or was loading.
  void begin() {
    scheduleExpiry();
    ClusterImage image = context.image();
    List<DeletedTopic> gone = new ArrayList<>();
    offsets
        .topicIds()
        .forEach(
            (id, name) -> {
              if (!image.topics().isKept(id)) {
                gone.add(new DeletedTopic(name, id, true));
              }
            });
    offsets
        .lastPartitions()
        .forEach(
            (name, last) -> {
              Topic topic = image.topic(name).orElse(null);
              if (topic != null && last >= topic.partitionCount()) {
                gone.add(new DeletedTopic(name, topic.id(), false));
              }
            });
    remove(gone);
  }

  private void scheduleExpiry() {
    Duration interval =
        context.settings().broker().get(BrokerKeys.OFFSETS_RETENTION_CHECK_INTERVAL_MS);
    context.timeouts().set(EXPIRY, interval, new OffsetTimeout.Expiry(""));
  }

  /// Schedules the next step of a long operation.
  private void scheduleStep(String name, OffsetTimeout next) {
    context.timeouts().set(name, Duration.ZERO, next);
  }

  Decision<?> onTimeout(OffsetTimeout timeout, Now now) {
    return switch (timeout) {
      case OffsetTimeout.Expiry(String from) -> expire(from, now);
      case OffsetTimeout.DeletedTopics _ -> removeDeleted();
      case OffsetTimeout.Moves step -> moves.step(step);
      case OffsetTimeout.GroupDeletion(String groupId, Answer<ErrorCode> answer) ->
          deleteGroup(groupId, answer);
    };
  }

  /// Removes expired offsets, beginning with the group `from`.
  private Decision<Void> expire(String from, Now now) {
    Chunk chunk = new Chunk(context.maxStepBytes());
    int visited = 0;
    for (Group group : context.groups().from(from)) {
      boolean isNothingLeft = expire(group, now, chunk);
      if (isNothingLeft && group.isUnused()) {
        chunk.addGroup(group);
      }
      visited++;
      if (chunk.isFull() || visited == GROUPS_PER_STEP) {
        // The group that has filled the chunk may have more.
        String next = chunk.isFull() ? group.id() : group.id() + "\0";
        return Decision.write(chunk.records)
            .changing(() -> scheduleStep(EXPIRY, new OffsetTimeout.Expiry(next)));
      }
    }
    return Decision.write(chunk.records).changing(this::scheduleExpiry);
  }

  /// Adds tombstones for the expired offsets of a group. Returns whether the group has no others.
  private boolean expire(Group group, Now now, Chunk chunk) {
    boolean isNothingLeft = offsets.pendingOf(group.id()).isEmpty();
    Config config = context.settings().broker();
    long retentionMs = config.get(BrokerKeys.OFFSETS_RETENTION_MINUTES).toMillis();
    String topic = "";
    boolean isSubscribed = false;
    for (OffsetTable.Entry entry : offsets.of(group.id())) {
      if (!entry.topic().equals(topic)) {
        topic = entry.topic();
        isSubscribed = group.isSubscribedTo(topic);
      }
      if (!isSubscribed
          && !chunk.isFull()
          && isExpired(group, entry.offset(), now.wallMs(), retentionMs)
          && !offsets.isPending(group.id(), topic, entry.partition())
          && !OffsetMoves.isParked(topic)) {
        chunk.add(CommittedOffset.tombstone(group.id(), topic, entry.partition()));
      } else {
        isNothingLeft = false;
      }
    }
    return isNothingLeft;
  }

  private static boolean isExpired(
      Group group, CommittedOffset offset, long nowMs, long retentionMs) {
    OptionalLong start = group.retentionStartMs(offset.commitMs());
    if (start.isEmpty()) {
      return false;
    }
    return offset.expireMs() < 0
        ? nowMs - start.getAsLong() >= retentionMs
        : nowMs >= offset.expireMs();
  }

  void onTopicsDeleted(List<Topic> topics) {
    // The offsets of topics in the trash are moved instead.
    remove(
        topics.stream()
            .filter(topic -> !context.image().topics().isKept(topic.id()))
            .map(topic -> new DeletedTopic(topic.name(), topic.id(), false))
            .toList());
  }

  private void remove(List<DeletedTopic> topics) {
    if (!topics.isEmpty()) {
      deletedTopics.addAll(topics);
      scheduleStep(DELETED_TOPICS, new OffsetTimeout.DeletedTopics());
    }
  }

  private Decision<Void> removeDeleted() {
    DeletedTopic topic = deletedTopics.peek();
    if (topic == null) {
      return Decision.none();
    }
    Chunk chunk = new Chunk(context.maxStepBytes());
    int visited = 0;
    String next = null;
    for (Group group : context.groups().from(nextGroup)) {
      removeDeleted(group.id(), topic, chunk);
      visited++;
      if (chunk.isFull() || visited == GROUPS_PER_STEP) {
        next = chunk.isFull() ? group.id() : group.id() + "\0";
        break;
      }
    }
    String reached = next;
    return Decision.write(chunk.records).changing(() -> scheduleNextTopicStep(reached));
  }

  /// Sets a timeout for the next step.
  ///
  /// @param next the group with which the first of the topics continues; null if the topic is done
  private void scheduleNextTopicStep(@Nullable String next) {
    nextGroup = next == null ? "" : next;
    if (next == null) {
      deletedTopics.remove();
    }
    if (!deletedTopics.isEmpty()) {
      scheduleStep(DELETED_TOPICS, new OffsetTimeout.DeletedTopics());
    }
  }

  /// Adds tombstones for the offsets that a group has for a deleted topic. A new topic with the
  /// same name keeps its offsets, also those of open transactions, which a tombstone would remove
  /// too.
  private void removeDeleted(String groupId, DeletedTopic topic, Chunk chunk) {
    // Partitions may have been added to the topic since this work began.
    int partitionCount = context.image().topic(topic.id()).map(Topic::partitionCount).orElse(0);
    SortedSet<Integer> partitions = new TreeSet<>();
    for (OffsetTable.Entry entry : offsets.of(groupId, topic.name())) {
      if (entry.partition() >= partitionCount && topic.isFor(entry.offset())) {
        partitions.add(entry.partition());
      }
    }
    for (OffsetTable.GroupPartition place : offsets.pendingOf(groupId)) {
      if (place.topic().equals(topic.name())) {
        if (place.partition() >= partitionCount
            && offsets.pendingAt(place).stream().allMatch(topic::isFor)) {
          partitions.add(place.partition());
        } else {
          partitions.remove(place.partition());
        }
      }
    }
    for (int partition : partitions) {
      if (!chunk.isFull()) {
        chunk.add(CommittedOffset.tombstone(groupId, topic.name(), partition));
      }
    }
  }

  /// Removes groups that have neither members nor offsets, the oldest first, without waiting for
  /// the next check of the retention.
  public Decision<Void> removeUnused(Now now) {
    Chunk chunk = new Chunk(context.maxStepBytes());
    List<String> seen = new ArrayList<>();
    int removed = 0;
    for (String id : context.groups().emptied()) {
      if (chunk.isFull() || removed == GROUPS_PER_STEP) {
        break;
      }
      seen.add(id);
      Group group = context.groups().find(id);
      if (group != null && group.isUnused() && !offsets.has(id)) {
        chunk.addGroup(group);
        removed++;
      }
    }
    int count = removed;
    return Decision.write(chunk.records)
        .changing(
            () -> {
              context.groups().noteSeen(seen);
              context.budget().noteEvictions(count, "groups without members and offsets", now);
            });
  }

  /// Whether a group is being deleted. Joining members must wait.
  public boolean isDeleting(String groupId) {
    return deleting.contains(groupId);
  }

  /// Deletes a group and its offsets, if it has no members.
  public Decision<ErrorCode> deleteGroup(String groupId) {
    return deleteGroup(groupId, null);
  }

  private Decision<ErrorCode> deleteGroup(String groupId, @Nullable Answer<ErrorCode> opened) {
    Group group = context.groups().find(groupId);
    ErrorCode error = group == null ? ErrorCode.GROUP_ID_NOT_FOUND : group.checkDelete();
    if (group == null || error != ErrorCode.NONE) {
      return answer(groupId, List.of(), error, opened);
    }
    Chunk chunk = new Chunk(context.maxStepBytes());
    if (!addAll(groupId, chunk)) {
      Answer<ErrorCode> answer = opened == null ? context.answers().open() : opened;
      OffsetTimeout rest = new OffsetTimeout.GroupDeletion(groupId, answer);
      return Decision.later(chunk.records, answer)
          .changing(
              () -> {
                deleting.add(groupId);
                scheduleStep("delete-group-" + deletions++, rest);
              });
    }
    chunk.addGroup(group);
    return answer(groupId, chunk.records, ErrorCode.NONE, opened);
  }

  private Decision<ErrorCode> answer(
      String groupId,
      List<StateRecord> records,
      ErrorCode error,
      @Nullable Answer<ErrorCode> opened) {
    if (opened == null) {
      return Decision.of(records, error);
    }
    return Decision.later(records, opened)
        .changing(
            () -> {
              deleting.remove(groupId);
              opened.complete(error);
            });
  }

  /// Adds tombstones for all offsets of a group. Returns false if they do not all fit into the
  /// chunk.
  private boolean addAll(String groupId, Chunk chunk) {
    for (OffsetTable.Entry entry : offsets.of(groupId)) {
      if (chunk.isFull()) {
        return false;
      }
      chunk.add(CommittedOffset.tombstone(groupId, entry.topic(), entry.partition()));
    }
    for (OffsetTable.GroupPartition place : offsets.pendingOf(groupId)) {
      if (chunk.isFull()) {
        return false;
      }
      if (offsets.find(groupId, place.topic(), place.partition()) == null) {
        chunk.add(CommittedOffset.tombstone(groupId, place.topic(), place.partition()));
      }
    }
    return true;
  }

  /// Deletes offsets of topics that no member reads (KIP-496).
  public Decision<OffsetDeleteResponse> deleteOffsets(OffsetDeleteRequest request) {
    String groupId = request.groupId();
    if (!Groups.isValidId(groupId)) {
      return refuse(ErrorCode.INVALID_GROUP_ID);
    }
    Group group = context.groups().find(groupId);
    ErrorCode refusal = group == null ? ErrorCode.GROUP_ID_NOT_FOUND : group.checkOffsetDelete();
    if (group == null || refusal != ErrorCode.NONE) {
      return refuse(refusal);
    }
    List<StateRecord> records = new ArrayList<>();
    long bytes = 0;
    List<OffsetDeleteResponse.OffsetDeleteResponseTopic> topics = new ArrayList<>();
    ClusterImage image = context.image();
    for (OffsetDeleteRequest.OffsetDeleteRequestTopic topic : request.topics()) {
      int partitionCount = image.topic(topic.name()).map(Topic::partitionCount).orElse(0);
      ErrorCode ofTopic =
          group.isSubscribedTo(topic.name()) ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : ErrorCode.NONE;
      List<OffsetDeleteResponse.OffsetDeleteResponsePartition> partitions = new ArrayList<>();
      for (var partition : topic.partitions()) {
        int index = partition.partitionIndex();
        ErrorCode error =
            index < 0 || index >= partitionCount ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ofTopic;
        if (error == ErrorCode.NONE
            && (offsets.find(groupId, topic.name(), index) != null
                || offsets.isPending(groupId, topic.name(), index))) {
          StateRecord tombstone = CommittedOffset.tombstone(groupId, topic.name(), index);
          bytes += CommittedOffset.sizeOf(tombstone);
          records.add(tombstone);
        }
        partitions.add(
            OffsetDeleteResponse.OffsetDeleteResponsePartition.builder()
                .partitionIndex(index)
                .errorCode(error.code())
                .build());
      }
      topics.add(
          OffsetDeleteResponse.OffsetDeleteResponseTopic.builder()
              .name(topic.name())
              .partitions(partitions)
              .build());
    }
    if (bytes > OffsetCommits.MAX_BYTES) {
      return refuse(ErrorCode.INVALID_REQUEST);
    }
    return Decision.of(records, OffsetDeleteResponse.builder().topics(topics).build())
        .cutAnywhere();
  }

  private static Decision<OffsetDeleteResponse> refuse(ErrorCode error) {
    return Decision.reply(OffsetDeleteResponse.builder().errorCode(error.code()).build());
  }
}
