package io.millrace.cluster.membership;

import io.millrace.config.BrokerConfig;
import io.millrace.config.Listener;
import io.millrace.host.Net;
import io.millrace.metadata.FeatureRange;
import io.millrace.metadata.controller.node.StorageProof;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.BrokerRegistrationRequest;
import io.millrace.storage.directory.LogDirectories;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The contents of a broker's registration.
///
/// @param incarnation distinguishes this process from the next
/// @param endpoints the addresses for clients, in the order of the listeners
public record BrokerRegistration(
    BrokerConfig config, BrokerDisks disks, Uuid incarnation, List<Net.Endpoint> endpoints) {
  /// The request, with the log directories that can be used now.
  BrokerRegistrationRequest request() {
    LogDirectories directories = disks.directories();
    StorageProof proof = disks.proof();
    return proof
        .toRequest()
        .brokerId(config.node().id())
        .clusterId(directories.clusterId())
        .incarnationId(incarnation)
        .listeners(listeners())
        .features(features())
        .rack(config.node().rack().orElse(null))
        .logDirs(directories.onlineIds())
        .build();
  }

  private List<BrokerRegistrationRequest.Listener> listeners() {
    List<Listener> configured = config.network().listeners();
    List<BrokerRegistrationRequest.Listener> listeners = new ArrayList<>();
    for (int i = 0; i < endpoints.size(); i++) {
      listeners.add(
          BrokerRegistrationRequest.Listener.builder()
              .name(configured.get(i).name())
              .host(endpoints.get(i).host())
              .port(endpoints.get(i).port())
              .securityProtocol(configured.get(i).security().protocol().id())
              .build());
    }
    return listeners;
  }

  private static List<BrokerRegistrationRequest.Feature> features() {
    List<BrokerRegistrationRequest.Feature> features = new ArrayList<>();
    for (Map.Entry<String, FeatureRange> each : SupportedFeatures.registered().entrySet()) {
      features.add(
          BrokerRegistrationRequest.Feature.builder()
              .name(each.getKey())
              .minSupportedVersion(each.getValue().min())
              .maxSupportedVersion(each.getValue().max())
              .build());
    }
    return features;
  }
}
