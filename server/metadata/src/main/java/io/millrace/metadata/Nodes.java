package io.millrace.metadata;

import io.millrace.metadata.record.BrokerRegistrationChangeRecord;
import io.millrace.metadata.record.FenceBrokerRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.RegisterBrokerRecord;
import io.millrace.metadata.record.RegisterControllerRecord;
import io.millrace.metadata.record.UnfenceBrokerRecord;
import io.millrace.metadata.record.UnregisterBrokerRecord;
import io.millrace.metadata.record.UnregisterControllerRecord;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The registered brokers and controllers, by id: a part of the [ClusterImage]. Each `apply`
/// returns the nodes after one record, and adds the ids of changed brokers to `changed`.
///
/// @param storage also has the stamps of a broker that was only unregistered. It may return with an
///   old copy of its directories, while partitions still count on it
/// @param removed the last registration of brokers that an operator has removed. It stays when the
///   id is used again, because the old machine may return. Its log directories include those of the
///   machines that were removed under that id before, newest first
public record Nodes(
    PSortedMap<Integer, Broker> brokers,
    PSortedMap<Integer, RegisteredController> controllers,
    PSortedMap<Integer, BrokerStorage> storage,
    PSortedMap<Integer, Broker> removed) {
  /// How many directories of earlier machines are remembered for one id.
  private static final int MAX_EARLIER_DIRECTORIES = 64;

  static final Nodes NONE =
      new Nodes(TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), TreePMap.empty());

  /// The storage of a broker.
  public BrokerStorage storageOf(int broker) {
    return storage.getOrDefault(broker, BrokerStorage.UNKNOWN);
  }

  /// Whether the last broker with this id was removed, and not only unregistered.
  public boolean isRemoved(int id) {
    return removed.containsKey(id) && !storage.containsKey(id);
  }

  Nodes apply(RegisterBrokerRecord record, Set<Integer> changed) {
    return with(Broker.of(record), changed).with(record.brokerId(), BrokerStorage.of(record));
  }

  /// New stamps alone do not count as a change of the broker, because they arrive every second.
  Nodes apply(BrokerRegistrationChangeRecord change, Set<Integer> changed) {
    Broker before = existing(change.brokerId(), change);
    Broker after = before.after(change);
    List<DirectoryStatus> reports = DirectoryStatus.of(change.directoryStates());
    BrokerStorage known = storageOf(before.id());
    boolean hasOnlyStamps =
        !reports.isEmpty() && after.equals(before) && !known.differsInImpairment(reports);
    return (hasOnlyStamps ? this : with(after, changed)).with(before.id(), known.with(reports));
  }

  Nodes apply(FenceBrokerRecord fence, Set<Integer> changed) {
    return with(existing(fence.id(), fence).withFenced(true), changed);
  }

  Nodes apply(UnfenceBrokerRecord unfence, Set<Integer> changed) {
    return with(existing(unfence.id(), unfence).withFenced(false), changed);
  }

  Nodes apply(UnregisterBrokerRecord record, Set<Integer> changed) {
    changed.add(record.brokerId());
    int id = record.brokerId();
    @Nullable Broker last = brokers.get(id);
    if (last != null && last.mode() == BrokerMode.REMOVED) {
      return new Nodes(
          brokers.minus(id),
          controllers,
          storage.minus(id),
          removed.plus(id, withEarlierDirectories(last)));
    }
    List<DirectoryStatus> stamps =
        storageOf(id).directories().stream()
            .map(each -> new DirectoryStatus(each.id(), each.stamp(), Impairment.NONE))
            .toList();
    BrokerStorage kept = new BrokerStorage(BrokerStorage.UNKNOWN.maxPartitions(), stamps);
    return new Nodes(
        brokers.minus(id),
        controllers,
        stamps.isEmpty() ? storage.minus(id) : storage.plus(id, kept),
        removed);
  }

  private Broker withEarlierDirectories(Broker last) {
    @Nullable Broker earlier = removed.get(last.id());
    if (earlier == null) {
      return last;
    }
    Stream<Uuid> kept = earlier.logDirs().stream().limit(MAX_EARLIER_DIRECTORIES);
    return new Broker(
        last.id(),
        last.incarnationId(),
        last.epoch(),
        last.endpoints(),
        last.rack(),
        Stream.concat(last.logDirs().stream(), kept).toList(),
        last.features(),
        last.state());
  }

  Nodes apply(RegisterControllerRecord record) {
    return new Nodes(
        brokers,
        controllers.plus(record.controllerId(), RegisteredController.of(record)),
        storage,
        removed);
  }

  Nodes apply(UnregisterControllerRecord record) {
    return new Nodes(brokers, controllers.minus(record.controllerId()), storage, removed);
  }

  private Broker existing(int id, MetadataRecord record) {
    @Nullable Broker broker = brokers.get(id);
    if (broker == null) {
      throw new IllegalStateException("no such broker: " + record);
    }
    return broker;
  }

  private Nodes with(Broker broker, Set<Integer> changed) {
    changed.add(broker.id());
    return new Nodes(brokers.plus(broker.id(), broker), controllers, storage, removed);
  }

  private Nodes with(int broker, BrokerStorage its) {
    return new Nodes(brokers, controllers, storage.plus(broker, its), removed);
  }

  /// The records that rebuild these nodes from scratch.
  List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = new ArrayList<>();
    for (Broker broker : removed.values()) {
      records.add(broker.toRecord(BrokerStorage.UNKNOWN));
      records.add(
          UnregisterBrokerRecord.builder()
              .brokerId(broker.id())
              .brokerEpoch(broker.epoch())
              .build());
    }
    storage
        .minusAll(brokers.keySet())
        .forEach(
            (id, stamps) -> {
              records.add(stamps.toRecord().brokerId(id).build());
              records.add(UnregisterBrokerRecord.builder().brokerId(id).build());
            });
    brokers.values().forEach(broker -> records.add(broker.toRecord(storageOf(broker.id()))));
    controllers.values().forEach(controller -> records.add(controller.toRecord()));
    return records;
  }

  /// Returns a node other than `self` that has registered without a feature, if there is one. An
  /// imported broker has no features until it starts. A former controller keeps its registration,
  /// so for a node that is a broker now, the broker's counts.
  public Optional<Integer> firstWithout(String feature, int self) {
    for (Broker broker : brokers.values()) {
      if (broker.id() != self && lacks(broker.features(), feature)) {
        return Optional.of(broker.id());
      }
    }
    for (RegisteredController controller : controllers.values()) {
      @Nullable Broker broker = brokers.get(controller.id());
      boolean isUpgraded = broker != null && broker.features().containsKey(feature);
      if (controller.id() != self && !isUpgraded && lacks(controller.features(), feature)) {
        return Optional.of(controller.id());
      }
    }
    return Optional.empty();
  }

  private static boolean lacks(Map<String, FeatureRange> features, String feature) {
    return !features.isEmpty() && !features.containsKey(feature);
  }
}
