package io.millrace.cli.environment;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps several brokers that name one ZooKeeper from each becoming a cluster of its own, which
/// would split the records between them unnoticed. No setting of one broker shows that there are
/// others, so the first one leaves its name in that ZooKeeper, and any other is refused.
public final class ZooKeeperClaim {
  private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperClaim.class);

  static final String REMEDY =
      "Set KAFKA_CONTROLLER_QUORUM_VOTERS and a CONTROLLER listener on all brokers (docs/deploy.md). If this is the only broker, remove KAFKA_ZOOKEEPER_CONNECT";

  /// How long Kafka waits for its ZooKeeper, which is usually started at the same time.
  private static final Duration LIMIT = Duration.ofSeconds(18);

  /// How long to wait if no such host is known. A container's name resolves as soon as it runs.
  private static final Duration LIMIT_WITHOUT_HOST = Duration.ofSeconds(3);

  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final int DEFAULT_PORT = 2181;
  private static final String FIRST_BROKER = "broker 1";

  private final String connect;
  private final String broker;

  /// @param connect the value of `zookeeper.connect`
  /// @param broker what distinguishes this broker from others, and stays the same when it restarts
  ZooKeeperClaim(String connect, String broker) {
    this.connect = connect.strip();
    this.broker = broker;
  }

  /// Throws an [InvalidConfigException] unless this broker is the only one of its ZooKeeper.
  /// Without an answer, only a broker that has run before may start, and broker 1, of which there
  /// cannot be two.
  public void take(Clock clock, boolean hasRunBefore) throws InterruptedException {
    String owner;
    try {
      owner = awaitOwner(clock);
    } catch (IOException e) {
      if (!hasRunBefore && !broker.equals(FIRST_BROKER)) {
        throw new InvalidConfigException(
            "Millrace does not use ZooKeeper, and %s does not say whether there are other brokers than %s (%s). %s"
                .formatted(connect, broker, e.getMessage(), REMEDY));
      }
      owner = broker;
    }
    if (!owner.equals(broker)) {
      throw new InvalidConfigException(
          "Millrace does not use ZooKeeper, so this broker would not find %s, which also names %s. %s"
              .formatted(Printable.text(owner), connect, REMEDY));
    }
    LOG.warn("Millrace does not use ZooKeeper: this node is a cluster of its own");
  }

  private String awaitOwner(Clock clock) throws IOException, InterruptedException {
    String[] hostsAndRoot = connect.split("/", 2);
    // Clusters may share a ZooKeeper under different roots, which need not exist.
    String root = hostsAndRoot.length == 1 ? "" : hostsAndRoot[1].replace('/', '-');
    String node = "/millrace-broker" + (root.isEmpty() ? "" : "-" + root);
    Deadline end = clock.deadlineIn(LIMIT);
    Deadline endWithoutHost = clock.deadlineIn(LIMIT_WITHOUT_HOST);
    while (true) {
      IOException failure = new IOException("no address");
      boolean mayCome = false;
      for (String host : hostsAndRoot[0].split(",", -1)) {
        InetSocketAddress address = address(host.strip());
        try {
          return ZooKeeperNode.createOrRead(address, node, broker);
        } catch (IOException e) {
          failure = e;
          // Testcontainers names a ZooKeeper inside this container, where none is started.
          mayCome |=
              address.isUnresolved()
                  ? !clock.isPast(endWithoutHost)
                  : !address.getAddress().isLoopbackAddress() && !clock.isPast(end);
        }
      }
      if (!mayCome) {
        throw failure;
      }
      clock.sleep(PAUSE);
    }
  }

  private static InetSocketAddress address(String text) {
    Matcher withPort = Pattern.compile("(.*):([0-9]{1,5})").matcher(text);
    return withPort.matches() && Integer.parseInt(withPort.group(2)) <= 0xffff
        ? new InetSocketAddress(withPort.group(1), Integer.parseInt(withPort.group(2)))
        : new InetSocketAddress(text, DEFAULT_PORT);
  }
}
