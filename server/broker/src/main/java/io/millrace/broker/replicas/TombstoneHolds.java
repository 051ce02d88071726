package io.millrace.broker.replicas;

import io.millrace.cluster.peer.PeerConnections;
import io.millrace.host.Host;
import io.millrace.host.Periodic;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.metadata.Partition;
/// Keeps the tombstones of a log for the sake of its other replicas.
///
/// - A replica that is out of sync would keep the values of the keys that are deleted meanwhile.
/// - Each replica compacts at its own time. A consumer may read an old value from one, and continue
///   at another. So `delete.retention.ms` counts from when the last replica has removed the value.
///
/// Other brokers are asked only about logs in which an expired tombstone or marker waits.
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.log.CompactionHolds;
import io.millrace.storage.log.PartitionLog;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

public final class TombstoneHolds implements ReplicaHook, ImageListener, Closeable {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final int brokerId;
  private final LogDirectories directories;
  private final PeerLogDescriptions peers;
  private final Periodic task;
  private final ConcurrentSkipListMap<TopicPartition, LogHold> waiting =
      new ConcurrentSkipListMap<>();
  private volatile ClusterImage image = ClusterImage.EMPTY;
  private volatile boolean isClosed;

  /// The lowest settled offset of the other replicas. They may change, or be truncated, in the next
  /// partition epoch.
  private record Settled(int partitionEpoch, long offset) {}

  private final class LogHold implements CompactionHolds.Hold {
    final PartitionLog log;
    volatile Settled others = new Settled(-1, 0);

    LogHold(PartitionLog log) {
      this.log = log;
    }

    @Override
    public long tombstonesFrom() {
      return image
              .partition(log.partition())
              .filter(each -> each.isr().size() == each.replicas().size())
              .isPresent()
          ? CompactionHolds.NONE
          : 0;
    }

    @Override
    public boolean requestPurge(long offset) {
      Partition placement = image.partition(log.partition()).orElse(null);
      if (placement == null || offset >= log.reshaping().times().settledOffset()) {
        return false;
      }
      Settled known = others;
      if (placement.replicas().size() == 1
          || (known.partitionEpoch == placement.partitionEpoch() && offset < known.offset)) {
        return true;
      }
      waiting.put(log.partition(), this);
      return false;
    }
  }

  public TombstoneHolds(
      Host host, int brokerId, LogDirectories directories, PeerConnections peers) {
    this.brokerId = brokerId;
    this.directories = directories;
    this.peers = new PeerLogDescriptions(host.clock(), peers);
    this.task = new Periodic(host, "tombstone-holds");
  }

  public void start() {
    task.start(INTERVAL, this::askPeers);
  }

  @Override
  public void attach(PartitionLog log) {
    log.reshaping().holds().put("replicas", new LogHold(log));
  }

  /// A replica that leaves cannot be asked any more, and may have served old values until now.
  @Override
  public void onImage(ImageDelta delta) {
    for (String topic : delta.changedTopics()) {
      image
          .topic(topic)
          .ifPresent(
              before ->
                  before
                      .partitions()
                      .forEach(
                          (index, placement) -> {
                            TopicPartition name = new TopicPartition(topic, index);
                            if (hasLostReplica(placement, delta.after().partition(name))) {
                              directories
                                  .log(name)
                                  .ifPresent(log -> log.reshaping().times().restart());
                            }
                          }));
    }
    image = delta.after();
  }

  private static boolean hasLostReplica(Partition before, Optional<Partition> after) {
    return after.filter(now -> !now.replicas().containsAll(before.replicas())).isPresent();
  }

  private void askPeers() throws InterruptedException {
    ClusterImage asked = image;
    Map<TopicPartition, LogHold> holds = new TreeMap<>(waiting);
    holds.forEach(waiting::remove);
    Map<Integer, List<TopicPartition>> byBroker = new TreeMap<>();
    for (TopicPartition name : holds.keySet()) {
      for (int replica : asked.partition(name).map(Partition::replicas).orElse(List.of())) {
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
        lowest.merge(name, log == null ? 0 : log.settledOffset(), Math::min);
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

  @Override
  public void close() throws IOException {
    isClosed = true;
    task.close();
  }
}
