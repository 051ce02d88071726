package io.millrace.metadata.controller.archive;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.controller.decision.BrokerEpoch;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.ArchiveWriterRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Commits what a broker has uploaded or expired. Changes of partitions that it no longer leads are
/// left out, so the extents of two leaders never overlap. Anything else that is wrong refuses all.
public record AlterArchive(int brokerId, long brokerEpoch, List<MetadataRecord> changes)
    implements Command<AlterArchive.Result> {
  /// The outcome, and the offset of the first image that shows it.
  public record Result(Outcome outcome, long offset) {
    static Decision<Result> refused(Outcome outcome) {
      return Decision.unchanged(new Result(outcome, -1));
    }

    static Decision<Result> done(ClusterImage image, List<MetadataRecord> records) {
      return new Decision<>(records, new Result(Outcome.DONE, image.offset() + records.size()));
    }
  }

  @Override
  public Decision<Result> decide(Situation situation) {
    ClusterImage image = situation.image();
    Outcome outcome = checkSender(image, brokerId, brokerEpoch);
    List<MetadataRecord> records = new ArrayList<>();
    for (int i = 0; i < changes.size() && outcome.isDone(); i++) {
      outcome = add(changes.get(i), image, records);
    }
    if (!outcome.isDone()) {
      return Result.refused(outcome);
    }
    ClusterImage after = situation.after(records).image();
    outcome = checkExtents(situation, after, records);
    if (!outcome.isDone()) {
      return Result.refused(outcome);
    }
    ArchiveWriterRecord earlier = image.archive().writers().get(brokerId);
    ArchiveWriterRecord writer = after.archive().writers().get(brokerId);
    if (writer != null && writer.completeMs() != (earlier == null ? -1 : earlier.completeMs())) {
      endRound(after, writer, records);
    }
    return Result.done(image, records);
  }

  static Outcome checkSender(ClusterImage image, int brokerId, long brokerEpoch) {
    return image
        .nodes()
        .firstWithout(Archive.FEATURE, brokerId)
        .map(AlterArchive::outdated)
        .orElseGet(() -> BrokerEpoch.check(image, brokerId, brokerEpoch));
  }

  /// The refusal during a rolling upgrade.
  public static Outcome outdated(int node) {
    return Outcome.failed(
        ErrorCode.UNSUPPORTED_VERSION,
        "node %d runs an older version, which knows no store. Upgrade it first, or unregister it"
            .formatted(node));
  }

  private Outcome add(MetadataRecord change, ClusterImage image, List<MetadataRecord> records) {
    Archive archive = image.archive();
    if (change instanceof ArchiveRecord state) {
      Optional<ArchiveRecord> next = StateChange.apply(archive, state);
      if (next.isEmpty()) {
        return Outcome.failed(
            ErrorCode.INVALID_UPDATE_VERSION, "another broker has changed the archive first");
      }
      records.add(next.get());
    } else if (change instanceof ArchiveWriterRecord writer && writer.brokerId() == brokerId) {
      // Objects below that number may have been swept as orphans. This also refuses a request that
      // arrives twice, or late.
      long next = nextNumber(archive);
      if (writer.nextNumber() <= next
          || writer.brokerEpoch() != brokerEpoch
          || ownObjects()
              .anyMatch(
                  each ->
                      each.number() < next
                          || each.writer() != brokerEpoch
                          || archive.isBorrowed(each))) {
        return Outcome.failed(
            ErrorCode.INVALID_UPDATE_VERSION, "a later upload was committed first");
      }
      records.add(writer);
    } else if (change instanceof PartitionArchiveRecord partition) {
      // A deleted topic has no leader, but its extents have to leave shared objects too.
      if (isLeader(image, partition)
          || (partition.leaderEpoch() < 0 && isMoveInTrash(image, partition))) {
        records.add(partition);
      } else if (changes.size() == 1) {
        return Outcome.failed(
            ErrorCode.NOT_LEADER_OR_FOLLOWER, "another broker leads the partition");
      }
    } else {
      return Outcome.failed(
          ErrorCode.INVALID_REQUEST, "a broker may not write " + change.getClass().getSimpleName());
    }
    return Outcome.DONE;
  }

  private long nextNumber(Archive archive) {
    ArchiveWriterRecord known = archive.writers().get(brokerId);
    return known == null || known.brokerEpoch() != brokerEpoch ? 0 : known.nextNumber();
  }

  private Stream<StoredObject> ownObjects() {
    return changes.stream()
        .flatMap(
            each ->
                each instanceof PartitionArchiveRecord change
                    ? change.extents().stream()
                    : Stream.empty())
        .map(Extent::stored);
  }

  private boolean isLeader(ClusterImage image, PartitionArchiveRecord change) {
    return image
        .topic(change.topicId())
        .map(topic -> topic.partition(change.partitionId()))
        .filter(each -> each.leader() == brokerId && each.leaderEpoch() == change.leaderEpoch())
        .isPresent();
  }

  private static boolean isMoveInTrash(ClusterImage image, PartitionArchiveRecord change) {
    List<Extent> known = image.archive().of(change.topicId(), change.partitionId()).extents();
    return image.topics().trash().find(change.topicId()).isPresent()
        && change.extents().size() == 1
        && known.stream()
            .anyMatch(
                each ->
                    each.toBuilder()
                        .stored(change.extents().getFirst().stored())
                        .position(change.extents().getFirst().position())
                        .build()
                        .equals(change.extents().getFirst()));
  }

  private static Outcome checkExtents(
      Situation situation, ClusterImage after, List<MetadataRecord> records) {
    for (MetadataRecord record : records) {
      if (record instanceof PartitionArchiveRecord change
          && !after.archive().of(change.topicId(), change.partitionId()).isContiguous()) {
        return Outcome.failed(
            ErrorCode.INVALID_UPDATE_VERSION,
            "the extents of partition %d of topic %s do not continue those in the catalog"
                .formatted(change.partitionId(), change.topicId()));
      }
    }
    int limit = situation.brokerSettings().get(BrokerKeys.REMOTE_LOG_MAX_EXTENTS);
    return after.archive().extents() > Math.max(limit, situation.image().archive().extents())
        ? full(limit)
        : Outcome.DONE;
  }

  /// The refusal of further extents.
  public static Outcome full(int limit) {
    return Outcome.failed(
        ErrorCode.POLICY_VIOLATION,
        "the store has reached %d extents. Raise remote.log.max.extents, or lower the retention"
            .formatted(limit));
  }

  /// Advances the restorable time, and drops the topics that are gone for good.
  private static void endRound(
      ClusterImage image, ArchiveWriterRecord writer, List<MetadataRecord> records) {
    ArchiveRecord state = image.archive().state();
    if (image.nodes().firstWithout(Archive.TICKETS_FEATURE, writer.brokerId()).isEmpty()) {
      Coverage.markDeleted(image, records);
    }
    ArchiveRecord next = Coverage.of(image).advance(state, writer, image.offset());
    if (!next.equals(state)) {
      records.add(next);
    }
    for (Uuid id : image.archive().topics().keySet()) {
      // A restore sends the extents of a topic before the topic.
      if (!image.topics().isKept(id) && !state.isRestoring()) {
        records.add(Archive.recordToDrop(id));
      }
    }
  }
}
