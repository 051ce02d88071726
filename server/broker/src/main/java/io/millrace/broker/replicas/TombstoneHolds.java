package io.millrace.broker.replicas;

import io.millrace.cluster.peer.PeerConnections;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Periodic;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.Partition;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.log.CompactionHolds;
import io.millrace.storage.log.PartitionLog;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the tombstones of a log for the sake of its other replicas.
///
/// - A replica that is out of sync would keep the values of the keys that are deleted meanwhile.
/// - Each replica compacts at its own time. A consumer may read an old value from one, and continue
///   at another. So `delete.retention.ms` counts from when the last replica has removed the value.
///
/// Other brokers are asked only about logs in which an expired tombstone or marker waits.
public final class TombstoneHolds implements ReplicaHook, Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(TombstoneHolds.class);
  private static final Duration LOG_INTERVAL = Duration.ofHours(1);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final int brokerId;
  private final Clock clock;
  private final CommittedMetadata metadata;
  private final PeerLogDescriptions peers;
  private final Periodic task;
  private final ConcurrentSkipListMap<TopicPartition, LogHold> waiting =
      new ConcurrentSkipListMap<>();
  private Deadline nextLogLine;
  private volatile boolean isClosed;

  /// The lowest settled offset of the other replicas. They may change, or be truncated, in the next
  /// partition epoch.
  private record Settled(int partitionEpoch, long offset) {}

  private final class LogHold implements CompactionHolds.Hold {
    final PartitionLog log;
    volatile long wanted;
    volatile Settled others = new Settled(-1, 0);

    LogHold(PartitionLog log) {
      this.log = log;
    }

    @Override
    public long tombstonesFrom() {
      return metadata
              .committed()
              .partition(log.partition())
              .filter(each -> each.isr().size() == each.replicas().size())
              .isPresent()
          ? CompactionHolds.NONE
          : 0;
    }

    @Override
    public boolean requestPurge(long offset) {
      Partition placement = metadata.committed().partition(log.partition()).orElse(null);
      if (placement == null || offset >= log.reshaping().times().settledOffset()) {
        return false;
      }
      Settled known = others;
      if (placement.replicas().size() == 1
          || (known.partitionEpoch == placement.partitionEpoch() && offset < known.offset)) {
        return true;
      }
      wanted = offset;
      waiting.put(log.partition(), this);
      return false;
    }
  }

  public TombstoneHolds(
      Host host, int brokerId, CommittedMetadata metadata, PeerConnections peers) {
    this.brokerId = brokerId;
    this.clock = host.clock();
    this.metadata = metadata;
    this.nextLogLine = clock.deadlineIn(Duration.ZERO);
    this.peers = new PeerLogDescriptions(host.clock(), peers);
    this.task = new Periodic(host, "tombstone-holds");
  }

  public void start() {
    task.start(INTERVAL, this::askPeers);
  }

  @Override
  public void attach(PartitionLog log) {
    log.reshaping().times().watchReplicas(() -> replicas(metadata.committed(), log.partition()));
    log.reshaping().holds().put("replicas", new LogHold(log));
  }

  private static List<Integer> replicas(ClusterImage image, TopicPartition name) {
    return image.partition(name).map(Partition::replicas).orElse(List.of());
  }

  private void askPeers() throws InterruptedException {
    ClusterImage asked = metadata.committed();
    Map<TopicPartition, LogHold> holds = new TreeMap<>(waiting);
    holds.forEach(waiting::remove);
    Map<Integer, List<TopicPartition>> byBroker = new TreeMap<>();
    for (TopicPartition name : holds.keySet()) {
      for (int replica : replicas(asked, name)) {
        byBroker.computeIfAbsent(replica, _ -> new ArrayList<>()).add(name);
      }
    }
    byBroker.remove(brokerId);
    Map<TopicPartition, Long> lowest = new TreeMap<>();
    for (var each : byBroker.entrySet()) {
      if (isClosed) {
        return;
      }
      var described = peers.ask(each.getKey(), each.getValue());
      for (TopicPartition name : each.getValue()) {
        var log = described.get(name);
        long offset = log == null ? -1 : log.settledOffset();
        lowest.merge(name, offset, Math::min);
        if (offset <= Objects.requireNonNull(holds.get(name)).wanted) {
          logWait(name, each.getKey(), offset);
        }
      }
    }
    holds.forEach(
        (name, hold) ->
            asked
                .partition(name)
                .ifPresent(
                    placement ->
                        hold.others =
                            new Settled(
                                placement.partitionEpoch(), lowest.getOrDefault(name, 0L))));
  }

  private void logWait(TopicPartition name, int broker, long offset) {
    if (clock.isPast(nextLogLine)) {
      nextLogLine = clock.deadlineIn(LOG_INTERVAL);
      LOG.info(
          "Expired tombstones of {} wait for broker {}, {}",
          name,
          broker,
          offset < 0
              ? "which does not tell how far it has compacted. It has to be reachable and run this version, and this broker needs DESCRIBE on the cluster"
              : "which has compacted later or not yet. If its cleaner runs, max.compaction.lag.ms limits that");
    }
  }

  @Override
  public void close() throws IOException {
    isClosed = true;
    task.close();
  }
}
