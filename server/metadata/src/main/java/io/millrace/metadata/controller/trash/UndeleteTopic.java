package io.millrace.metadata.controller.trash;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.alias.TopicAliases;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.partition.ReplicaLimits;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Brings a topic back from the trash, with its id and settings. Under another name, clients get a
/// new id ([TopicAliases]).
///
/// The metadata of a deleted topic do not follow what happens to disks and brokers. So the brokers
/// are asked for their copies first. Only a replica that had all committed records, and whose copy
/// is intact, returns in sync; the others replicate from it. If a partition has no such replica,
/// the topic stays deleted. If another replica has committed records that it lacks after all, that
/// one takes its place.
///
/// @param returnEpoch identifies the deletion that the reports are about
/// @param reports the intact copies of each broker that has responded
public record UndeleteTopic(
    Uuid id, int returnEpoch, String name, SortedMap<Integer, List<Copy>> reports)
    implements Command<Outcome> {
  private static final Comparator<Copy> BY_LENGTH =
      Comparator.comparingInt(Copy::leaderEpoch).thenComparingLong(Copy::endOffset);

  /// A broker's copy of a partition.
  ///
  /// @param isSealed whether the broker had the log open at the deletion, and closed it cleanly.
  ///   Otherwise a crash or a restored disk may have shortened it unnoticed
  /// @param highWatermark -1 if it is unknown
  public record Copy(
      int partition,
      Uuid directory,
      boolean isSealed,
      int leaderEpoch,
      long endOffset,
      long highWatermark) {
    public Copy(int partition, Uuid directory, boolean isSealed, int leaderEpoch, long endOffset) {
      this(partition, directory, isSealed, leaderEpoch, endOffset, -1);
    }

    long committedEnd() {
      return Math.min(endOffset, highWatermark);
    }
  }

  @Override
  public Decision<Outcome> decide(Situation situation) {
    ClusterImage image = situation.image();
    if (image.topic(id).filter(topic -> topic.name().equals(name)).isPresent()) {
      return Decision.unchanged(Outcome.DONE); // a retry
    }
    DeletedTopic deleted = image.topics().trash().find(id).orElse(null);
    if (deleted == null || deleted.returnEpoch() != returnEpoch) {
      return Decision.unchanged(TrashRules.notInTrash(name, id));
    }
    if (image.mirrors().isMirrored(id) && !name.equals(deleted.topic().name())) {
      return Decision.unchanged(
          Outcome.failed(
              ErrorCode.POLICY_VIOLATION,
              "Topic '%s' is mirrored, and must keep the name that it has at its source"
                  .formatted(deleted.topic().name())));
    }
    Outcome outcome = checkName(image);
    if (outcome.isDone()) {
      List<List<Integer>> replicas =
          deleted.topic().partitions().values().stream().map(Partition::replicas).toList();
      outcome = new ReplicaLimits(image).take(name, replicas);
    }
    if (!outcome.isDone()) {
      return Decision.unchanged(outcome);
    }
    Map<Integer, SortedMap<Integer, Copy>> copies = copiesByPartition();
    Map<Integer, Partition> partitions = new TreeMap<>();
    for (var each : deleted.topic().partitions().entrySet()) {
      Partition before = each.getValue();
      SortedMap<Integer, Copy> all = copies.getOrDefault(each.getKey(), new TreeMap<>());
      SortedMap<Integer, Copy> found = new TreeMap<>(all);
      found
          .entrySet()
          .removeIf(copy -> !image.isActive(copy.getKey(), copy.getValue().directory()));
      List<Integer> isr = inSync(image, before, found, all);
      if (isr.isEmpty()) {
        return Decision.unchanged(incomplete(image, deleted, each.getKey(), before));
      }
      partitions.put(each.getKey(), returned(before, isr, found, situation.nowMs()));
    }
    List<MetadataRecord> records = new ArrayList<>();
    if (!name.equals(deleted.name())) {
      records.add(TopicAliases.recordToRenew(id, returnEpoch, situation.entropy()));
    }
    records.addAll(deleted.recordsToCreate(name, partitions));
    withoutProgress(image, deleted).ifPresent(records::add);
    return new Decision<>(records, Outcome.DONE);
  }

  /// Excludes a mirrored topic from the progress that its mirror has made since the deletion.
  private Optional<MirroredTopicRecord> withoutProgress(ClusterImage image, DeletedTopic deleted) {
    return Optional.ofNullable(image.mirrors().topics().get(id))
        .filter(MirrorState.MIRRORING::isOf)
        .map(
            topic ->
                topic.toBuilder()
                    .sinceOffset(image.offset() + 1)
                    .completeMs(Math.min(topic.completeMs(), deleted.deletedMs()))
                    .settledMs(-1)
                    .build());
  }

  private Outcome checkName(ClusterImage image) {
    Optional<String> violation = TopicNames.validationError(name);
    if (violation.isPresent()) {
      return Outcome.failed(ErrorCode.INVALID_TOPIC_EXCEPTION, violation.get());
    }
    if (TopicNames.isInternal(name) || name.equals(TopicNames.CLUSTER_METADATA)) {
      return Outcome.failed(
          ErrorCode.INVALID_TOPIC_EXCEPTION, "The name '" + name + "' is reserved");
    }
    return image
        .topic(name)
        .map(Topic::name)
        .or(() -> image.topics().findCollision(name))
        .map(
            rival ->
                Outcome.failed(
                    ErrorCode.TOPIC_ALREADY_EXISTS,
                    "Another topic '%s' exists. Undelete under another name (--as), or delete that topic first"
                        .formatted(rival)))
        .orElse(Outcome.DONE);
  }

  /// The reported copies, by partition and broker.
  private Map<Integer, SortedMap<Integer, Copy>> copiesByPartition() {
    Map<Integer, SortedMap<Integer, Copy>> copies = new TreeMap<>();
    reports.forEach(
        (broker, own) ->
            own.forEach(
                copy ->
                    copies
                        .computeIfAbsent(copy.partition(), _ -> new TreeMap<>())
                        .put(broker, copy)));
    return copies;
  }

  /// @param copies those that can be used now
  /// @param all also those that cannot, such as a copy on a disk that was put back. They may show
  ///   that the others are short
  private List<Integer> inSync(
      ClusterImage image, Partition before, Map<Integer, Copy> copies, Map<Integer, Copy> all) {
    Map<Integer, Copy> complete = new TreeMap<>(copies);
    complete.keySet().removeIf(broker -> !before.isComplete(broker));
    if (complete.values().stream().anyMatch(Copy::isSealed)) {
      complete.values().removeIf(copy -> !copy.isSealed());
    } else if (!complete.isEmpty() && absent(image, before).isEmpty()) {
      // A log whose records are all deleted or in the store has no epoch. Its end is committed.
      long committed =
          complete.values().stream()
              .filter(copy -> copy.leaderEpoch() < 0)
              .mapToLong(Copy::endOffset)
              .max()
              .orElse(-1);
      complete.values().removeIf(copy -> copy.endOffset() < committed);
      Copy longest = Collections.max(complete.values(), BY_LENGTH);
      Optional<Integer> better = committedBeyond(longest, before, all);
      if (better.isPresent() && !image.mirrors().isMirrored(id)) {
        return better.filter(copies::containsKey).stream().toList();
      }
      complete.values().removeIf(copy -> BY_LENGTH.compare(copy, longest) < 0);
    } else {
      complete.clear();
    }
    return before.replicas().stream().filter(complete::containsKey).toList();
  }

  /// A broker with committed records that `best` lacks, because a restored disk has shortened that.
  /// A longer log or a later epoch alone proves nothing: it may be that of a deposed leader.
  private static Optional<Integer> committedBeyond(
      Copy best, Partition before, Map<Integer, Copy> copies) {
    return copies.entrySet().stream()
        .filter(
            each ->
                before.isOn(each.getKey())
                    && each.getValue().leaderEpoch() >= before.uncleanEpoch())
        .filter(each -> best.endOffset() >= 0 && each.getValue().committedEnd() > best.endOffset())
        .max(Map.Entry.comparingByValue(Comparator.comparingLong(Copy::committedEnd)))
        .map(Map.Entry::getKey);
  }

  /// The brokers that had all committed records, and may still turn up with them.
  private List<Integer> absent(ClusterImage image, Partition before) {
    return before.replicas().stream()
        .filter(broker -> before.isComplete(broker) && image.broker(broker).isPresent())
        .filter(
            broker ->
                !reports.containsKey(broker) || !image.broker(broker).orElseThrow().isActive())
        .toList();
  }

  private Outcome incomplete(
      ClusterImage image, DeletedTopic deleted, int index, Partition before) {
    List<Integer> absent = absent(image, before);
    String partition = "Partition %d of deleted topic '%s'".formatted(index, deleted.name());
    return absent.isEmpty()
        ? Outcome.failed(
            ErrorCode.KAFKA_STORAGE_ERROR,
            "%s has no complete copy: its files on brokers %s are missing, damaged or offline"
                .formatted(partition, before.replicas()))
        : Outcome.failed(
            ErrorCode.REPLICA_NOT_AVAILABLE,
            "%s needs its copy on brokers %s, which are not available. Start them, and try again"
                .formatted(partition, absent));
  }

  private Partition returned(
      Partition before, List<Integer> isr, Map<Integer, Copy> copies, long nowMs) {
    // The longest log leads, so that records that were acknowledged with acks=1 are kept too.
    int leader =
        Collections.max(
            isr,
            Comparator.comparing(broker -> Objects.requireNonNull(copies.get(broker)), BY_LENGTH));
    List<Uuid> directories = new ArrayList<>();
    for (int broker : before.replicas()) {
      Copy copy = copies.get(broker);
      directories.add(copy == null ? before.directory(broker) : copy.directory());
    }
    return new Partition(
        before.replicas(),
        directories,
        before.reassignment(),
        Partition.InSync.of(isr),
        new Partition.Leadership(leader, returnEpoch, false, before.uncleanEpoch()),
        before.partitionEpoch() + 1,
        isr.size() == before.replicas().size() ? -1 : nowMs,
        before.placement());
  }
}
