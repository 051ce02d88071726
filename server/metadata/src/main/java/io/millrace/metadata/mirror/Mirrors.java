package io.millrace.metadata.mirror;

import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.MirrorProgressRecord;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The mirrors and their topics. A topic keeps its record after its mirror is removed, because that
/// has the offsets which it must not assign.
public record Mirrors(
    PSortedMap<String, MirrorRecord> byName,
    PSortedMap<String, MirrorProgressRecord> progress,
    PSortedMap<Uuid, MirroredTopicRecord> topics) {
  /// The feature that a node advertises in its registration.
  public static final String FEATURE = "millrace.mirrors";

  public static final Mirrors NONE =
      new Mirrors(TreePMap.empty(), TreePMap.empty(), TreePMap.empty());

  /// Whether another cluster assigns the offsets of a topic.
  public boolean isMirrored(Uuid topicId) {
    MirroredTopicRecord topic = topics.get(topicId);
    return topic != null && !MirrorState.of(topic).isOwn();
  }

  public Optional<MirroredTopicRecord.MirroredPartition> partition(Uuid topicId, int index) {
    return Optional.ofNullable(topics.get(topicId))
        .filter(topic -> index < topic.partitions().size())
        .map(topic -> topic.partitions().get(index));
  }

  public MirrorProgressRecord progressOf(String mirror) {
    MirrorProgressRecord known = progress.get(mirror);
    return known != null ? known : MirrorProgressRecord.builder().name(mirror).build();
  }

  /// Returns a topic with the times of its mirror's progress, if that covers it.
  public MirroredTopicRecord withProgress(MirroredTopicRecord topic) {
    MirrorProgressRecord last = progressOf(topic.mirror());
    return MirrorState.MIRRORING.isOf(topic) && last.metadataOffset() >= topic.sinceOffset()
        ? topic.toBuilder().completeMs(last.completeMs()).settledMs(last.settledMs()).build()
        : topic;
  }

  public Mirrors apply(MirrorRecord mirror) {
    return mirror.isRemoved()
        ? new Mirrors(byName.minus(mirror.name()), progress.minus(mirror.name()), topics)
        : new Mirrors(byName.plus(mirror.name(), mirror), progress, topics);
  }

  public Mirrors apply(MirrorProgressRecord record) {
    return new Mirrors(byName, progress.plus(record.name(), record), topics);
  }

  public Mirrors apply(MirroredTopicRecord topic) {
    return new Mirrors(byName, progress, topics.plus(topic.topicId(), topic));
  }

  /// Drops the topics that are gone for good. One that was taken over stays as long as its mirror,
  /// which would otherwise copy it again.
  public Mirrors keeping(Predicate<Uuid> isKept) {
    List<Uuid> gone =
        topics.values().stream()
            .filter(
                each ->
                    !isKept.test(each.topicId())
                        && !(MirrorState.of(each).isOwn() && byName.containsKey(each.mirror())))
            .map(MirroredTopicRecord::topicId)
            .toList();
    return gone.isEmpty() ? this : new Mirrors(byName, progress, topics.minusAll(gone));
  }

  /// The records that rebuild this from scratch.
  public List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = new ArrayList<>(byName.values());
    records.addAll(progress.values());
    records.addAll(topics.values());
    return records;
  }

  /// Omits secrets.
  @Override
  public String toString() {
    return "mirrors " + byName.keySet();
  }
}
