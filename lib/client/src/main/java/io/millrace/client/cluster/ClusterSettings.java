package io.millrace.client.cluster;

import io.millrace.client.internal.observe.Observers;
import io.millrace.host.Net;
import io.millrace.security.ClientSecurity;
import java.time.Duration;
import java.util.List;

/// How to reach a cluster.
///
/// @param bootstrap nodes to ask first, and again when no other is left
/// @param clientId what nodes call this program in their logs and quotas
/// @param requestTimeout how long to wait for the answer to a request
/// @param createsTopics whether a topic may be created by its first use, if the cluster allows it
/// @param security how connections are encrypted, and who this program is
/// @param discoveryInterval how often to look for new partitions and topics while they are followed
public record ClusterSettings(
    List<Net.Endpoint> bootstrap,
    String clientId,
    Duration requestTimeout,
    boolean createsTopics,
    ClientSecurity security,
    Duration discoveryInterval,
    Observers observers) {
  public static final Duration DISCOVERY_INTERVAL = Duration.ofSeconds(5);

  public ClusterSettings(
      List<Net.Endpoint> bootstrap,
      String clientId,
      Duration requestTimeout,
      boolean createsTopics,
      ClientSecurity security) {
    this(
        bootstrap,
        clientId,
        requestTimeout,
        createsTopics,
        security,
        DISCOVERY_INTERVAL,
        Observers.LOG_ONLY);
  }

  public ClusterSettings {
    bootstrap = List.copyOf(bootstrap);
    if (bootstrap.isEmpty()) {
      throw new IllegalArgumentException("no address of the cluster is given, such as host:9092");
    }
  }
}
