package io.millrace.metadata.log;

import io.millrace.host.Host;
import io.millrace.metadata.Acl;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.Partition;
import io.millrace.metadata.StoredSettings;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.StoreKeys;
import io.millrace.metadata.record.AbortTransactionRecord;
import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.ArchiveWriterRecord;
import io.millrace.metadata.record.BeginTransactionRecord;
import io.millrace.metadata.record.BrokerRegistrationChangeRecord;
import io.millrace.metadata.record.ClearElrRecord;
import io.millrace.metadata.record.ClientQuotaRecord;
import io.millrace.metadata.record.ConfigRecord;
import io.millrace.metadata.record.DelegationTokenRecord;
import io.millrace.metadata.record.EndTransactionRecord;
import io.millrace.metadata.record.FeatureLevelRecord;
import io.millrace.metadata.record.FenceBrokerRecord;
import io.millrace.metadata.record.MembershipRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.MirrorProgressRecord;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.NoOpRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionChangeRecord;
import io.millrace.metadata.record.PartitionRecord;
import io.millrace.metadata.record.ProducerIdsRecord;
import io.millrace.metadata.record.RegisterBrokerRecord;
import io.millrace.metadata.record.RegisterControllerRecord;
import io.millrace.metadata.record.RemoveAccessControlEntryRecord;
import io.millrace.metadata.record.RemoveDelegationTokenRecord;
import io.millrace.metadata.record.RemoveTopicRecord;
import io.millrace.metadata.record.RemoveUserScramCredentialRecord;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.record.TopicAliasRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.metadata.record.UnfenceBrokerRecord;
import io.millrace.metadata.record.UnregisterBrokerRecord;
import io.millrace.metadata.record.UnregisterControllerRecord;
import io.millrace.metadata.record.UserScramCredentialRecord;
import io.millrace.metadata.record.ZkMigrationStateRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The metadata of an Apache Kafka cluster, read from a controller's log directory, and the initial
/// records of a Millrace node that imports its topics.
///
/// Both use the same record schemas. [#leftOut] lists the metadata that Millrace does not use yet.
public final class KafkaMetadata implements MetadataLog.Follower {
  /// The epoch of the broker in [#recordsFor]: the offset of its registration.
  public static final long BROKER_EPOCH = 0;

  private static final String REMOTE = "remote.storage.enable";

  private ClusterImage image = ClusterImage.EMPTY;

  /// The metadata that cannot be imported, by subject.
  private final TreeMap<String, String> others = new TreeMap<>();

  /// The records since a transaction began (KIP-868); null outside of one.
  private @Nullable List<MetadataRecord> transaction;

  private KafkaMetadata() {}

  /// Reads the metadata log in a log directory. On a dry-run host the directory is not modified.
  ///
  /// Throws [MetadataLogException] if the log is damaged, or was written by a version of Kafka that
  /// is not known yet.
  public static KafkaMetadata read(Host trial, int nodeId, Path logDirectory) throws IOException {
    KafkaMetadata metadata = new KafkaMetadata();
    try (LocalMetadataLog log = new LocalMetadataLog(nodeId, trial, logDirectory, Long.MAX_VALUE)) {
      log.follow(metadata);
    }
    return metadata;
  }

  /// The metadata that results from these records, the first of which is at offset 0.
  static KafkaMetadata of(List<MetadataRecord> records) {
    KafkaMetadata metadata = new KafkaMetadata();
    metadata.onCommitted(0, 1, records);
    return metadata;
  }

  @Override
  public void onSnapshot(long offset, int epoch, List<MetadataRecord> records) {
    image = ClusterImage.EMPTY;
    others.clear();
    onCommitted(offset, epoch, records);
  }

  @Override
  public void onCommitted(long baseOffset, int epoch, List<MetadataRecord> records) {
    List<MetadataRecord> known = new ArrayList<>();
    records.forEach(record -> take(record, known));
    image = image.applyAll(epoch, known);
  }

  /// Adds a record to `known` if Millrace supports its subject.
  private void take(MetadataRecord record, List<MetadataRecord> known) {
    List<MetadataRecord> open = transaction;
    if (record instanceof BeginTransactionRecord) {
      transaction = new ArrayList<>();
    } else if (record instanceof AbortTransactionRecord) {
      transaction = null;
    } else if (record instanceof EndTransactionRecord) {
      transaction = null;
      if (open != null) {
        open.forEach(each -> takeCommitted(each, known));
      }
    } else if (open == null) {
      takeCommitted(record, known);
    } else {
      open.add(record);
    }
  }

  private void takeCommitted(MetadataRecord record, List<MetadataRecord> known) {
    switch (record) {
      case TopicRecord _,
          PartitionRecord _,
          PartitionChangeRecord _,
          ClearElrRecord _,
          RemoveTopicRecord _,
          UserScramCredentialRecord _,
          RemoveUserScramCredentialRecord _,
          // Their HMACs are derived from their ids and delegation.token.secret.key, as in Kafka.
          DelegationTokenRecord _,
          RemoveDelegationTokenRecord _,
          AccessControlEntryRecord _,
          RemoveAccessControlEntryRecord _,
          ClientQuotaRecord _,
          ProducerIdsRecord _ ->
          known.add(record);
      case ConfigRecord config -> {
        if (ConfigResource.Type.isKnown(config.resourceType())) {
          known.add(config);
        } else {
          others.put(
              "setting " + config.resourceType() + config.resourceName() + config.name(),
              "setting %s of '%s'".formatted(config.name(), config.resourceName()));
        }
      }
      // Each node registers itself when it starts, and Millrace has its own feature levels.
      case RegisterBrokerRecord _,
          BrokerRegistrationChangeRecord _,
          FenceBrokerRecord _,
          UnfenceBrokerRecord _,
          UnregisterBrokerRecord _,
          RegisterControllerRecord _,
          UnregisterControllerRecord _,
          FeatureLevelRecord _,
          ZkMigrationStateRecord _,
          NoOpRecord _ -> {}
      // Kafka has no such records.
      case ArchiveRecord _, ArchiveWriterRecord _, PartitionArchiveRecord _, TableRecord _ -> {}
      case MirrorRecord _, MirrorProgressRecord _, MirroredTopicRecord _, MembershipRecord _ -> {}
      case TopicAliasRecord _ -> {}
      case BeginTransactionRecord _, AbortTransactionRecord _, EndTransactionRecord _ ->
          throw new IllegalStateException("a transaction within another: " + record);
    }
  }

  @Override
  public void onLeading(int epoch) {}

  @Override
  public void onNotLeading() {}

  @Override
  public MetadataLog.Snapshot snapshot() {
    throw new IllegalStateException("nothing is appended to this log");
  }

  /// The topics, ordered by name.
  public Collection<Topic> topics() {
    return image.topics().all();
  }

  /// The partitions for which the broker has no replica with all committed records.
  public List<TopicPartition> incompleteOn(int broker) {
    List<TopicPartition> found = new ArrayList<>();
    for (Topic topic : topics()) {
      topic
          .partitions()
          .forEach(
              (index, partition) -> {
                if (!isComplete(partition, broker)) {
                  found.add(new TopicPartition(topic.name(), index));
                }
              });
    }
    return found;
  }

  private static boolean isComplete(Partition partition, int broker) {
    return partition.isComplete(broker)
        || partition.lastKnownElr().contains(broker)
        || partition.replicas().equals(List.of(broker));
  }

  /// Describes the metadata that [#recordsFor] leaves out, one line for each item.
  public List<String> leftOut(int broker) {
    List<String> lines = new ArrayList<>(others.values());
    for (Topic topic : topics()) {
      if ("true".equals(image.config(ConfigResource.topic(topic.name())).get(REMOTE))) {
        lines.add("records of topic '%s' that are in remote storage only".formatted(topic.name()));
      }
    }
    image
        .settings()
        .byResource()
        .forEach(
            (resource, settings) -> {
              Map<String, String> violations = validationErrors(resource, broker);
              settings.forEach(
                  (name, value) -> {
                    String why = violations.get(name);
                    if (why != null) {
                      String shown =
                          StoredSettings.mayBeSecret(resource.type(), name)
                              ? name
                              : name + "=" + value;
                      lines.add("setting %s of %s: %s".formatted(shown, resource, why));
                    }
                  });
            });
    for (Acl rule : image.accessRules().byId().values()) {
      if (rule.isForGroup() && rule.obstacle().isEmpty()) {
        // Its members were known to a plug-in, and are not in Kafka's metadata.
        lines.add(
            "An ACL of %s for '%s' matches no client until the group has members: see docs/identity.md"
                .formatted(rule.principal(), rule.resourceName()));
      }
      rule.warning().ifPresent(lines::add);
    }
    return lines;
  }

  /// Returns why settings are unusable in a cluster of only this broker, by name.
  private Map<String, String> validationErrors(ConfigResource resource, int broker) {
    boolean isOfOther =
        resource.type() == ConfigResource.Type.BROKER
            && !resource.equals(ConfigResource.ALL_BROKERS)
            && !resource.equals(ConfigResource.broker(broker));
    if (isOfOther) {
      Map<String, String> all = new TreeMap<>();
      image.config(resource).keySet().forEach(name -> all.put(name, "that broker is not imported"));
      return all;
    }
    Config defaults = BrokerConfigs.read(Map.of());
    Map<String, String> violations =
        new TreeMap<>(StoredSettings.validationErrors(defaults, image, resource));
    for (String name : image.config(resource).keySet()) {
      // The files may be at other paths here, and have not been validated.
      if (resource.type() == ConfigResource.Type.BROKER && StoreKeys.contains(name)) {
        violations.put(name, "put it into server.properties, or set it again");
      }
    }
    return violations;
  }

  /// The initial records of a cluster in which `broker` is the only broker and holds all partitions
  /// in one log directory. The broker counts as shut down cleanly.
  public List<MetadataRecord> recordsFor(int broker, Uuid directory) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(
        new Broker(
                broker,
                directory, // any id other than the next process's
                BROKER_EPOCH,
                List.of(),
                Optional.empty(),
                List.of(directory),
                Collections.emptySortedMap(),
                Broker.State.ACTIVE)
            .toRecord());
    for (Topic topic : topics()) {
      records.add(topic.toRecord());
      topic
          .partitions()
          .forEach(
              (index, partition) ->
                  records.add(alone(partition, broker, directory).toRecord(topic.id(), index)));
    }
    image
        .settings()
        .byResource()
        .forEach(
            (resource, settings) -> {
              Map<String, String> violations = validationErrors(resource, broker);
              settings.forEach(
                  (name, value) -> {
                    if (!violations.containsKey(name)) {
                      records.add(resource.toRecord(name, value));
                    }
                  });
            });
    records.addAll(image.clients().toRecords());
    if (image.producerIds().next() > 0) {
      records.add(
          ProducerIdsRecord.builder()
              .brokerId(-1)
              .brokerEpoch(-1)
              .nextProducerId(image.producerIds().next())
              .build());
    }
    return records;
  }

  private static Partition alone(Partition partition, int broker, Uuid directory) {
    return new Partition(
        List.of(broker),
        List.of(directory),
        Partition.Reassignment.NONE,
        Partition.InSync.of(List.of(broker)),
        new Partition.Leadership(broker, partition.leaderEpoch(), false, -1),
        partition.partitionEpoch(),
        -1);
  }
}
