package io.millrace.metadata;

import io.millrace.metadata.record.BrokerRegistrationChangeRecord;
import io.millrace.metadata.record.RegisterBrokerRecord;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A registered broker.
///
/// @param epoch grows with every registration, which distinguishes the incarnations of a broker
/// @param logDirs the ids of its online log directories
/// @param features the feature levels that it supports, by name
/// @param state whether it may lead partitions and is shown to clients
public record Broker(
    int id,
    Uuid incarnationId,
    long epoch,
    List<Endpoint> endpoints,
    Optional<String> rack,
    List<Uuid> logDirs,
    SortedMap<String, FeatureRange> features,
    State state) {

  /// An address at which clients reach the broker.
  ///
  /// @param listener the name of the listener
  /// @param securityProtocol Kafka's id: 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL
  public record Endpoint(String listener, String host, int port, short securityProtocol) {}

  /// Whether a broker is in service.
  ///
  /// @param fenced whether it is registered, but may not lead partitions and is not shown to
  ///   clients
  /// @param inControlledShutdown whether it is handing over its leaderships before it stops
  public record State(boolean fenced, boolean inControlledShutdown, BrokerMode mode) {
    public static final State ACTIVE = new State(false, false, BrokerMode.NORMAL);
    public static final State FENCED = new State(true, false, BrokerMode.NORMAL);
  }

  public boolean fenced() {
    return state.fenced();
  }

  public BrokerMode mode() {
    return state.mode();
  }

  public boolean inControlledShutdown() {
    return state.inControlledShutdown();
  }

  /// The address of a listener; empty if the broker has no such listener.
  public Optional<Endpoint> endpoint(String listener) {
    return endpoints.stream().filter(each -> each.listener().equals(listener)).findFirst();
  }

  /// Whether the broker may lead partitions.
  public boolean isActive() {
    return !fenced() && !inControlledShutdown();
  }

  /// Whether a replica in this log directory is usable. Also true if the directory is unknown
  /// ([Uuid#ZERO]), or if the broker's directories are unknown.
  public boolean isOnline(Uuid directory) {
    return directory.equals(Uuid.ZERO) || logDirs.isEmpty() || logDirs.contains(directory);
  }

  Broker withFenced(boolean fenced) {
    return with(logDirs, new State(fenced, inControlledShutdown(), mode()));
  }

  private Broker with(List<Uuid> newLogDirs, State newState) {
    return new Broker(id, incarnationId, epoch, endpoints, rack, newLogDirs, features, newState);
  }

  // --- Conversion to and from metadata records

  static Broker of(RegisterBrokerRecord record) {
    TreeMap<String, FeatureRange> features = new TreeMap<>();
    for (RegisterBrokerRecord.BrokerFeature each : record.features()) {
      features.put(
          each.name(), new FeatureRange(each.minSupportedVersion(), each.maxSupportedVersion()));
    }
    List<Endpoint> endpoints = new ArrayList<>();
    for (RegisterBrokerRecord.BrokerEndpoint each : record.endPoints()) {
      endpoints.add(new Endpoint(each.name(), each.host(), each.port(), each.securityProtocol()));
    }
    return new Broker(
        record.brokerId(),
        record.incarnationId(),
        record.brokerEpoch(),
        List.copyOf(endpoints),
        Optional.ofNullable(record.rack()),
        List.copyOf(record.logDirs()),
        Collections.unmodifiableSortedMap(features),
        new State(
            record.fenced(),
            record.inControlledShutdown(),
            BrokerMode.forId(record.mode()).orElse(BrokerMode.NORMAL)));
  }

  /// The record that registers the broker.
  public RegisterBrokerRecord toRecord() {
    return toRecord(BrokerStorage.UNKNOWN);
  }

  /// The record that registers the broker with its storage.
  public RegisterBrokerRecord toRecord(BrokerStorage storage) {
    List<RegisterBrokerRecord.BrokerEndpoint> addresses = new ArrayList<>();
    for (Endpoint each : endpoints) {
      addresses.add(
          RegisterBrokerRecord.BrokerEndpoint.builder()
              .name(each.listener())
              .host(each.host())
              .port(each.port())
              .securityProtocol(each.securityProtocol())
              .build());
    }
    List<RegisterBrokerRecord.BrokerFeature> levels = new ArrayList<>();
    for (Map.Entry<String, FeatureRange> each : features.entrySet()) {
      levels.add(
          RegisterBrokerRecord.BrokerFeature.builder()
              .name(each.getKey())
              .minSupportedVersion(each.getValue().min())
              .maxSupportedVersion(each.getValue().max())
              .build());
    }
    return storage
        .toRecord()
        .brokerId(id)
        .incarnationId(incarnationId)
        .brokerEpoch(epoch)
        .endPoints(addresses)
        .features(levels)
        .rack(rack.orElse(null))
        .fenced(fenced())
        .inControlledShutdown(inControlledShutdown())
        .logDirs(logDirs)
        .mode(mode().idUnlessNormal())
        .build();
  }

  /// Starts building a record that changes the broker's registration ([#after]).
  public BrokerRegistrationChangeRecord.Builder change() {
    return BrokerRegistrationChangeRecord.builder().brokerId(id).brokerEpoch(epoch);
  }

  /// The record that fences or unfences the broker.
  public BrokerRegistrationChangeRecord fencing(boolean fenced) {
    return change().fenced((byte) (fenced ? 1 : -1)).build();
  }

  Broker after(BrokerRegistrationChangeRecord change) {
    boolean isFenced = change.fenced() == 0 ? fenced() : change.fenced() == 1;
    return with(
        change.logDirs().isEmpty() ? logDirs : List.copyOf(change.logDirs()),
        new State(
            isFenced,
            inControlledShutdown() || change.inControlledShutdown() == 1,
            BrokerMode.forId(change.mode()).orElse(mode())));
  }
}
