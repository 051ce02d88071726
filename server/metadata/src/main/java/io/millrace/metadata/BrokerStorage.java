package io.millrace.metadata;

import io.millrace.metadata.record.RegisterBrokerRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.BrokerRegistrationRequest;
import io.millrace.protocol.message.ReportedDirectory;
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

  public static BrokerStorage of(RegisterBrokerRecord record) {
    return of(record.maxPartitions(), record.directoryStates(), record.declaredSettings());
  }

  public static BrokerStorage of(BrokerRegistrationRequest request) {
    return of(request.maxPartitions(), request.directoryStates(), request.declaredSettings());
  }

  private static BrokerStorage of(long max, List<ReportedDirectory> directories, String settings) {
    SortedMap<String, String> declared = new TreeMap<>();
    for (String line : settings.lines().toList()) {
      String[] nameAndValue = line.split("=", 2);
      if (nameAndValue.length == 2) {
        declared.put(nameAndValue[0], nameAndValue[1]);
      }
    }
    return new BrokerStorage(
        max == -1 ? Integer.MAX_VALUE : Math.clamp(max, 0, Integer.MAX_VALUE),
        DirectoryStatus.of(directories),
        Collections.unmodifiableSortedMap(declared));
  }

  /// Starts building the record of a registration.
  public RegisterBrokerRecord.Builder toRecord() {
    return RegisterBrokerRecord.builder()
        .maxPartitions(limit())
        .directoryStates(DirectoryStatus.toMessages(directories))
        .declaredSettings(declaredLines());
  }

  /// Starts building a registration.
  public BrokerRegistrationRequest.Builder toRequest() {
    return BrokerRegistrationRequest.builder()
        .maxPartitions(limit())
        .directoryStates(DirectoryStatus.toMessages(directories))
        .declaredSettings(declaredLines());
  }

  private long limit() {
    return maxPartitions == Integer.MAX_VALUE ? -1 : maxPartitions;
  }

  private String declaredLines() {
    StringBuilder lines = new StringBuilder();
    declared.forEach((name, value) -> lines.append(name).append('=').append(value).append('\n'));
    return lines.toString();
  }
}
