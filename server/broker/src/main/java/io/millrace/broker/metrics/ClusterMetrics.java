package io.millrace.broker.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.CommitTimes;
import io.millrace.metadata.log.Quorum;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// The metrics of the cluster and its metadata. Cluster-wide metrics are written by the active
/// controller only, so that sums over all nodes are right.
public final class ClusterMetrics implements MetricSource, ImageListener {
  /// Kafka's numbers for the state of a broker.
  private static final int RUNNING = 3;

  private static final int STARTING = 1;

  private final int nodeId;
  private final CommittedMetadata metadata;
  private final Supplier<Quorum.Description> quorum;
  private final Supplier<CommitTimes> commits;
  private final Clock clock;
  private final AtomicLong uncleanElections = new AtomicLong();

  @GuardedBy("this")
  private final LookBack<Changes> changes = new LookBack<>();

  /// @param offset the offset after the last committed change
  private record Changes(long offset, CommitTimes commits) {}

  /// @param commits the commits that this node has led
  public ClusterMetrics(
      int nodeId,
      CommittedMetadata metadata,
      Supplier<Quorum.Description> quorum,
      Supplier<CommitTimes> commits,
      Clock clock) {
    this.commits = commits;
    this.clock = clock;
    this.nodeId = nodeId;
    this.metadata = metadata;
    this.quorum = quorum;
  }

  /// Counts the unclean elections that this node has performed.
  @Override
  public void onImage(ImageDelta delta) {
    if (quorum.get().leaderId() != nodeId) {
      return;
    }
    for (String name : delta.changedTopics()) {
      Topic before = delta.before().topic(name).orElse(null);
      Topic after = delta.after().topic(name).orElse(null);
      if (before != null && after != null) {
        after
            .partitions()
            .forEach(
                (index, partition) -> {
                  Partition earlier = before.partition(index);
                  if (earlier != null && partition.uncleanEpoch() > earlier.uncleanEpoch()) {
                    uncleanElections.incrementAndGet();
                  }
                });
      }
    }
  }

  @Override
  public void writeTo(Exposition page) throws IOException {
    ClusterImage now = metadata.committed();
    Quorum.Description description = quorum.get();
    boolean isActive = description.leaderId() == nodeId;
    String controller = "kafka_controller_kafkacontroller_";
    page.gauge(controller + "activecontrollercount", "Whether this node is the active controller.");
    page.sample(isActive ? 1 : 0);
    writePartitions(page, controller, now, isActive);
    page.counter(
        "kafka_controller_controllerstats_uncleanleaderelections_total",
        "Unclean leader elections by this node.");
    page.sample(uncleanElections.get());
    if (isActive) {
      page.gauge("kafka_brokers", "Brokers that serve clients, from the active controller.");
      page.sample(now.brokers().values().stream().filter(Broker::isActive).count());
    }
    Broker self = now.broker(nodeId).orElse(null);
    if (self != null) {
      Broker.Endpoint first = self.endpoints().getFirst();
      page.gauge("kafka_broker_info", "This broker.");
      page.sample(
          Labels.of("id", String.valueOf(nodeId), "address", first.host() + ":" + first.port()), 1);
      page.gauge(
          "kafka_server_kafkaserver_brokerstate",
          "3 while the broker serves clients, 1 while it is fenced.");
      page.sample(self.isActive() ? RUNNING : STARTING);
    }
    writeQuorum(page, now, description);
  }

  private static void writePartitions(
      Exposition page, String prefix, ClusterImage now, boolean isActive) throws IOException {
    long offline = 0;
    long elsewhere = 0;
    if (isActive) {
      for (Topic topic : now.topics().all()) {
        for (Partition partition : topic.partitions().values()) {
          offline += partition.hasLeader() ? 0 : 1;
          elsewhere += partition.leader() == partition.replicas().getFirst() ? 0 : 1;
        }
      }
    }
    page.gauge(
        prefix + "offlinepartitionscount",
        "Partitions without a leader, from the active controller; 0 from others.");
    page.sample(offline);
    page.gauge(
        prefix + "preferredreplicaimbalancecount",
        "Partitions not led by their preferred replica, from the active controller; 0 from"
            + " others.");
    page.sample(elsewhere);
  }

  private void writeQuorum(Exposition page, ClusterImage now, Quorum.Description description)
      throws IOException {
    String prefix = "kafka_server_raftmetrics_";
    page.gauge(prefix + "current_state", "Role of this node in the metadata quorum.");
    page.sample(Labels.of("current_state", state(description)), 1);
    page.gauge(prefix + "current_leader", "Node that leads the metadata; -1 if it is not known.");
    page.sample(description.leaderId());
    page.gauge(prefix + "current_epoch", "Leader epoch of the metadata quorum.");
    page.sample(description.leaderEpoch());
    page.gauge(prefix + "high_watermark", "Offset after the last committed change.");
    page.sample(description.highWatermark());
    page.gauge(prefix + "log_end_offset", "End offset of the metadata log on this node.");
    page.sample(now.offset() + 1);
    writeRates(page, prefix, description);
  }

  /// Writes the rates since an earlier page: as appends on the leader, as fetches on other nodes.
  private void writeRates(Exposition page, String prefix, Quorum.Description description)
      throws IOException {
    Changes now = new Changes(description.highWatermark(), commits.get());
    Optional<LookBack.Earlier<Changes>> earlier;
    synchronized (this) {
      earlier = changes.look(clock.nanos(), now);
    }
    double rate =
        earlier.map(then -> (now.offset - then.value().offset) / then.seconds()).orElse(0.0);
    boolean isLeader = description.leaderId() == nodeId;
    page.gauge(prefix + "append_records_rate", "Metadata records appended per second as leader.");
    page.sample(Labels.NONE, isLeader ? rate : 0);
    page.gauge(prefix + "fetch_records_rate", "Metadata records fetched per second as follower.");
    page.sample(Labels.NONE, isLeader ? 0 : rate);
    page.gauge(
        prefix + "commit_latency_avg",
        "Average commit latency in milliseconds while this node leads.");
    page.sample(
        Labels.NONE,
        earlier.map(then -> now.commits.minus(then.value().commits).averageMs()).orElse(0.0));
  }

  private String state(Quorum.Description description) {
    if (description.leaderId() == nodeId) {
      return "leader";
    }
    boolean isVoter = description.voters().stream().anyMatch(voter -> voter.nodeId() == nodeId);
    if (!isVoter) {
      return "observer";
    }
    return description.hasLeader() ? "follower" : "unattached";
  }
}
