package io.millrace.coordinator.group.offset;

import static io.millrace.coordinator.group.offset.FetchedPartitions.none;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.millrace.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import io.millrace.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import io.millrace.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import io.millrace.protocol.message.OffsetFetchResponse.OffsetFetchResponseTopics;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Handles OffsetFetch requests.
///
/// A response is sent only after all earlier decisions are committed, so clients never get an
/// offset that could still be lost.
public final class OffsetFetches {
  /// From this version on topics are named by their ids.
  private static final short IDS_VERSION = 10;

  private final GroupContext<OffsetTimeout> context;
  private final OffsetTable offsets;
  private final OffsetMoves moves;

  OffsetFetches(GroupContext<OffsetTimeout> context, OffsetTable offsets, OffsetMoves moves) {
    this.moves = moves;
    this.context = context;
    this.offsets = offsets;
  }

  /// Handles an OffsetFetch for one group.
  ///
  /// @param requireStable whether to reject partitions with a pending transactional commit
  public Decision<OffsetFetchResponseGroup> fetch(
      OffsetFetchRequestGroup request, boolean requireStable, short version) {
    String groupId = request.groupId();
    Group group = context.groups().find(groupId);
    ErrorCode error =
        group == null
            ? ErrorCode.NONE
            : group.checkOffsetFetch(request.memberId(), request.memberEpoch());
    if (error != ErrorCode.NONE) {
      return Decision.reply(failed(request, error));
    }
    boolean byId = version >= IDS_VERSION;
    List<OffsetFetchRequestTopics> wanted = request.topics();
    if (isUnsettled(groupId, wanted, byId)) {
      return Decision.reply(failed(request, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
    }
    return Decision.reply(
        OffsetFetchResponseGroup.builder()
            .groupId(groupId)
            .topics(
                wanted == null
                    ? all(groupId, requireStable, byId)
                    : some(groupId, wanted, requireStable, byId))
            .build());
  }

  /// Whether offsets of a requested topic are being moved. A consumer that got none would reset its
  /// position.
  private boolean isUnsettled(
      String groupId, @Nullable List<OffsetFetchRequestTopics> wanted, boolean byId) {
    Set<String> names = moves.unsettled(groupId);
    if (names.isEmpty() || wanted == null) {
      return !names.isEmpty();
    }
    ClusterImage image = context.image();
    return wanted.stream()
        .map(each -> byId ? image.topic(each.topicId()).map(Topic::name).orElse("") : each.name())
        .anyMatch(names::contains);
  }

  /// The offsets of a group, without those of partitions that do not exist.
  public List<OffsetFetchResponseTopics> committed(String groupId) {
    return all(groupId, false, false);
  }

  /// The number of topics for which a group has offsets.
  public int topicCount(String groupId) {
    int count = 0;
    String topic = "";
    for (OffsetBlock block : offsets.blocksOf(groupId)) {
      count += block.topic.equals(topic) || OffsetMoves.isParked(block.topic) ? 0 : 1;
      topic = block.topic;
    }
    return count;
  }

  /// Builds a group's response with `error`.
  static OffsetFetchResponseGroup failed(OffsetFetchRequestGroup request, ErrorCode error) {
    return OffsetFetchResponseGroup.builder()
        .groupId(request.groupId())
        .errorCode(error.code())
        .build();
  }

  private List<OffsetFetchResponseTopics> all(String groupId, boolean requireStable, boolean byId) {
    ClusterImage image = context.image();
    List<OffsetFetchResponseTopics> topics = new ArrayList<>();
    String name = "";
    Topic topic = null;
    FetchedPartitions partitions = new FetchedPartitions();
    for (OffsetTable.Entry entry : offsets.of(groupId)) {
      if (!entry.topic().equals(name)) {
        name = entry.topic();
        topic = image.topic(name).orElse(null);
        partitions = new FetchedPartitions();
      }
      if ((byId && topic == null) || isOfMissing(name, entry.partition(), entry.offset(), topic)) {
        continue;
      }
      if (partitions.isEmpty()) {
        // The builder would copy the list.
        topics.add(
            new OffsetFetchResponseTopics(
                name, topic == null ? Uuid.ZERO : topic.id(), partitions, List.of()));
      }
      partitions.append(
          entry.partition(),
          entry.offset(),
          requireStable && offsets.isPending(groupId, name, entry.partition()));
    }
    return topics;
  }

  private List<OffsetFetchResponseTopics> some(
      String groupId, List<OffsetFetchRequestTopics> wanted, boolean requireStable, boolean byId) {
    ClusterImage image = context.image();
    // Metadata is sent once, however often its partition is named: it may have 4 KB.
    Set<TopicPartition> withMetadata = new HashSet<>();
    boolean hasPending = requireStable && !offsets.pendingOf(groupId).isEmpty();
    List<OffsetFetchResponseTopics> topics = new ArrayList<>(wanted.size());
    for (OffsetFetchRequestTopics topic : wanted) {
      Optional<Topic> known = byId ? image.topic(topic.topicId()) : image.topic(topic.name());
      ErrorCode error = byId && known.isEmpty() ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.NONE;
      String name = known.map(Topic::name).orElse(topic.name());

      List<OffsetFetchResponsePartitions> partitions =
          new ArrayList<>(topic.partitionIndexes().size());
      for (int partition : topic.partitionIndexes()) {
        CommittedOffset offset =
            error == ErrorCode.NONE ? offsets.find(groupId, name, partition) : null;
        if (error != ErrorCode.NONE) {
          partitions.add(none(partition, error));
        } else if (hasPending && offsets.isPending(groupId, name, partition)) {
          partitions.add(none(partition, ErrorCode.UNSTABLE_OFFSET_COMMIT));
        } else if (offset == null || isOfMissing(name, partition, offset, known.orElse(null))) {
          partitions.add(none(partition, ErrorCode.NONE));
        } else if (offset.metadata().isEmpty()
            || withMetadata.add(new TopicPartition(name, partition))) {
          partitions.add(found(partition, offset));
        }
      }
      topics.add(topic(topic.name(), topic.topicId(), partitions));
    }
    return topics;
  }

  /// Whether the offset belongs to a deleted topic with the same name, or to a partition that the
  /// topic does not have. Such offsets are about to be removed. Tools that got them would wait for
  /// the end offsets of partitions that do not exist.
  private boolean isOfMissing(
      String name, int partition, CommittedOffset offset, @Nullable Topic topic) {
    return topic == null
        ? OffsetMoves.isParked(name) || OffsetMoves.isAway(name, offset, context.image())
        : !offset.isOf(topic.id()) || partition >= topic.partitionCount();
  }

  private static OffsetFetchResponseTopics topic(
      String name, Uuid id, List<OffsetFetchResponsePartitions> partitions) {
    return OffsetFetchResponseTopics.builder()
        .name(name)
        .topicId(id)
        .partitions(partitions)
        .build();
  }

  private static OffsetFetchResponsePartitions found(int partition, CommittedOffset offset) {
    return OffsetFetchResponsePartitions.builder()
        .partitionIndex(partition)
        .committedOffset(offset.offset())
        .committedLeaderEpoch(offset.leaderEpoch())
        .metadata(offset.metadata())
        .build();
  }
}
