package io.millrace.client.cluster;

import io.millrace.client.internal.Durations;
import io.millrace.client.internal.observe.Observers;
import io.millrace.host.Net;
import io.millrace.security.ClientSecurity;
import java.time.Duration;
import java.util.List;

/// The settings for connecting to a cluster.
///
/// @param bootstrap the brokers to contact first, and again when no known broker is reachable
/// @param clientId identifies this application in the brokers' logs and quotas
/// @param requestTimeout how long to wait for a response
/// @param createsTopics whether the first use of a topic creates it, if the cluster allows that
/// @param security the encryption and authentication settings
/// @param discoveryInterval how often to check for new partitions and topics while following them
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
    requestTimeout = Durations.forProtocol(requestTimeout);
    discoveryInterval = Durations.forProtocol(discoveryInterval);
    if (bootstrap.isEmpty()) {
      throw new IllegalArgumentException(
          "no bootstrap address is set; expected one such as host:9092");
    }
  }
}
