package io.millrace.cluster.topics;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopicConfig;
import io.millrace.protocol.message.CreateTopicsResponse.CreatableTopicResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the topics in which coordinators keep their state, when they are first needed.
///
/// These topics are compacted, except for the state of share groups, whose coordinator prunes it.
/// Their durability mode is `fsync` whatever the broker's default is, so that an acknowledged
/// commit survives.
public final class StateTopics {
  public static final String OFFSETS = "__consumer_offsets";
  public static final String TRANSACTIONS = "__transaction_state";
  public static final String SHARE_STATE = "__share_group_state";

  private static final Logger LOG = LoggerFactory.getLogger(StateTopics.class);

  /// The settings of the broker that say how a topic is created.
  ///
  /// @param minIsr empty where the topic has the broker's usual `min.insync.replicas`
  private record Shape(
      ConfigKey<Integer> partitions,
      ConfigKey<Integer> factor,
      ConfigKey<Integer> segmentBytes,
      Optional<ConfigKey<Integer>> minIsr) {}

  private static final Map<String, Shape> SHAPES =
      Map.of(
          OFFSETS,
          new Shape(
              BrokerKeys.OFFSETS_TOPIC_NUM_PARTITIONS,
              BrokerKeys.OFFSETS_TOPIC_REPLICATION_FACTOR,
              BrokerKeys.OFFSETS_TOPIC_SEGMENT_BYTES,
              Optional.empty()),
          TRANSACTIONS,
          new Shape(
              BrokerKeys.TRANSACTION_STATE_LOG_NUM_PARTITIONS,
              BrokerKeys.TRANSACTION_STATE_LOG_REPLICATION_FACTOR,
              BrokerKeys.TRANSACTION_STATE_LOG_SEGMENT_BYTES,
              Optional.of(BrokerKeys.TRANSACTION_STATE_LOG_MIN_ISR)),
          SHARE_STATE,
          new Shape(
              BrokerKeys.SHARE_COORDINATOR_STATE_TOPIC_NUM_PARTITIONS,
              BrokerKeys.SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR,
              BrokerKeys.SHARE_COORDINATOR_STATE_TOPIC_SEGMENT_BYTES,
              Optional.of(BrokerKeys.SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR)));

  /// The smallest `segment.bytes` that a topic accepts. The settings of a broker allow smaller
  /// values, which must not prevent these topics.
  private static final int MIN_SEGMENT_BYTES = 1 << 20;

  /// How long a first client may have to wait for brokers that are still starting.
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final TopicRequests requests;
  private final ClusterMetadata metadata;
  private final Config config;
  private final IntSupplier controllers;
  private final Clock clock;

  /// The deadline until which each topic waits for more brokers.
  private final ConcurrentMap<String, Deadline> waiting = new ConcurrentHashMap<>();

  /// @param controllers the number of nodes that keep the metadata, as far as it is known
  public StateTopics(
      TopicRequests requests,
      ClusterMetadata metadata,
      Config config,
      IntSupplier controllers,
      Clock clock) {
    this.requests = requests;
    this.metadata = metadata;
    this.config = config;
    this.controllers = controllers;
    this.clock = clock;
  }

  /// Waits until the topic exists. Returns false if it cannot be created now.
  public boolean ensure(String topic) throws InterruptedException {
    Shape shape = Objects.requireNonNull(SHAPES.get(topic), topic);
    return ensure(topic, shape.factor(), () -> newTopic(topic, shape));
  }

  /// Like [#ensure], for the topic of the schema registry. It must never lose a record, or an ID
  /// would be given twice.
  public boolean ensureRegistry(String topic) throws InterruptedException {
    ConfigKey<Integer> factor = BrokerKeys.SCHEMA_REGISTRY_REPLICATION_FACTOR;
    return ensure(
        topic,
        factor,
        () ->
            CreatableTopic.builder()
                .name(topic)
                .numPartitions(1)
                .replicationFactor(replicationFactor(factor))
                .configs(
                    List.of(
                        setting(TopicKeys.SCHEMA_REGISTRY_ENABLE, "true"),
                        setting(TopicKeys.CLEANUP_POLICY, "compact"),
                        setting(TopicKeys.DURABILITY, "fsync"),
                        setting(
                            TopicKeys.MIN_INSYNC_REPLICAS,
                            replicationFactor(factor) > 2 ? "2" : "1"),
                        setting(TopicKeys.UNCLEAN_LEADER_ELECTION_ENABLE, "false")))
                .build());
  }

  private boolean ensure(
      String topic, ConfigKey<Integer> factor, Supplier<CreatableTopic> definition)
      throws InterruptedException {
    if (metadata.committed().topic(topic).isPresent()) {
      return true;
    }
    if (areBrokersMissing(factor) && startOrContinueWait(topic)) {
      return false;
    }
    CreatableTopic wanted = definition.get();
    try {
      CreatableTopicResult created = requests.create(List.of(wanted)).getFirst();
      if (!TopicRequests.exists(created)) {
        LOG.warn("Cannot create the topic {}: {}", topic, created.errorMessage());
        return false;
      }
      int usual = config.get(factor);
      if (wanted.replicationFactor() < usual && controllers.getAsInt() > 1) {
        LOG.warn(
            "The topic {} has {} replicas, as there are no more brokers yet. Once there are, give it"
                + " more: millrace cluster replicate --factor {}",
            topic,
            wanted.replicationFactor(),
            usual);
      }
      return true;
    } catch (ControllerUnavailableException e) {
      LOG.warn("Cannot create the topic {} now: {}", topic, e.getMessage());
      return false;
    }
  }

  private CreatableTopic newTopic(String topic, Shape shape) {
    List<CreatableTopicConfig> settings = new ArrayList<>();
    // This may exceed the current number of brokers. It takes effect once there are enough.
    shape
        .minIsr()
        .ifPresent(
            least ->
                settings.add(
                    setting(TopicKeys.MIN_INSYNC_REPLICAS, String.valueOf(config.get(least)))));
    if (topic.equals(SHARE_STATE)) {
      settings.add(setting(TopicKeys.CLEANUP_POLICY, "delete"));
      settings.add(setting(TopicKeys.RETENTION_MS, "-1"));
      settings.add(setting(TopicKeys.RETENTION_BYTES, "-1"));
      settings.add(setting(TopicKeys.RETENTION_EARLY, "false"));
    } else {
      settings.add(setting(TopicKeys.CLEANUP_POLICY, "compact"));
    }
    settings.add(setting(TopicKeys.COMPRESSION_TYPE, "producer"));
    settings.add(setting(TopicKeys.DURABILITY, "fsync"));
    int segmentBytes = Math.max(config.get(shape.segmentBytes()), MIN_SEGMENT_BYTES);
    settings.add(setting(TopicKeys.SEGMENT_BYTES, String.valueOf(segmentBytes)));
    return CreatableTopic.builder()
        .name(topic)
        .numPartitions(config.get(shape.partitions()))
        .replicationFactor(replicationFactor(shape.factor()))
        .configs(settings)
        .build();
  }

  private static CreatableTopicConfig setting(ConfigKey<?> key, String value) {
    return CreatableTopicConfig.builder().name(key.name()).value(value).build();
  }

  /// Whether more brokers are probably starting: a cluster with several controllers usually has as
  /// many brokers. Otherwise the broker that starts first would have the only replica.
  private boolean areBrokersMissing(ConfigKey<Integer> setting) {
    return !config.isGiven(setting)
        && metadata.committed().brokers().size()
            < Math.min(config.get(setting), controllers.getAsInt());
  }

  private boolean startOrContinueWait(String topic) {
    Deadline deadline =
        waiting.computeIfAbsent(
            topic,
            _ -> {
              LOG.info("The topic {} waits for more brokers, which may be starting", topic);
              return clock.deadlineIn(PATIENCE);
            });
    return !clock.isPast(deadline);
  }

  /// The configured replication factor. Its default is meant for clusters, so it is lowered to the
  /// number of brokers. Brokers that are down count: they catch up later.
  private short replicationFactor(ConfigKey<Integer> setting) {
    int wanted = config.get(setting);
    return (short)
        (config.isGiven(setting) ? wanted : Math.min(wanted, Math.max(1, stayingBrokers())));
  }

  private long stayingBrokers() {
    return metadata.committed().brokers().values().stream()
        .filter(each -> !each.mode().isLeaving())
        .count();
  }
}
