package io.millrace.broker.replicas;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.host.Host;
import io.millrace.host.Periodic;
import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.protocol.Uuid;
import io.millrace.replication.FetchReader;
import io.millrace.replication.FetcherOptions;
import io.millrace.replication.IsrChanges;
import io.millrace.replication.LeaderConnections;
import io.millrace.replication.LeaderContext;
import io.millrace.replication.ReplicaFetchers;
import io.millrace.replication.ReplicationThrottle;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replication between this broker and others: the fetchers of its followers, and a periodic check
/// for lagging followers.
public final class Replication implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(Replication.class);

  /// Kafka's selector that sends consumers to a replica in their rack. Millrace has no other.
  private static final String RACK_AWARE =
      "org.apache.kafka.common.replica.RackAwareReplicaSelector";

  /// The maximum interval between ISR checks.
  private static final Duration REVIEW = Duration.ofMillis(500);

  private final LeaderContext context;
  private final ReplicaFetchers fetchers;
  private final Periodic review;

  /// Connections to other nodes.
  ///
  /// @param brokerEpoch the epoch of this broker, -1 before it has registered
  /// @param incarnation the id with which this process registers
  /// @param inTouch whether the controller has received a heartbeat of this broker lately
  public record Channels(
      LeaderConnections leaders,
      IsrChanges controller,
      LongSupplier brokerEpoch,
      Uuid incarnation,
      BooleanSupplier inTouch,
      EpochQuestions questions) {}

  /// @param directories the number of log directories
  public Replication(
      Host host,
      BrokerSettings settings,
      int directories,
      ClusterMetadata metadata,
      Channels ways) {
    Config config = settings.started();
    this.review = new Periodic(host, "isr-review");
    this.context =
        new LeaderContext(
            settings.nodeId(),
            host.clock(),
            new ImageBrokers(metadata, ways.inTouch(), ways.questions()),
            ways.controller(),
            maxLag(config),
            config.find(BrokerKeys.REPLICA_SELECTOR_CLASS).filter(RACK_AWARE::equals).isPresent(),
            new ReplicationThrottle(host.clock()));
    this.fetchers =
        new ReplicaFetchers(
            host,
            ways.leaders(),
            new FetcherOptions(
                new FetcherOptions.Identity(
                    settings.nodeId(),
                    ways.brokerEpoch(),
                    FetchReader.fingerprint(ways.incarnation())),
                config.get(BrokerKeys.REPLICA_FETCH_WAIT_MAX_MS),
                config.get(BrokerKeys.REPLICA_FETCH_MIN_BYTES),
                config.get(BrokerKeys.REPLICA_FETCH_RESPONSE_MAX_BYTES),
                config.get(BrokerKeys.REPLICA_FETCH_MAX_BYTES),
                config.get(BrokerKeys.REPLICA_FETCH_BACKOFF_MS),
                directories == 1));
  }

  /// The lag after which a follower is out of sync. A caught-up follower fetches again only when
  /// its fetch wait expires. With a lower limit, no follower would be in sync while nothing is
  /// written.
  private static Duration maxLag(Config config) {
    Duration limit = config.get(BrokerKeys.REPLICA_LAG_TIME_MAX_MS);
    Duration wait = config.get(BrokerKeys.REPLICA_FETCH_WAIT_MAX_MS);
    if (limit.compareTo(wait) >= 0) {
      return limit;
    }
    LOG.warn(
        "replica.lag.time.max.ms ({}) is raised to {}: a follower's fetch may wait that long for records"
            + " (replica.fetch.wait.max.ms)",
        limit.toMillis(),
        2 * wait.toMillis());
    return wait.multipliedBy(2);
  }

  public LeaderContext context() {
    return context;
  }

  public ReplicaFetchers fetchers() {
    return fetchers;
  }

  public void start() {
    Duration half = context.maxLag().dividedBy(2);
    Duration period = half.compareTo(REVIEW) < 0 ? half : REVIEW;
    review.startDedicated(period, context.reviews()::runRound);
  }

  @Override
  public void close() throws IOException {
    review.stop();
    fetchers.close();
    review.close();
  }
}
