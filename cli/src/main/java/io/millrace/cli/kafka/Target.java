package io.millrace.cli.kafka;

import io.millrace.cli.client.ClusterAccess;
import io.millrace.cli.client.Notices;
import io.millrace.cli.client.SecurityFile;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.ClusterSettings;
import io.millrace.client.error.ClientException;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// The cluster that a tool works with.
record Target(Invocation call, ClusterAccess access, String clientId) {
  static final String FLAGS = "bootstrap-server= command-config=";

  /// As long as Kafka's admin client waits. Set-up containers often start before the broker.
  static final Duration PATIENCE = Duration.ofMinutes(1);

  private static final Duration QUIET_WAIT = Duration.ofSeconds(2);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
  private static final Pattern ACCESS =
      Pattern.compile(
          "bootstrap\\.servers|security\\.protocol|(sasl|ssl)\\..*|config\\.providers.*");

  /// Properties that change only speed and timing, or that Kafka's tools do not read either.
  private static final Pattern TUNING =
      Pattern.compile(
          ".*\\.(ms|bytes)|batch\\.size|buffer\\.memory|retries|max\\.(in\\.flight\\..*|poll\\.records|request\\.size)|compression\\..*\\.level|enable\\.(idempotence|metrics\\.push)|client\\.(dns\\.lookup|rack)|group\\.protocol|(schema\\.registry|basic\\.auth)\\..*");

  /// Properties of producers and consumers. One file often serves all tools.
  private static final Pattern OTHER_CLIENTS =
      Pattern.compile(
          "acks|compression\\.type|group\\.id|auto\\.offset\\.reset|enable\\.auto\\.commit|isolation\\.level|(key|value)\\.(de)?serializer");

  static Target of(Invocation call, Flags flags) {
    return of(call, flags, new ToolProperties(flags, "command-config", "command-property"));
  }

  /// Takes the connection properties, and refuses any that the tool has not taken before.
  static Target of(Invocation call, Flags flags, ToolProperties properties) {
    Map<String, String> settings = properties.takeMatching(ACCESS);
    String clientId = properties.take("client.id", call.tool().replace("kafka-", ""));
    var _ = properties.takeMatching(TUNING);
    var _ = properties.takeMatching(OTHER_CLIENTS);
    properties.refuseRest();
    String addresses =
        flags.get("bootstrap-server", settings.getOrDefault(SecurityFile.BOOTSTRAP, ""));
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("--bootstrap-server is required");
    }
    return new Target(
        call,
        ClusterAccess.of("--bootstrap-server", addresses, "--command-config", settings),
        clientId);
  }

  /// Returns a connection for admin requests once a broker has answered.
  Cluster cluster(Duration patience) {
    Cluster cluster =
        new Cluster(
            host(),
            new ClusterSettings(
                Net.Endpoint.parseAll(access.bootstrap()),
                clientId,
                REQUEST_TIMEOUT,
                false,
                access.security()));
    try {
      await(limit -> cluster.versions(cluster.host().clock().deadlineIn(limit)), patience);
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
    return cluster;
  }

  /// Returns a client for records once a broker has answered.
  Client client(UnaryOperator<ClientSettings> adjustment) {
    Notices notices = new Notices(call::say, true);
    Client client =
        Client.on(
            host(),
            adjustment.apply(
                ClientSettings.of(access.bootstrap())
                    .clientId(clientId)
                    .security(access.security())
                    .discoveryInterval(QUIET_WAIT)
                    .createTopics(true)
                    .logEvents(false)
                    .pushMetrics(false)
                    .listener(notices)));
    try {
      await(client::awaitCluster, PATIENCE);
    } catch (RuntimeException e) {
      client.close();
      throw e;
    }
    notices.enable();
    return client;
  }

  private void await(Consumer<Duration> attempt, Duration patience) {
    if (patience.compareTo(QUIET_WAIT) <= 0) {
      attempt.accept(patience);
      return;
    }
    try {
      attempt.accept(QUIET_WAIT);
    } catch (ClientException.TimedOut e) {
      call.say(
          "waiting up to " + patience.toSeconds() + " s for a broker at " + access.bootstrap());
      attempt.accept(patience.minus(QUIET_WAIT));
    }
  }

  private Host host() {
    return JdkHost.brief((task, e) -> call.say(task + " failed: " + e));
  }
}
