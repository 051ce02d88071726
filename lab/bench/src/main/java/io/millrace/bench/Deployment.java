package io.millrace.bench;

import io.millrace.bench.cloud.ZoneLink;
import io.millrace.bench.peer.Repository;
import io.millrace.bench.raw.Certificate;
import io.millrace.nodes.FreePorts;
import io.millrace.nodes.LocalCluster;
import io.millrace.nodes.NodeAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/// The options that say on what the shapes run.
final class Deployment {
  /// Topics of this size are created within the time that an administrator's client waits.
  static final int IDLE_TOPIC_PARTITIONS = 500;

  @Option(
      names = "--nodes",
      description =
          "Nodes for the shapes, 1 or 3. Each has a replica of every partition. Default: ${DEFAULT-VALUE}.")
  int nodes = 1;

  @Option(
      names = "--tls",
      description = "Encrypts all connections of the shapes, also those between the nodes.")
  boolean hasTls;

  @Option(
      names = "--idle",
      paramLabel = "PARTITIONS",
      description = "Further partitions beside the shapes, which get no records.")
  int idlePartitions;

  @Option(
      names = "--zone-ms",
      paramLabel = "MS",
      description = "Adds this to each round trip between three nodes, as between zones.")
  double zoneMs;

  /// Names what is wrong with the options.
  Optional<String> problem(boolean runsOnlyShapes) {
    if (nodes != 1 && nodes != ClusterView.NODES) {
      return Optional.of("--nodes is " + nodes + ". It must be 1 or 3.");
    } else if (idlePartitions < 0 || !(zoneMs >= 0)) {
      return Optional.of(
          "--idle is %d and --zone-ms %s. Neither may be negative."
              .formatted(idlePartitions, zoneMs));
    } else if (zoneMs > 0 && nodes == 1) {
      return Optional.of("--zone-ms needs --nodes 3.");
    } else if (!runsOnlyShapes && !describe().isEmpty()) {
      return Optional.of(
          "--nodes, --tls, --idle and --zone-ms apply only to shapes. Name those with --only.");
    }
    return Optional.empty();
  }

  /// What differs from one plain node, for the heading of a report.
  String describe() {
    return (nodes > 1 ? "; three nodes and replicas" : "")
        + (hasTls ? "; TLS" : "")
        + (idlePartitions > 0 ? "; " + idlePartitions + " idle partitions" : "")
        + (zoneMs > 0 ? "; " + zoneMs + " ms between the nodes" : "");
  }

  /// Runs a shape on fresh nodes.
  ///
  /// @param minNodes 3 for a shape that is always replicated
  void run(
      ShapePart part,
      int minNodes,
      BrokerKind kind,
      Repository checkout,
      Path folder,
      Map<String, String> environment,
      Part.Recorder recorder)
      throws Exception {
    Optional<Certificate> certificate =
        hasTls ? Optional.of(Certificate.create(folder)) : Optional.empty();
    List<NodeAddress> addresses = NodeAddress.free(Math.max(nodes, minNodes));
    List<ZoneLink> links = new ArrayList<>();
    try {
      Map<NodeAddress, Map<String, String>> settings = new HashMap<>();
      for (NodeAddress address : addresses) {
        settings.put(address, settings(address, addresses.size() > 1, certificate, links));
      }
      NodeAddress first = addresses.getFirst();
      try (LocalCluster cluster =
          addresses.size() == 1
              ? new LocalCluster(
                  List.of(
                      kind.create(
                          checkout,
                          first,
                          folder,
                          Objects.requireNonNull(settings.get(first)),
                          environment)))
              : kind.createCluster(
                  checkout,
                  addresses,
                  folder,
                  address -> Objects.requireNonNull(settings.get(address)),
                  environment)) {
        cluster.start();
        part.run(cluster, certificate, idlePartitions, recorder);
      }
    } finally {
      for (ZoneLink link : links) {
        link.close();
      }
    }
  }

  private Map<String, String> settings(
      NodeAddress address,
      boolean isCluster,
      Optional<Certificate> certificate,
      List<ZoneLink> links)
      throws IOException {
    Map<String, String> settings =
        new TreeMap<>(isCluster ? BrokerKind.REPLICATED_STATE : Map.of());
    if (certificate.isEmpty() && zoneMs == 0) {
      return settings;
    }
    certificate.ifPresent(each -> settings.putAll(each.settings()));
    settings.put(
        "listener.security.protocol.map",
        "PLAINTEXT:%1$s,CONTROLLER:%1$s,NODES:%1$s".formatted(hasTls ? "SSL" : "PLAINTEXT"));
    if (zoneMs > 0) {
      int port = FreePorts.next();
      ZoneLink link = new ZoneLink(port, Duration.ofNanos(Math.round(zoneMs * 1e6)));
      links.add(link);
      String listeners = address.listeners() + ",NODES://" + address.host() + ":";
      settings.put("listeners", listeners + port);
      settings.put("advertised.listeners", listeners + link.port());
      settings.put("inter.broker.listener.name", "NODES");
    }
    return settings;
  }
}
