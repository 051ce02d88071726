package io.millrace.metadata;

import io.millrace.protocol.OwnField;
import io.millrace.protocol.RawTaggedField;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// What the cluster knows of a broker's storage beyond Kafka's registration. It is kept in tagged
/// fields of the broker's records, which older versions skip.
///
/// @param maxPartitions `max.partitions.per.broker` of the broker
/// @param directories its log directories, including offline ones that hold replicas
/// @param declared see [SharedSettings#declaredIn]; empty if its version does not report them
public record BrokerStorage(
    int maxPartitions, List<DirectoryStatus> directories, SortedMap<String, String> declared) {
  /// For a broker whose version does not report its storage.
  public static final BrokerStorage UNKNOWN = new BrokerStorage(Integer.MAX_VALUE, List.of());

  public BrokerStorage(int maxPartitions, List<DirectoryStatus> directories) {
    this(maxPartitions, directories, Collections.emptySortedMap());
  }

  public Optional<DirectoryStatus> find(Uuid directory) {
    for (DirectoryStatus each : directories) {
      if (each.id().equals(directory)) {
        return Optional.of(each);
      }
    }
    return Optional.empty();
  }

  /// The recorded stamp of a directory.
  public long stamp(Uuid directory) {
    return find(directory).map(DirectoryStatus::stamp).orElse(DirectoryStatus.NO_STAMP);
  }

  public Impairment impairment(Uuid directory) {
    return find(directory).map(DirectoryStatus::impairment).orElse(Impairment.NONE);
  }

  /// Whether `reports` changes the impairment of any directory.
  public boolean differsInImpairment(List<DirectoryStatus> reports) {
    return reports.stream().anyMatch(each -> each.impairment() != impairment(each.id()));
  }

  /// Returns a copy in which `reports` replace the previous status of the same directories.
  public BrokerStorage with(List<DirectoryStatus> reports) {
    TreeMap<Uuid, DirectoryStatus> all = new TreeMap<>();
    directories.forEach(each -> all.put(each.id(), each));
    reports.forEach(each -> all.put(each.id(), each));
    return new BrokerStorage(maxPartitions, List.copyOf(all.values()), declared);
  }

  /// Reads the tagged fields of a registration or of its record.
  public static BrokerStorage in(List<RawTaggedField> fields) {
    long max = OwnField.MAX_PARTITIONS.in(fields);
    SortedMap<String, String> declared = new TreeMap<>();
    for (String line : OwnField.DECLARED_SETTINGS.textIn(fields).lines().toList()) {
      String[] nameAndValue = line.split("=", 2);
      if (nameAndValue.length == 2) {
        declared.put(nameAndValue[0], nameAndValue[1]);
      }
    }
    return new BrokerStorage(
        max == OwnField.ABSENT ? Integer.MAX_VALUE : Math.clamp(max, 0, Integer.MAX_VALUE),
        DirectoryStatus.in(fields),
        Collections.unmodifiableSortedMap(declared));
  }

  public List<RawTaggedField> toFields() {
    List<RawTaggedField> fields = new ArrayList<>(DirectoryStatus.toFields(directories));
    fields.addAll(
        OwnField.MAX_PARTITIONS.of(
            maxPartitions == Integer.MAX_VALUE ? OwnField.ABSENT : maxPartitions));
    StringBuilder lines = new StringBuilder();
    declared.forEach((name, value) -> lines.append(name).append('=').append(value).append('\n'));
    fields.addAll(OwnField.DECLARED_SETTINGS.of(lines.toString()));
    return fields;
  }
}
