package io.millrace.metadata.controller.node;

import io.millrace.metadata.Broker;
import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.BrokerRegistrationRequest;
import io.millrace.protocol.message.HeldTopic;
import io.millrace.protocol.message.RecordedStamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The evidence about its storage that a broker sends when it registers. It lets the controller
/// tell whether the broker and the metadata belong together, and which of them was rolled back.
///
/// @param storage the stamps that its directories had before it registered
/// @param previousBrokerEpoch the epoch under which it last shut down cleanly, -1 if it did not
///   (KIP-966)
/// @param heldTopics the ids of some topics for which it has logs
/// @param recordedStamps the last stamp of each directory that it has seen in the metadata
/// @param highestLeaderEpoch that of its logs if it accepts older metadata, otherwise -1
public record StorageProof(
    BrokerStorage storage,
    long previousBrokerEpoch,
    List<Uuid> heldTopics,
    Map<Uuid, Long> recordedStamps,
    long highestLeaderEpoch) {
  /// The proof of a broker that reports only the epoch of its last clean shutdown.
  public static StorageProof of(long previousBrokerEpoch) {
    return new StorageProof(BrokerStorage.UNKNOWN, previousBrokerEpoch, List.of(), Map.of(), -1);
  }

  public static StorageProof of(BrokerRegistrationRequest request) {
    Map<Uuid, Long> recorded = new TreeMap<>();
    request.recordedStamps().forEach(each -> recorded.put(each.directory(), each.stamp()));
    return new StorageProof(
        BrokerStorage.of(request),
        request.previousBrokerEpoch(),
        request.heldTopics().stream().map(HeldTopic::id).toList(),
        recorded,
        request.highestLeaderEpoch());
  }

  /// Starts building a registration.
  public BrokerRegistrationRequest.Builder toRequest() {
    List<RecordedStamp> stamps = new ArrayList<>();
    recordedStamps.forEach((id, stamp) -> stamps.add(new RecordedStamp(id, stamp)));
    return storage
        .toRequest()
        .previousBrokerEpoch(previousBrokerEpoch)
        .heldTopics(heldTopics.stream().map(HeldTopic::new).toList())
        .recordedStamps(stamps)
        .highestLeaderEpoch(highestLeaderEpoch);
  }

  /// Returns why the broker cannot have written its data under this metadata; empty if it can. The
  /// metadata is then an older copy, or comes from controllers that started empty under the same
  /// cluster id.
  Optional<String> mismatch(int brokerId, ClusterImage image) {
    for (DirectoryStatus each : storage.directories()) {
      if (each.stamp() != DirectoryStatus.TRUSTED && each.stamp() > image.offset()) {
        return Optional.of(
            "its log directory %s has seen offset %d of the metadata log, which ends at %d here"
                .formatted(each.id(), each.stamp(), image.offset()));
      }
    }
    // This holds however far a restored log has grown since. Metadata without a stamp may have been
    // written by an earlier version.
    for (DirectoryStatus known : image.nodes().storageOf(brokerId).directories()) {
      long seen = recordedStamps.getOrDefault(known.id(), DirectoryStatus.NO_STAMP);
      if (seen > known.stamp()) {
        return Optional.of(
            "its log directory %s has seen stamp %d in the metadata, which has %d here"
                .formatted(known.id(), seen, known.stamp()));
      }
    }
    if (hasNewerDirectory(brokerId, image)) {
      return Optional.of(
          "it has seen a log directory in the metadata that was never registered here");
    }
    boolean isStranger =
        image.broker(brokerId).isEmpty()
            && !heldTopics.isEmpty()
            && heldTopics.stream().allMatch(id -> image.topic(id).isEmpty());
    return isStranger
        ? Optional.of("it holds partitions, but the metadata contains neither it nor its topics")
        : Optional.empty();
  }

  /// Whether the broker, or one of its disks, was added after this metadata. The metadata forgets a
  /// directory only with a later registration.
  private boolean hasNewerDirectory(int brokerId, ClusterImage image) {
    BrokerStorage known = image.nodes().storage().get(brokerId);
    if (known == null) {
      // Earlier versions forgot the stamps of an unregistered broker, but not its replicas.
      return recordedStamps.values().stream().anyMatch(stamp -> stamp >= 0)
          && image.topics().all().stream()
              .flatMap(topic -> topic.partitions().values().stream())
              .noneMatch(partition -> partition.isOn(brokerId));
    }
    long lastStamp =
        known.directories().stream().mapToLong(DirectoryStatus::stamp).max().orElse(-1);
    long epoch = image.broker(brokerId).map(Broker::epoch).orElse(lastStamp);
    return !known.directories().isEmpty()
        && recordedStamps.entrySet().stream()
            .anyMatch(each -> known.find(each.getKey()).isEmpty() && each.getValue() > epoch);
  }

  /// The directories that are older than the state the cluster last saw.
  Set<Uuid> rolledBack(BrokerStorage recorded) {
    Set<Uuid> found = new TreeSet<>();
    for (DirectoryStatus each : storage.directories()) {
      if (each.stamp() < recorded.stamp(each.id())) {
        found.add(each.id());
      }
    }
    return found;
  }

  /// The storage to record: online directories as they are now, offline ones as last recorded. A
  /// directory that was rolled back keeps its recorded stamp, so that a broker which has missed the
  /// response is told again.
  BrokerStorage toRecord(BrokerStorage recorded, Predicate<Uuid> holdsReplicas) {
    if (storage.directories().isEmpty()) {
      return storage;
    }
    List<DirectoryStatus> offline =
        recorded.directories().stream()
            .filter(each -> storage.find(each.id()).isEmpty() && holdsReplicas.test(each.id()))
            .toList();
    List<DirectoryStatus> online =
        storage.directories().stream()
            .map(
                each ->
                    new DirectoryStatus(
                        each.id(),
                        each.stamp() == DirectoryStatus.TRUSTED
                            ? DirectoryStatus.NO_STAMP
                            : Math.max(each.stamp(), recorded.stamp(each.id())),
                        each.impairment()))
            .toList();
    return new BrokerStorage(storage.maxPartitions(), offline, storage.declared()).with(online);
  }
}
