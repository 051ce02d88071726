package io.millrace.mirror.state;

import io.millrace.broker.BrokerServices;
import io.millrace.host.Backoff;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.mirror.remote.Brokers;
import io.millrace.mirror.remote.LocalBrokers;
import io.millrace.mirror.remote.Sources;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;

/// What the parts of this feature share on a broker.
public record MirrorServices(
    BrokerServices broker, MirrorStore store, Sources sources, Brokers local) {
  private static final Backoff.Pauses PAUSES =
      new Backoff.Pauses(Duration.ofMillis(50), Duration.ofSeconds(2));

  public static MirrorServices of(BrokerServices broker) {
    return new MirrorServices(
        broker,
        new MirrorStore(broker.controller(), broker.node().host().entropy()),
        new Sources(broker.node(), broker.metadata()),
        new LocalBrokers(broker));
  }

  public Host host() {
    return broker.node().host();
  }

  public Clock clock() {
    return host().clock();
  }

  public ClusterImage image() {
    return store.image();
  }

  /// This broker's current settings.
  public Config settings() {
    return broker.node().settings().effective(image());
  }

  public boolean isCompacted(String topic) {
    return broker
        .node()
        .settings()
        .topic(image(), topic)
        .get(TopicKeys.CLEANUP_POLICY)
        .contains("compact");
  }

  public Backoff backoff(Logger log, String operation) {
    return new Backoff(
        clock(), new Backoff.Log(log::debug, log::info, log::warn), operation, PAUSES);
  }

  /// Describes a failure. A source may send anything, so tasks survive unchecked exceptions too.
  public static String reason(Exception failure) {
    return failure instanceof IOException && failure.getMessage() != null
        ? failure.getMessage()
        : failure.toString();
  }
}
