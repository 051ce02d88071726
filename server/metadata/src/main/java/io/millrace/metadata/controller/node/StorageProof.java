package io.millrace.metadata.controller.node;

import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.protocol.OwnField;
import io.millrace.protocol.RawTaggedField;
import io.millrace.protocol.Uuid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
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
public record StorageProof(
    BrokerStorage storage,
    long previousBrokerEpoch,
    List<Uuid> heldTopics,
    Map<Uuid, Long> recordedStamps) {
  /// The proof of a broker that reports only the epoch of its last clean shutdown.
  public static StorageProof of(long previousBrokerEpoch) {
    return new StorageProof(BrokerStorage.UNKNOWN, previousBrokerEpoch, List.of(), Map.of());
  }

  /// Reads the tagged fields of a registration.
  public static StorageProof in(List<RawTaggedField> fields, long previousBrokerEpoch) {
    ByteBuffer bytes = OwnField.HELD_TOPICS.bytesIn(fields);
    List<Uuid> topics = new ArrayList<>();
    while (bytes.remaining() >= 2 * Long.BYTES) {
      topics.add(new Uuid(bytes.getLong(), bytes.getLong()));
    }
    ByteBuffer stamps = OwnField.RECORDED_STAMPS.bytesIn(fields);
    Map<Uuid, Long> recorded = new TreeMap<>();
    while (stamps.remaining() >= 3 * Long.BYTES) {
      recorded.put(new Uuid(stamps.getLong(), stamps.getLong()), stamps.getLong());
    }
    return new StorageProof(
        BrokerStorage.in(fields), previousBrokerEpoch, List.copyOf(topics), recorded);
  }

  public List<RawTaggedField> toFields() {
    ByteBuffer bytes = ByteBuffer.allocate(heldTopics.size() * 2 * Long.BYTES);
    heldTopics.forEach(
        id -> bytes.putLong(id.mostSignificantBits()).putLong(id.leastSignificantBits()));
    List<RawTaggedField> fields = new ArrayList<>(storage.toFields());
    fields.addAll(OwnField.HELD_TOPICS.of(bytes.flip()));
    ByteBuffer stamps = ByteBuffer.allocate(recordedStamps.size() * 3 * Long.BYTES);
    recordedStamps.forEach(
        (id, stamp) ->
            stamps
                .putLong(id.mostSignificantBits())
                .putLong(id.leastSignificantBits())
                .putLong(stamp));
    fields.addAll(OwnField.RECORDED_STAMPS.of(stamps.flip()));
    fields.sort(Comparator.comparingInt(RawTaggedField::tag));
    return fields;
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
    boolean isStranger =
        image.broker(brokerId).isEmpty()
            && !heldTopics.isEmpty()
            && heldTopics.stream().allMatch(id -> image.topic(id).isEmpty());
    return isStranger
        ? Optional.of("it holds partitions, but the metadata contains neither it nor its topics")
        : Optional.empty();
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

  /// The storage to record: online directories as they are now, offline ones as last recorded.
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
                    each.stamp() == DirectoryStatus.TRUSTED
                        ? new DirectoryStatus(
                            each.id(), DirectoryStatus.NO_STAMP, each.impairment())
                        : each)
            .toList();
    return new BrokerStorage(storage.maxPartitions(), offline, storage.declared()).with(online);
  }
}
