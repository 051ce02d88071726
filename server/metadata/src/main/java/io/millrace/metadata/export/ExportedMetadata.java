package io.millrace.metadata.export;

import io.millrace.host.Disk;
import io.millrace.host.Host;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.metadata.log.MetadataBatches;
import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.ArchiveWriterRecord;
import io.millrace.metadata.record.BrokerRegistrationChangeRecord;
import io.millrace.metadata.record.ClientQuotaRecord;
import io.millrace.metadata.record.ConfigRecord;
import io.millrace.metadata.record.DelegationTokenRecord;
import io.millrace.metadata.record.FeatureLevelRecord;
import io.millrace.metadata.record.MembershipRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.MirrorProgressRecord;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.NoOpRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionRecord;
import io.millrace.metadata.record.ProducerIdsRecord;
import io.millrace.metadata.record.RegisterBrokerRecord;
import io.millrace.metadata.record.RegisterControllerRecord;
import io.millrace.metadata.record.RemoveTopicRecord;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.record.TopicAliasRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.metadata.record.UnregisterBrokerRecord;
import io.millrace.metadata.record.UserScramCredentialRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The metadata of a Kafka cluster whose only node has all partitions of an image.
///
/// Records are selected by their kind. [#leftOut] reports any kind that is not listed here.
public final class ExportedMetadata {
  /// The kinds that Kafka gets unchanged.
  private static final Set<Class<?>> COPIED =
      Set.of(
          AccessControlEntryRecord.class,
          ClientQuotaRecord.class,
          ProducerIdsRecord.class,
          UserScramCredentialRecord.class);

  /// The kinds that are rebuilt, have a line of their own in [#leftOut], or describe our nodes.
  private static final Set<Class<?>> HANDLED =
      Set.of(
          ArchiveRecord.class,
          ArchiveWriterRecord.class,
          BrokerRegistrationChangeRecord.class,
          ConfigRecord.class,
          DelegationTokenRecord.class,
          FeatureLevelRecord.class,
          MembershipRecord.class,
          MirrorProgressRecord.class,
          MirrorRecord.class,
          MirroredTopicRecord.class,
          NoOpRecord.class,
          PartitionArchiveRecord.class,
          PartitionRecord.class,
          RegisterBrokerRecord.class,
          RegisterControllerRecord.class,
          RemoveTopicRecord.class,
          TableRecord.class,
          TopicAliasRecord.class,
          TopicRecord.class,
          UnregisterBrokerRecord.class);

  private static final int SNAPSHOT_EPOCH = 1;

  private final ClusterImage image;
  private final int broker;
  private final KafkaVersion version;
  private final ExportedSettings settings;

  public ExportedMetadata(ClusterImage image, int broker, KafkaVersion version) {
    this.image = image;
    this.broker = broker;
    this.version = version;
    this.settings = new ExportedSettings(image, broker, version);
  }

  /// Writes the metadata log, which is one snapshot. It lists no voters, so Kafka takes them from
  /// `controller.quorum.voters`.
  ///
  /// @param logEpochs the highest leader epoch in the log of each partition
  public void write(
      Host host, Path logDirectory, Uuid directoryId, Map<TopicPartition, Integer> logEpochs)
      throws IOException {
    List<MetadataRecord> records = records(directoryId, logEpochs);
    Path directory = logDirectory.resolve(LocalMetadataLog.PARTITION.toString());
    // Clients ignore feature levels from a lower metadata offset than they have seen.
    long endOffset = image.offset() + records.size();
    String name = String.format(Locale.ROOT, "%020d-%010d.checkpoint", endOffset, SNAPSHOT_EPOCH);
    host.disk().createDirectories(directory);
    try (Disk.File file = host.disk().open(directory.resolve(name), Disk.OpenMode.CREATE_PRIVATE)) {
      for (ByteBuffer batch :
          MetadataBatches.snapshot(SNAPSHOT_EPOCH, host.clock().wallMs(), records)) {
        file.write(batch, file.size());
      }
      file.force();
    }
    host.disk().forceDirectory(directory);
  }

  /// Kafka elects the broker when it registers. Leader epochs continue, because batches, committed
  /// offsets, transaction markers and running clients all hold them.
  private List<MetadataRecord> records(Uuid directoryId, Map<TopicPartition, Integer> logEpochs) {
    List<MetadataRecord> records = new ArrayList<>(version.featureRecords(image.features()));
    for (Topic topic : image.topics().all()) {
      records.add(TopicRecord.builder().name(topic.name()).topicId(topic.id()).build());
      topic
          .partitions()
          .forEach(
              (index, partition) -> {
                int inLog = logEpochs.getOrDefault(new TopicPartition(topic.name(), index), -1);
                records.add(
                    PartitionRecord.builder()
                        .topicId(topic.id())
                        .partitionId(index)
                        .replicas(List.of(broker))
                        .isr(List.of(broker))
                        .directories(List.of(directoryId))
                        .leader(Partition.NO_LEADER)
                        .leaderEpoch(Math.max(partition.leaderEpoch(), inLog))
                        .partitionEpoch(partition.partitionEpoch())
                        .build());
              });
    }
    records.addAll(settings.records());
    image.toRecords().stream()
        .filter(each -> COPIED.contains(each.getClass()))
        .forEach(records::add);
    return records;
  }

  /// Describes what Kafka does not get, one line for each item.
  public List<String> leftOut() {
    List<String> lines = new ArrayList<>(settings.leftOut());
    for (DeletedTopic topic : image.topics().trash().oldestFirst()) {
      lines.add(
          "the deleted topic '%s': to keep it, run 'millrace topic undelete' and export again"
              .formatted(topic.name()));
    }
    for (Topic topic : image.topics().all()) {
      if (image.mirrors().isMirrored(topic.id())) {
        lines.add(
            "the mirror of topic '%s': Kafka does not continue it, nor end its open transactions. Promote it or fail it over, and export again"
                .formatted(topic.name()));
      }
    }
    if (image.archive().hasBegun()) {
      lines.add(
          "the object store: Kafka neither reads nor continues the backup. Only Millrace restores it");
    }
    List<MetadataRecord> all = image.toRecords();
    if (all.stream().anyMatch(DelegationTokenRecord.class::isInstance)) {
      lines.add("delegation tokens: create new ones with kafka-delegation-tokens.sh");
    }
    all.stream()
        .map(Object::getClass)
        .filter(kind -> !COPIED.contains(kind) && !HANDLED.contains(kind))
        .distinct()
        .forEach(
            kind ->
                lines.add(
                    "metadata of the kind %s: Kafka cannot use it"
                        .formatted(kind.getSimpleName())));
    return lines;
  }
}
