package io.millrace.metadata;

import io.millrace.metadata.archive.Archive;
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
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// The difference between two images: which topics, brokers and settings have changed. Its cost
/// depends on the number of records in between, not on the size of the images.
///
/// @param changedTopics names of topics that were created, deleted or changed, apart from their
///   settings. The id tells whether a topic was deleted and created again
/// @param changedConfigs resources whose settings were changed, added or removed
public record ImageDelta(
    ClusterImage before,
    ClusterImage after,
    SortedSet<String> changedTopics,
    SortedSet<Integer> changedBrokers,
    SortedSet<ConfigResource> changedConfigs) {

  /// The topics that exist in the new image but not (with this id) in the old one, ordered by name.
  public List<Topic> createdTopics() {
    return missing(after, before);
  }

  /// The topics that exist in the old image but not (with this id) in the new one, ordered by name.
  public List<Topic> deletedTopics() {
    return missing(before, after);
  }

  /// The stored ids of the topics that clients know by a new id.
  public List<Uuid> newlyAliased() {
    return before.topics().aliases().renewedIn(after.topics().aliases());
  }

  /// Whether the trash may have changed.
  public boolean changesTrash() {
    return !before.topics().trash().isSameAs(after.topics().trash()) || !deletedTopics().isEmpty();
  }

  private List<Topic> missing(ClusterImage in, ClusterImage from) {
    List<Topic> found = new ArrayList<>();
    for (String name : changedTopics) {
      // A topic that was undeleted under another name counts as deleted and created.
      Optional<Uuid> other = from.topic(name).map(Topic::id);
      in.topic(name).filter(topic -> !other.equals(Optional.of(topic.id()))).ifPresent(found::add);
    }
    return found;
  }

  /// Applies `records`, which the leader of `epoch` wrote starting at `baseOffset`, to an image.
  ///
  /// Every controller decision can be applied. No controller writes a record of an unknown kind, or
  /// about something that does not exist; such a record causes an `IllegalStateException`.
  public static ImageDelta of(
      ClusterImage before, long baseOffset, int epoch, List<MetadataRecord> records) {
    Builder builder = new Builder(before);
    records.forEach(builder::apply);
    return builder.build(
        records.isEmpty()
            ? before.position()
            : new LogPosition(baseOffset + records.size() - 1, epoch));
  }

  /// Compares two images in full. For an image that came from a snapshot.
  public static ImageDelta between(ClusterImage before, ClusterImage after) {
    return new ImageDelta(
        before,
        after,
        differing(before.topics().byName(), after.topics().byName()),
        differingBrokers(before, after),
        differing(before.settings().byResource(), after.settings().byResource()));
  }

  private static SortedSet<Integer> differingBrokers(ClusterImage before, ClusterImage after) {
    TreeSet<Integer> ids = new TreeSet<>(differing(before.brokers(), after.brokers()));
    for (int id : after.brokers().keySet()) {
      if (before
          .nodes()
          .storageOf(id)
          .differsInImpairment(after.nodes().storageOf(id).directories())) {
        ids.add(id);
      }
    }
    return Collections.unmodifiableSortedSet(ids);
  }

  private static <K extends Comparable<K>, V> SortedSet<K> differing(
      Map<K, V> before, Map<K, V> after) {
    TreeSet<K> keys = new TreeSet<>(before.keySet());
    keys.addAll(after.keySet());
    keys.removeIf(
        key ->
            before.containsKey(key)
                && after.containsKey(key)
                && before.get(key).equals(after.get(key)));
    return Collections.unmodifiableSortedSet(keys);
  }

  /// Applies each record to its part of an image, and tracks the changes.
  private static final class Builder {
    private final ClusterImage before;
    private Topics topics;
    private Nodes nodes;
    private Settings settings;
    private Features features;
    private ProducerIds producerIds;
    private Clients clients;
    private Archive archive;
    private final TreeSet<String> changedTopics = new TreeSet<>();
    private final TreeSet<Integer> changedBrokers = new TreeSet<>();
    private final TreeSet<ConfigResource> changedConfigs = new TreeSet<>();

    Builder(ClusterImage before) {
      this.before = before;
      this.topics = before.topics();
      this.nodes = before.nodes();
      this.settings = before.settings();
      this.features = before.features();
      this.producerIds = before.producerIds();
      this.clients = before.clients();
      this.archive = before.archive();
    }

    void apply(MetadataRecord record) {
      switch (record) {
        case TopicRecord topic -> topics = topics.apply(topic, changedTopics);
        case PartitionRecord partition -> topics = topics.apply(partition, changedTopics);
        case PartitionChangeRecord change -> topics = topics.apply(change, changedTopics);
        case ClearElrRecord clear -> topics = topics.apply(clear, changedTopics);
        case RemoveTopicRecord remove -> {
          ConfigResource resource = ConfigResource.topic(topics.existing(remove.topicId()).name());
          topics = topics.apply(remove, settings.of(resource), changedTopics);
          settings = settings.without(resource, changedConfigs);
        }
        case ConfigRecord config -> settings = settings.apply(config, changedConfigs);
        case RegisterBrokerRecord broker -> nodes = nodes.apply(broker, changedBrokers);
        case BrokerRegistrationChangeRecord change -> nodes = nodes.apply(change, changedBrokers);
        case FenceBrokerRecord fence -> nodes = nodes.apply(fence, changedBrokers);
        case UnfenceBrokerRecord unfence -> nodes = nodes.apply(unfence, changedBrokers);
        case UnregisterBrokerRecord broker -> nodes = nodes.apply(broker, changedBrokers);
        case RegisterControllerRecord controller -> nodes = nodes.apply(controller);
        case UnregisterControllerRecord controller -> nodes = nodes.apply(controller);
        case FeatureLevelRecord feature -> features = features.apply(feature);
        case ProducerIdsRecord ids -> producerIds = producerIds.apply(ids);
        case UserScramCredentialRecord user -> clients = clients.apply(user);
        case RemoveUserScramCredentialRecord user -> clients = clients.apply(user);
        case DelegationTokenRecord token -> clients = clients.apply(token);
        case RemoveDelegationTokenRecord token -> clients = clients.apply(token);
        case AccessControlEntryRecord rule -> clients = clients.apply(rule);
        case RemoveAccessControlEntryRecord rule -> clients = clients.apply(rule);
        case MembershipRecord membership -> clients = clients.apply(membership);
        case ClientQuotaRecord quota -> clients = clients.apply(quota);
        case ArchiveRecord state -> archive = archive.apply(state);
        case ArchiveWriterRecord writer -> archive = archive.apply(writer);
        case PartitionArchiveRecord partition -> archive = archive.apply(partition);
        case MirrorRecord mirror ->
            topics = topics.withMirrors(topics.mirrors().apply(mirror)).withoutGoneMirrors();
        case MirrorProgressRecord progress ->
            topics = topics.withMirrors(topics.mirrors().apply(progress));
        case MirroredTopicRecord topic ->
            topics = topics.withMirrors(topics.mirrors().apply(topic));
        case TableRecord table -> topics = topics.apply(table);
        case TopicAliasRecord alias -> topics = topics.apply(alias);
        case NoOpRecord other -> topics = topics.apply(other);
        case AbortTransactionRecord _,
            BeginTransactionRecord _,
            EndTransactionRecord _,
            ZkMigrationStateRecord _ ->
            throw new LaterRecordException(record);
      }
      if (record instanceof RegisterBrokerRecord || record instanceof RegisterControllerRecord) {
        topics = topics.supportedBy(nodes);
      }
    }

    ImageDelta build(LogPosition position) {
      return new ImageDelta(
          before,
          new ClusterImage(
              position, topics, nodes, settings, features, producerIds, clients, archive),
          Collections.unmodifiableSortedSet(changedTopics),
          Collections.unmodifiableSortedSet(changedBrokers),
          Collections.unmodifiableSortedSet(changedConfigs));
    }
  }
}
