package io.millrace.metadata;

import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.identity.Memberships;
import io.millrace.metadata.mirror.Mirrors;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.table.Tables;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.pcollections.PSortedMap;

/// The agreed state of the cluster as of one position of the metadata log: an immutable value.
///
/// Each part applies its own records, and writes them for snapshots. [ImageDelta] says which record
/// belongs to which part.
///
/// @param position the position of the last record that was applied
public record ClusterImage(
    LogPosition position,
    Topics topics,
    Nodes nodes,
    Settings settings,
    Features features,
    ProducerIds producerIds,
    Clients clients,
    Archive archive) {

  /// The image before the first record.
  public static final ClusterImage EMPTY =
      new ClusterImage(
          new LogPosition(-1, 0),
          Topics.NONE,
          Nodes.NONE,
          Settings.NONE,
          Features.NONE,
          ProducerIds.NONE,
          Clients.NONE,
          Archive.NONE);

  /// The image of a snapshot, whose records cover everything up to and including `offset`.
  public static ClusterImage of(long offset, int epoch, List<MetadataRecord> records) {
    ClusterImage made = EMPTY.applyAll(epoch, records);
    return new ClusterImage(
        new LogPosition(offset, epoch),
        made.topics,
        made.nodes,
        made.settings,
        made.features,
        made.producerIds,
        made.clients,
        made.archive);
  }

  /// The records that turn [#EMPTY] into this image: the content of a snapshot. Feature levels come
  /// first, as Kafka requires.
  public List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = new ArrayList<>();
    records.addAll(features.toRecords());
    records.addAll(nodes.toRecords());
    records.addAll(topics.toRecords());
    records.addAll(settings.toRecords());
    records.addAll(producerIds.toRecords());
    records.addAll(clients.toRecords());
    records.addAll(archive.toRecords());
    return records;
  }

  /// Whether no record between the two images has touched a topic, a broker or a setting. The
  /// offset cannot tell that, because the stamps of busy directories raise it several times a
  /// second.
  @SuppressWarnings("ReferenceEquality") // unchanged parts of an image are the same objects
  public boolean hasSameLayoutAs(ClusterImage other) {
    return topics == other.topics
        && nodes.brokers() == other.nodes.brokers()
        && settings == other.settings;
  }

  /// This image with another catalog of the store.
  public ClusterImage withArchive(Archive other) {
    return new ClusterImage(
        position, topics, nodes, settings, features, producerIds, clients, other);
  }

  /// The image after `record`, which the leader of `epoch` wrote at `offset`.
  public ClusterImage apply(long offset, int epoch, MetadataRecord record) {
    return ImageDelta.of(this, offset, epoch, List.of(record)).after();
  }

  /// The image after `records`, which directly follow those in this image.
  public ClusterImage applyAll(int epoch, List<MetadataRecord> records) {
    return ImageDelta.of(this, offset() + 1, epoch, records).after();
  }

  /// The offset of the last record in the image, -1 if there is none.
  public long offset() {
    return position.offset();
  }

  /// The epoch of the leader that wrote the last record.
  public int epoch() {
    return position.epoch();
  }

  /// The users and their SCRAM credentials.
  public ScramCredentials passwords() {
    return clients.passwords();
  }

  public DelegationTokens tokens() {
    return clients.tokens();
  }

  public Acls accessRules() {
    return clients.accessRules();
  }

  public Memberships memberships() {
    return clients.memberships();
  }

  public Mirrors mirrors() {
    return topics.mirrors();
  }

  public Tables tables() {
    return topics.tables();
  }

  public Quotas quotas() {
    return clients.quotas();
  }

  /// The registered brokers, by id.
  public PSortedMap<Integer, Broker> brokers() {
    return nodes.brokers();
  }

  /// The registered controllers, by id.
  public PSortedMap<Integer, RegisteredController> controllers() {
    return nodes.controllers();
  }

  public Optional<Topic> topic(String name) {
    return topics.find(name);
  }

  public Optional<Topic> topic(Uuid id) {
    return topics.find(id);
  }

  public Optional<Partition> partition(TopicPartition name) {
    return topic(name.topic()).map(topic -> topic.partition(name.partition()));
  }

  public Optional<Broker> broker(int id) {
    return Optional.ofNullable(brokers().get(id));
  }

  /// Whether the replica of `broker` in `directory` can lead and be in the ISR. The broker must be
  /// active, and the directory must not be known to be offline.
  public boolean isActive(int broker, Uuid directory) {
    return broker(broker).filter(each -> each.isActive() && each.isOnline(directory)).isPresent();
  }

  /// The mode of a broker; normal if it is not registered.
  public BrokerMode mode(int broker) {
    return broker(broker).map(Broker::mode).orElse(BrokerMode.NORMAL);
  }

  /// The current impairment of a replica of `topic` on `broker` in `directory`.
  public Impairment impairment(int broker, Uuid directory, String topic) {
    return nodes.storageOf(broker).impairment(directory).forTopic(topic);
  }

  /// The dynamic settings of a resource, by name; possibly empty.
  public SortedMap<String, String> config(ConfigResource resource) {
    return settings.of(resource);
  }
}
