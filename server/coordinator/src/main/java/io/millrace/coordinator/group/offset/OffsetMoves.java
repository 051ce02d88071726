package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Deletion;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.Topic;
import io.millrace.metadata.Trash;
import io.millrace.protocol.Uuid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Makes committed offsets follow their topic into the trash and back.
///
/// Offsets are stored by topic name, which a new topic may take at once. So those of a deleted
/// topic are *parked* under a name that no topic can have, made of its id. Clients do not see them,
/// and they do not expire. A version without a trash removes them, like all offsets of unknown
/// topics.
///
/// The moves follow from the offsets and the image alone, so any coordinator can continue them.
/// Requests that they would affect are told to retry until they are done ([#unsettled]).
final class OffsetMoves {
  private static final String TIMER = "offset-moves";
  private static final String PARKED = "deleted:";
  private static final int GROUPS_PER_STEP = 1_000;

  /// The pause while offsets wait for the end of a transaction.
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final GroupContext<OffsetTimeout> context;
  private final OffsetTable offsets;

  /// The trash of an image for which no offset was left to move; null if there is none yet.
  private @Nullable Trash settled;

  OffsetMoves(GroupContext<OffsetTimeout> context, OffsetTable offsets) {
    this.context = context;
    this.offsets = offsets;
  }

  static boolean isParked(String topic) {
    return topic.startsWith(PARKED);
  }

  void begin() {
    Trash trash = context.image().topics().trash();
    if (trash.isEmpty()
        && offsets.lastPartitions().keySet().stream().noneMatch(OffsetMoves::isParked)) {
      settled = trash;
    } else {
      schedule(Duration.ZERO);
    }
  }

  /// A pass that is under way starts again.
  void onMetadata(ImageDelta delta) {
    if (!delta.before().topics().trash().isSameAs(delta.after().topics().trash())) {
      settled = null;
      schedule(Duration.ZERO);
    }
  }

  private void schedule(Duration delay) {
    context.timeouts().set(TIMER, delay, new OffsetTimeout.Moves("", null));
  }

  /// The id of the topic that an offset belongs to, if that topic exists or can be undeleted.
  static Optional<Uuid> ownerOf(String topic, CommittedOffset offset, ClusterImage image) {
    if (!offset.topicId().isZero()) {
      return Optional.of(offset.topicId()).filter(image.topics()::isKept);
    }
    // Imported offsets, and those of very old clients, have only the name.
    Trash trash = image.topics().trash();
    return image
        .topic(topic)
        .map(Topic::id)
        .or(
            () ->
                trash.deletionsOf(topic).stream()
                    .max(Comparator.comparingLong(Deletion::deletedMs))
                    .map(deletion -> deletion.key().topicId()));
  }

  /// Whether an offset is stored under another name than its topic has now, if it has one.
  static boolean isAway(String topic, CommittedOffset offset, ClusterImage image) {
    return ownerOf(topic, offset, image).filter(id -> !nameOf(id, image).equals(topic)).isPresent();
  }

  private static String nameOf(Uuid id, ClusterImage image) {
    return image.topic(id).map(Topic::name).orElseGet(() -> PARKED + id);
  }

  /// The existing topics under whose names a group's offsets are still to be moved.
  Set<String> unsettled(String groupId) {
    ClusterImage image = context.image();
    if (image.topics().trash().isSameAs(settled)) {
      return Set.of();
    }
    Set<String> names = new TreeSet<>();
    forEachAway(
        groupId,
        image,
        (topic, id) -> {
          names.add(topic);
          names.add(nameOf(id, image));
        });
    names.removeIf(name -> image.topic(name).isEmpty());
    return names;
  }

  /// Visits the name and the topic id of each offset, committed or pending, that has to move.
  private void forEachAway(String groupId, ClusterImage image, BiConsumer<String, Uuid> visitor) {
    BiConsumer<String, CommittedOffset> check =
        (topic, offset) -> {
          if (isAway(topic, offset, image)) {
            visitor.accept(topic, ownerOf(topic, offset, image).orElseThrow());
          }
        };
    offsets.of(groupId).forEach(entry -> check.accept(entry.topic(), entry.offset()));
    for (OffsetTable.GroupPartition place : offsets.pendingOf(groupId)) {
      offsets.pendingAt(place).forEach(offset -> check.accept(place.topic(), offset));
    }
  }

  /// Continues a pass over all groups. Passes are repeated until one finds nothing to move.
  Decision<Void> step(OffsetTimeout.Moves step) {
    ClusterImage image = context.image();
    Trash trash = image.topics().trash();
    boolean isClean = step.from().isEmpty() || trash.isSameAs(step.cleanFor());
    int visited = 0;
    for (Group group : context.groups().from(step.from())) {
      List<StateRecord> records = movesOf(group.id(), image);
      if (!records.isEmpty() || ++visited == GROUPS_PER_STEP) {
        OffsetTimeout next = new OffsetTimeout.Moves(group.id(), isClean ? trash : null);
        return Decision.write(records)
            .changing(() -> context.timeouts().set(TIMER, Duration.ZERO, next));
      }
      List<String> waiting = new ArrayList<>();
      forEachAway(group.id(), image, (topic, _) -> waiting.add(topic));
      isClean &= waiting.isEmpty();
    }
    return Decision.write(List.of())
        .changing(isClean ? () -> settled = trash : () -> schedule(PAUSE));
  }

  /// The next moves of a group. An offset reaches a new name by way of being parked, so that two
  /// topics can swap their names.
  private List<StateRecord> movesOf(String groupId, ClusterImage image) {
    List<StateRecord> records = new ArrayList<>();
    long bytes = 0;
    for (OffsetTable.Entry entry : offsets.of(groupId)) {
      for (StateRecord record : moveOf(groupId, entry, image)) {
        records.add(record);
        bytes += CommittedOffset.sizeOf(record);
      }
      if (bytes >= context.maxStepBytes()) {
        break;
      }
    }
    return records;
  }

  private List<StateRecord> moveOf(String groupId, OffsetTable.Entry entry, ClusterImage image) {
    String from = entry.topic();
    int partition = entry.partition();
    Uuid id = ownerOf(from, entry.offset(), image).orElse(null);
    if (id == null) {
      return isParked(from)
          ? List.of(CommittedOffset.tombstone(groupId, from, partition))
          : List.of();
    }
    // A tombstone would also remove the offsets of an open transaction.
    if (nameOf(id, image).equals(from) || offsets.isPending(groupId, from, partition)) {
      return List.of();
    }
    String to = isParked(from) ? nameOf(id, image) : PARKED + id;
    CommittedOffset there = offsets.find(groupId, to, partition);
    if (offsets.isPending(groupId, to, partition) || (there != null && isAway(to, there, image))) {
      return List.of();
    }
    CommittedOffset offset = entry.offset();
    return List.of(
        CommittedOffset.record(
            CommittedOffset.key(groupId, to, partition),
            OffsetCommitValue.builder()
                .offset(offset.offset())
                .leaderEpoch(offset.leaderEpoch())
                .metadata(offset.metadata())
                .commitTimestamp(offset.commitMs())
                .expireTimestamp(-1)
                .topicId(id)
                .build()),
        CommittedOffset.tombstone(groupId, from, partition));
  }
}
