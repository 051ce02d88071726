package io.millrace.broker;

import io.millrace.broker.config.BrokerConfig;
import io.millrace.broker.config.Machine;
import io.millrace.broker.config.ServerProperties;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.TopicPartition;
import io.millrace.replication.LedPartition;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;

/// A whole broker in the test's process, on the real host. A failure in one of its tasks fails the
/// test when the broker is closed.
public final class InProcessBroker implements Closeable {
  static final Path KEYS = Path.of("../../lib/security/src/test/resources/keys");

  private static final long BUFFER_BYTES = 256L << 20;

  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final Host host;
  private final BrokerServer server;

  private InProcessBroker(
      Path directory, UnaryOperator<Clock> clock, Map<String, String> settings) {
    Host real = new JdkHost((_, failure) -> failures.add(failure));
    host = real.with(clock.apply(real.clock()));
    server = new BrokerServer(host, config("127.0.0.1", 0, directory, settings));
  }

  /// Starts a broker on any free port.
  public static InProcessBroker start(Path directory, String... namesAndValues) throws Exception {
    return start(directory, clock -> clock, namesAndValues);
  }

  /// The same with the lines of a settings file, in which `~` is the package of Kafka's JAAS login
  /// modules and `KEYS` the directory of the test keys.
  static InProcessBroker startWith(Path directory, String lines) throws Exception {
    return start(
        directory,
        lines
            .replace("~", "org.apache.kafka.common.security.")
            .replace("KEYS", KEYS.toString())
            .lines()
            .flatMap(line -> List.of(line.split("=", 2)).stream())
            .toArray(String[]::new));
  }

  /// The same with another clock, derived from the real host's.
  static InProcessBroker start(Path directory, UnaryOperator<Clock> clock, String... namesAndValues)
      throws Exception {
    InProcessBroker broker = new InProcessBroker(directory, clock, settings(namesAndValues));
    broker.server.start();
    return broker;
  }

  public static Map<String, String> settings(String... namesAndValues) {
    Map<String, String> settings = new TreeMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      settings.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    return settings;
  }

  /// The configuration of a broker with one plaintext listener.
  static BrokerConfig config(
      String hostName, int port, Path directory, Map<String, String> settings) {
    ServerProperties.Builder properties =
        ServerProperties.builder()
            .put("listeners", "PLAINTEXT://" + hostName + ":" + port, "test")
            .put("log.dirs", directory.toString(), "test");
    settings.forEach((name, value) -> properties.put(name, value, "test"));
    return BrokerConfig.of(
        properties.build(), new Machine(() -> hostName, _ -> false, BUFFER_BYTES));
  }

  public Net.Endpoint endpoint() {
    return server.endpoints().getFirst();
  }

  /// One address for each listener, in the order of their names.
  List<Net.Endpoint> endpoints() {
    return server.endpoints();
  }

  /// The addresses for metrics and health, from `http.listeners`.
  List<Net.Endpoint> web() {
    return server.webEndpoints();
  }

  Host host() {
    return host;
  }

  LedPartition partition(String topic, int index) {
    return server.partitions().find(new TopicPartition(topic, index)).orElseThrow();
  }

  /// All partitions, since this broker leads them all.
  List<LedPartition> led() {
    return server.partitions().led();
  }

  BrokerClient connect() throws IOException {
    return new BrokerClient(host, endpoint());
  }

  @Override
  public void close() throws IOException {
    try {
      server.stop();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while the broker stopped", e);
    }
    if (!failures.isEmpty()) {
      AssertionError error = new AssertionError("tasks of the broker failed");
      failures.forEach(error::addSuppressed);
      throw error;
    }
  }
}
