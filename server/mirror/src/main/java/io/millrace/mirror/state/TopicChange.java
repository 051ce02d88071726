package io.millrace.mirror.state;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.Edit;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.EditKind;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.partition.Assignments;
import io.millrace.metadata.controller.partition.DirectoryPlacer;
import io.millrace.metadata.controller.partition.ReplicaLimits;
import io.millrace.metadata.controller.partition.ReplicaPlacer;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.MirroredTopicRecord.CopiedSetting;
import io.millrace.metadata.record.MirroredTopicRecord.MirroredPartition;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides the records that make a topic match its proposed mirror record: it is created, gets
/// partitions and settings, and begins new leader epochs. Each instance is used once.
public final class TopicChange {
  /// How far this cluster's leader epochs are above the source's. Clients that move here ignore a
  /// leader with a lower epoch than they have seen.
  public static final int EPOCH_DISTANCE = 10_000;

  private final MirroredTopicRecord wanted;
  private final @Nullable MirroredTopicRecord before;
  private final List<MetadataRecord> records = new ArrayList<>();
  private Situation situation;

  TopicChange(Situation situation, MirroredTopicRecord wanted) {
    this.situation = situation;
    this.wanted = wanted;
    this.before = current(situation.image(), wanted.topicId());
  }

  /// The record of a topic; null if it has none, or is purged.
  static @Nullable MirroredTopicRecord current(ClusterImage image, Uuid id) {
    return image.topic(id).isPresent() || image.topics().isKept(id)
        ? image.mirrors().topics().get(id)
        : null;
  }

  /// Whether the source's epoch has come so close that this cluster's has to be raised.
  public static boolean isNear(int sourceEpoch, int ownEpoch) {
    return sourceEpoch + (long) EPOCH_DISTANCE / 2 > ownEpoch;
  }

  /// Returns why a topic of the source cannot be created here; empty if it can.
  public static Optional<String> obstacle(ClusterImage image, String name, Uuid id) {
    if (image.topic(id).isPresent()) {
      return Optional.of(
          "this cluster has a topic with its id. If the source has taken it over from here, run 'millrace mirror reverse'");
    }
    Uuid renamed = image.topics().aliases().resolve(id);
    if (!renamed.equals(id)) {
      return Optional.of(
          "this cluster has undeleted it as '%s'. Purge that topic, or exclude this one"
              .formatted(image.topics().findKept(renamed).orElseThrow().name()));
    }
    if (image.topics().isKept(id)) {
      return Optional.of("it is among the deleted topics here. Undelete, purge or exclude it");
    }
    return image
        .topic(name)
        .map(Topic::name)
        .or(() -> image.topics().findCollision(name))
        .map("this cluster has another topic '%s'. Delete that, or exclude this one"::formatted)
        .or(() -> TopicNames.validationError(name));
  }

  List<MetadataRecord> records() throws Refusal {
    if (!MirrorState.isKnown(wanted.state())
        || wanted.partitions().isEmpty()
        || TopicNames.isInternal(wanted.name())) {
      throw new Refusal("the proposal for topic '%s' is invalid", wanted.name());
    }
    // Only `reverse` takes over an existing topic, and it begins by halting it.
    if (situation.image().topic(wanted.topicId()).isEmpty()
        || (before == null && !MirrorState.HALTED.isOf(wanted))) {
      create();
    }
    Topic topic = situation.image().topic(wanted.topicId()).orElseThrow();
    boolean isOwn = MirrorState.of(wanted).isOwn();
    if (!isOwn && topic.partitionCount() > wanted.partitions().size()) {
      throw new Refusal(
          "topic '%s' has %d partitions here. Add partitions at the source first",
          topic.name(), topic.partitionCount());
    }
    beginEpochs(topic, isOwn == situation.image().mirrors().isMirrored(topic.id()));
    grow(topic);
    configure(topic);
    records.add(stamped());
    return records;
  }

  private void add(List<MetadataRecord> more) {
    records.addAll(more);
    situation = situation.after(more);
  }

  private void create() throws Refusal {
    // If the source has no ids, each task that finds a new topic proposes another one.
    if (situation
        .image()
        .topic(wanted.name())
        .map(each -> current(situation.image(), each.id()))
        .filter(each -> each.mirror().equals(wanted.mirror()))
        .isPresent()) {
      throw Refusal.conflict("topic '" + wanted.name() + "'");
    }
    Optional<String> obstacle = obstacle(situation.image(), wanted.name(), wanted.topicId());
    if (obstacle.isPresent()) {
      throw new Refusal("%s", obstacle.get());
    }
    if (!situation.image().archive().of(wanted.topicId()).isEmpty()) {
      add(List.of(Archive.recordToDrop(wanted.topicId())));
    }
    add(List.of(Topic.empty(wanted.name(), wanted.topicId()).toRecord()));
  }

  private void grow(Topic topic) throws Refusal {
    int more = wanted.partitions().size() - topic.partitionCount();
    if (more <= 0) {
      return;
    }
    ClusterImage image = situation.image();
    int factor =
        topic.partitionCount() == 0 ? wanted.replicationFactor() : topic.replicationFactor();
    ReplicaPlacer placer = new ReplicaPlacer(image);
    Refusal.unlessDone(placer.check(factor));
    List<List<Integer>> replicas = placer.place(more, factor, situation.entropy());
    Refusal.unlessDone(new ReplicaLimits(image).take(topic.name(), replicas));
    DirectoryPlacer directories = new DirectoryPlacer(image);
    List<MetadataRecord> created = new ArrayList<>();
    for (List<Integer> brokers : replicas) {
      int index = topic.partitionCount() + created.size();
      created.add(
          Assignments.newPartition(situation, brokers, directories)
              .toRecord(topic.id(), index)
              .toBuilder()
              .leaderEpoch(epochAboveSource(index))
              .build());
    }
    add(created);
  }

  private int epochAboveSource(int index) throws Refusal {
    int epoch = wanted.partitions().get(index).sourceEpoch();
    if (epoch > Integer.MAX_VALUE / 2) {
      throw new Refusal(
          "leader epoch %d of topic '%s' leaves no room for later ones", epoch, wanted.name());
    }
    return Math.max(0, epoch) + EPOCH_DISTANCE;
  }

  /// A leader learns who assigns offsets, and where to truncate, when its epoch begins.
  private void beginEpochs(Topic topic, boolean changesOwner) throws Refusal {
    List<MetadataRecord> changed = new ArrayList<>();
    for (int index = 0;
        index < Math.min(topic.partitionCount(), wanted.partitions().size());
        index++) {
      Partition partition = Objects.requireNonNull(topic.partition(index));
      MirroredPartition mirrored = wanted.partitions().get(index);
      boolean isTruncated = MirrorState.TRUNCATING.isOf(wanted) && mirrored.truncateTo() >= 0;
      if (changesOwner || isTruncated || isNear(mirrored.sourceEpoch(), partition.leaderEpoch())) {
        int epoch = Math.max(partition.leaderEpoch() + 1, epochAboveSource(index));
        changed.add(
            partition.toRecord(topic.id(), index).toBuilder()
                .leaderEpoch(epoch)
                .partitionEpoch(partition.partitionEpoch() + 1)
                .uncleanEpoch(isTruncated ? epoch : partition.uncleanEpoch())
                .build());
      }
      PartitionArchive archive = situation.image().archive().of(topic.id(), index);
      if (isTruncated && archive.end() > mirrored.truncateTo()) {
        changed.add(
            PartitionArchiveRecord.builder()
                .topicId(topic.id())
                .partitionId(index)
                .keepBelow(mirrored.truncateTo())
                .startOffset(Math.min(archive.start(), mirrored.truncateTo()))
                .build());
      }
    }
    add(changed);
  }

  /// Applies only what has changed at the source, so that an operator's changes here stay.
  private void configure(Topic topic) throws Refusal {
    if (MirrorState.HALTED.isOf(wanted)) {
      return; // `reverse` proposes the settings that the topic has, and not the source's.
    }
    List<CopiedSetting> earlier = before == null ? List.of() : before.settings();
    Map<String, Edit> edits = new TreeMap<>();
    earlier.stream()
        .filter(each -> !wanted.settings().contains(each))
        .forEach(each -> edits.put(each.name(), new Edit(each.name(), EditKind.DELETE, null)));
    wanted.settings().stream()
        .filter(each -> !earlier.contains(each))
        .forEach(each -> edits.put(each.name(), new Edit(each.name(), EditKind.SET, each.value())));
    if (!edits.isEmpty()) {
      var change =
          new IncrementalAlterConfigs.ConfigChange(
              ConfigResource.topic(topic.name()), List.copyOf(edits.values()));
      var decision = new IncrementalAlterConfigs(List.of(change), false).decide(situation);
      Refusal.unlessDone(decision.answer().getFirst().outcome());
      add(decision.records());
    }
  }

  private MirroredTopicRecord stamped() {
    if (before != null && before.state() == wanted.state()) {
      return wanted;
    }
    var stamped =
        wanted.toBuilder().sinceMs(situation.nowMs()).sinceOffset(situation.image().offset() + 1);
    if (before != null && MirrorState.MIRRORING.isOf(before)) {
      MirroredTopicRecord last = situation.image().mirrors().withProgress(before);
      stamped.completeMs(last.completeMs()).settledMs(last.settledMs());
    }
    return stamped.build();
  }
}
