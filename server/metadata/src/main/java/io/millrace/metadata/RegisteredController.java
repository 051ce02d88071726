package io.millrace.metadata;

import io.millrace.metadata.record.RegisterControllerRecord;
import io.millrace.protocol.Uuid;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A registered controller (KIP-919).
///
/// @param endpoints its addresses, one for each controller listener
/// @param features the feature levels that it supports, by name
public record RegisteredController(
    int id,
    Uuid incarnationId,
    List<Broker.Endpoint> endpoints,
    SortedMap<String, FeatureRange> features) {

  static RegisteredController of(RegisterControllerRecord record) {
    TreeMap<String, FeatureRange> features = new TreeMap<>();
    for (RegisterControllerRecord.ControllerFeature each : record.features()) {
      features.put(
          each.name(), new FeatureRange(each.minSupportedVersion(), each.maxSupportedVersion()));
    }
    return new RegisteredController(
        record.controllerId(),
        record.incarnationId(),
        record.endPoints().stream()
            .map(
                each ->
                    new Broker.Endpoint(
                        each.name(), each.host(), each.port(), each.securityProtocol()))
            .toList(),
        Collections.unmodifiableSortedMap(features));
  }

  /// The record that registers the controller.
  public RegisterControllerRecord toRecord() {
    return RegisterControllerRecord.builder()
        .controllerId(id)
        .incarnationId(incarnationId)
        .endPoints(
            endpoints.stream()
                .map(
                    each ->
                        RegisterControllerRecord.ControllerEndpoint.builder()
                            .name(each.listener())
                            .host(each.host())
                            .port(each.port())
                            .securityProtocol(each.securityProtocol())
                            .build())
                .toList())
        .features(
            features.entrySet().stream()
                .map(
                    each ->
                        RegisterControllerRecord.ControllerFeature.builder()
                            .name(each.getKey())
                            .minSupportedVersion(each.getValue().min())
                            .maxSupportedVersion(each.getValue().max())
                            .build())
                .toList())
        .build();
  }
}
