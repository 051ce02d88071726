package io.millrace.metadata.controller.archive;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.partition.Assignments;
import io.millrace.metadata.controller.partition.DirectoryPlacer;
import io.millrace.metadata.controller.partition.ReplicaLimits;
import io.millrace.metadata.controller.partition.ReplicaPlacer;
import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.ClientQuotaRecord;
import io.millrace.metadata.record.ConfigRecord;
import io.millrace.metadata.record.MembershipRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionRecord;
import io.millrace.metadata.record.ProducerIdsRecord;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.record.TopicAliasRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.metadata.record.UserScramCredentialRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Writes metadata from a backup. A topic arrives as one command, with a `PartitionRecord` for each
/// partition that has only its leader epoch and as many replicas as it is to get.
public record RestoreMetadata(int brokerId, long brokerEpoch, List<MetadataRecord> changes)
    implements Command<AlterArchive.Result> {
  @Override
  public Decision<AlterArchive.Result> decide(Situation situation) {
    ClusterImage image = situation.image();
    Outcome outcome = AlterArchive.checkSender(image, brokerId, brokerEpoch);
    if (outcome.isDone() && repeatsTopic(situation)) {
      return AlterArchive.Result.done(image, List.of());
    }
    List<MetadataRecord> records = new ArrayList<>();
    for (int i = 0; i < changes.size() && outcome.isDone(); i++) {
      outcome = add(changes.get(i), situation, records);
    }
    return outcome.isDone()
        ? AlterArchive.Result.done(image, records)
        : AlterArchive.Result.refused(outcome);
  }

  /// Whether this command has created its topic already. A broker sends it again if the controller
  /// changes before the response.
  private boolean repeatsTopic(Situation situation) {
    ClusterImage image = situation.image();
    for (MetadataRecord change : changes) {
      if (change instanceof TopicRecord topic
          && image
              .topic(topic.name())
              .filter(each -> each.id().equals(topic.topicId()))
              .isPresent()) {
        List<MetadataRecord> extents =
            changes.stream().filter(PartitionArchiveRecord.class::isInstance).toList();
        return restoredEnds(image, topic)
            .equals(restoredEnds(situation.after(extents).image(), topic));
      }
    }
    return false;
  }

  private static List<Long> restoredEnds(ClusterImage image, TopicRecord topic) {
    return IntStream.range(0, image.topic(topic.name()).orElseThrow().partitionCount())
        .mapToObj(index -> image.archive().of(topic.topicId(), index).restored().end())
        .toList();
  }

  private Outcome add(MetadataRecord change, Situation situation, List<MetadataRecord> records) {
    ClusterImage image = situation.image();
    if (change instanceof TopicRecord topic) {
      return addTopic(topic, situation, records);
    } else if (change instanceof ArchiveRecord restore) {
      Map<Uuid, ArchiveRecord.Source> sources = new LinkedHashMap<>();
      image.archive().state().sources().forEach(each -> sources.put(each.id(), each));
      restore.sources().forEach(each -> sources.put(each.id(), each));
      records.add(
          image.archive().state().toBuilder()
              .isRestoring(restore.isRestoring())
              .sources(List.copyOf(sources.values()))
              .build());
    } else if (change instanceof ProducerIdsRecord ids) {
      long next = Math.max(ids.nextProducerId(), image.producerIds().next());
      records.add(ids.toBuilder().nextProducerId(next).build());
    } else if (change instanceof PartitionArchiveRecord partition) {
      if (image.topic(partition.topicId()).isPresent()) {
        return Outcome.failed(
            ErrorCode.TOPIC_ALREADY_EXISTS, "Topic " + partition.topicId() + " exists already");
      }
      if (image.topics().isKept(partition.topicId())) {
        return Outcome.failed(
            ErrorCode.TOPIC_ALREADY_EXISTS,
            "Topic " + partition.topicId() + " is among the deleted topics. Undelete or purge it");
      }
      records.add(partition);
    } else if (change instanceof TableRecord table) {
      if (image.tables().ofTopic(table.topicId()).isEmpty()) {
        records.add(table);
      }
    } else if (change instanceof ConfigRecord
        || change instanceof UserScramCredentialRecord
        || change instanceof AccessControlEntryRecord
        || change instanceof MembershipRecord
        || change instanceof TopicAliasRecord
        || change instanceof ClientQuotaRecord) {
      records.add(change);
    } else if (!(change instanceof PartitionRecord)) {
      return Outcome.failed(
          ErrorCode.INVALID_REQUEST, "A backup has no " + change.getClass().getSimpleName());
    }
    return Outcome.DONE;
  }

  private Outcome addTopic(TopicRecord topic, Situation situation, List<MetadataRecord> records) {
    ClusterImage image = situation.image();
    if (image.topic(topic.name()).or(() -> image.topic(topic.topicId())).isPresent()
        || image.topics().findCollision(topic.name()).isPresent()) {
      return Outcome.failed(
          ErrorCode.TOPIC_ALREADY_EXISTS, "Topic '" + topic.name() + "' already exists");
    }
    List<PartitionRecord> wanted =
        changes.stream()
            .flatMap(
                each ->
                    each instanceof PartitionRecord partition
                        ? Stream.of(partition)
                        : Stream.empty())
            .toList();
    int factor = wanted.getFirst().replicas().size();
    ReplicaPlacer placer = new ReplicaPlacer(image);
    Outcome outcome = placer.check(factor);
    if (!outcome.isDone()) {
      return outcome;
    }
    List<List<Integer>> replicas = placer.place(wanted.size(), factor, situation.entropy());
    DirectoryPlacer directories = new DirectoryPlacer(image);
    records.add(topic);
    for (int index = 0; index < wanted.size(); index++) {
      records.add(
          Assignments.newPartition(situation, replicas.get(index), directories)
              .toRecord(topic.topicId(), index)
              .toBuilder()
              .leaderEpoch(wanted.get(index).leaderEpoch())
              .build());
    }
    return new ReplicaLimits(image).take(topic.name(), replicas);
  }
}
