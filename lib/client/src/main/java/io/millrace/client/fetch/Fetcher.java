package io.millrace.client.fetch;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.ClusterView;
import io.millrace.client.cluster.Node;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.Events;
import io.millrace.client.observe.ClientEvent;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Fetches any number of partitions and delivers their records. Start reading the package here.
///
/// Each partition has a [PartitionFeed], which is served by the [NodeFetcher] of its current
/// leader.
public final class Fetcher implements Closeable {
  /// How often corrupt data is fetched before it is reported. It may have been corrupted in
  /// transit, or another replica may have a good copy.
  private static final int ATTEMPTS = 3;

  /// How long to fetch from the preferred read replica that the leader has chosen (KIP-392).
  private static final Duration REPLICA_LEASE = Duration.ofMinutes(5);

  private final Cluster cluster;
  private final FetchSettings settings;
  private final Offsets offsets;
  private final Reset reset;
  private final Map<Integer, NodeFetcher> nodes = new ConcurrentHashMap<>();
  private final ReadAhead ahead;

  /// A partition with a full buffer must be fetched again if its topic was recreated.
  private final Runnable onMetadata = this::wake;

  private final Consumer<ClientException> onFailure = this::failAll;
  private final Set<PartitionFeed> open = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isWatching = new AtomicBoolean();
  private volatile boolean isClosed;

  public Fetcher(Cluster cluster, FetchSettings settings, Reset reset) {
    this.cluster = cluster;
    this.settings = settings;
    this.reset = reset;
    this.ahead = new ReadAhead(settings.bufferBytes(), this::wake);
    this.offsets = new Offsets(cluster, settings.committedOnly());
    cluster.metadata().onChange(onMetadata);
    cluster.supervisor().onFailure(onFailure);
  }

  private void failAll(ClientException reason) {
    open.forEach(feed -> feed.sink().fail(reason));
  }

  /// A replica that falls out of the ISR returns neither records nor an error. Only the metadata
  /// shows it.
  private void watchReplicas() {
    if (!isClosed && !isWatching.getAndSet(true)) {
      cluster.metadata().watch();
    }
  }

  /// Returns the approximate prefetch limit for all partitions together.
  public long bufferBytes() {
    return settings.bufferBytes();
  }

  Cluster cluster() {
    return cluster;
  }

  /// Makes every node fetcher re-evaluate which partitions to fetch.
  private void wake() {
    nodes.values().forEach(NodeFetcher::wake);
  }

  /// Starts fetching partitions at the given offsets.
  ///
  /// @param sinks provides the receiver of each partition's records
  public List<PartitionFeed> start(
      Map<TopicPartition, Long> positions, Function<TopicPartition, Sink> sinks) {
    return start(positions, Map.of(), sinks);
  }

  /// Starts fetching partitions at the given offsets, with truncation detection.
  ///
  /// @param epochs the leader epochs of the records before the positions, where known. They let the
  ///   leader detect that these records were truncated (KIP-320)
  public List<PartitionFeed> start(
      Map<TopicPartition, Long> positions,
      Map<TopicPartition, Integer> epochs,
      Function<TopicPartition, Sink> sinks) {
    ahead.begin(positions.size());
    List<PartitionFeed> feeds = new ArrayList<>();
    positions.forEach(
        (partition, offset) ->
            feeds.add(new PartitionFeed(partition, offset, ahead, sinks.apply(partition))));
    feeds.forEach(feed -> feed.moveTo(feed.position(), epochs.getOrDefault(feed.partition(), -1)));
    open.addAll(feeds);
    routeToNodes(feeds);
    return feeds;
  }

  /// Stops fetching a partition. Chunks already delivered stay valid.
  public void stop(PartitionFeed feed) {
    open.remove(feed);
    feed.close();
  }

  private void routeToNodes(List<PartitionFeed> feeds) {
    Map<Integer, List<PartitionFeed>> byNode = new TreeMap<>();
    for (PartitionFeed feed : feeds) {
      if (endIfUnusable(feed)) {
        continue;
      }
      ClusterView view = cluster.metadata().view();
      feed.follow(view.topicId(feed.partition().topic()));
      Node node = view.nodes().get(feed.preferredNode());
      if (node == null) {
        node = cluster.leader(feed.partition());
      }
      if (node == null) {
        placeLater(List.of(feed));
      } else {
        byNode.computeIfAbsent(node.id(), id -> new ArrayList<>()).add(feed);
      }
    }
    byNode.forEach(
        (id, group) -> {
          Node node = cluster.metadata().view().nodes().get(id);
          if (node == null) {
            placeLater(group);
          } else if (!isClosed && !fetcher(node).add(group)) {
            placeLater(group);
          }
        });
  }

  /// Notifies the sink if the topic was deleted or cannot be used, as after the client was closed
  /// or authentication failed. Returns whether fetching has ended.
  private boolean endIfUnusable(PartitionFeed feed) {
    if (feed.isClosed()) {
      return true;
    }
    ClientException refusal = cluster.metadata().refusal(feed.partition().topic());
    if (refusal instanceof ClientException.Refused refused
        && refused.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      feed.sink().gone(feed);
      return feed.isClosed();
    }
    if (refusal != null) {
      feed.sink().fail(refusal);
    }
    return refusal != null;
  }

  private NodeFetcher fetcher(Node node) {
    return nodes.compute(
        node.id(),
        (id, old) -> {
          if (old != null && old.node().equals(node)) {
            return old;
          }
          if (old != null) {
            old.close();
          }
          return new NodeFetcher(cluster, node, settings, ahead, new Owner());
        });
  }

  private void placeLater(List<PartitionFeed> feeds) {
    List<PartitionFeed> left = feeds.stream().filter(feed -> !feed.isClosed()).toList();
    if (isClosed || left.isEmpty()) {
      return;
    }
    cluster
        .host()
        .tasks()
        .start(
            "fetch again",
            () -> {
              Duration extra =
                  Collections.min(
                      left.stream()
                          .map(feed -> feed.retries(cluster.observation()).extraBackoff())
                          .toList());
              cluster.host().clock().sleep(cluster.pause(1).plus(extra));
              left.forEach(this::reportMissingLeader);
              routeToNodes(left);
            });
  }

  private void reportMissingLeader(PartitionFeed feed) {
    ClusterView view = cluster.metadata().view();
    if (!feed.isClosed() && view.leader(feed.partition()) == null) {
      feed.noteLeaderless(view.topicId(feed.partition().topic()));
      feed.retries(cluster.observation()).retry("it has no leader, or does not exist", null);
    }
  }

  private final class Owner implements NodeFetcher.Owner {
    @Override
    public void refused(PartitionFeed feed, ErrorCode error) {
      if (error == ErrorCode.OFFSET_OUT_OF_RANGE && feed.preferredNode() >= 0) {
        // A follower may lag behind its leader (KIP-392).
        feed.preferLeader();
        placeLater(List.of(feed));
      } else if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
        cluster.host().tasks().start("reset " + feed.partition(), () -> reset(feed));
      } else if (error == ErrorCode.CORRUPT_MESSAGE) {
        damaged(feed, new ValidBatches.Damage("is damaged on the broker", feed.position() + 1));
      } else if (error.isRetriable()
          || error == ErrorCode.FENCED_LEADER_EPOCH
          || error == ErrorCode.UNKNOWN_TOPIC_ID
          || error == ErrorCode.UNKNOWN_SERVER_ERROR) {
        String hint =
            error == ErrorCode.KAFKA_STORAGE_ERROR
                ? " at offset %d. 'millrace cluster status' names damaged disks and lost objects"
                    .formatted(feed.position())
                : "";
        feed.retries(cluster.observation()).retry(error + hint, null);
        feed.preferLeader();
        cluster.metadata().refresh();
        placeLater(List.of(feed));
      } else {
        feed.sink()
            .fail(ClientException.Refused.because("reading " + feed.partition(), error, null));
      }
    }

    @Override
    public void damaged(PartitionFeed feed, ValidBatches.Damage damage) {
      feed.preferLeader();
      if (feed.countDamage() < ATTEMPTS) {
        cluster.metadata().refresh();
        placeLater(List.of(feed));
      } else {
        feed.deliver(Chunk.damaged(feed, feed.position(), damage), -1);
        routeToNodes(List.of(feed));
      }
    }

    @Override
    public void prefer(PartitionFeed feed, int node) {
      feed.prefer(node, cluster.host().clock().deadlineIn(REPLICA_LEASE));
      watchReplicas();
      routeToNodes(List.of(feed));
    }

    @Override
    public void leave(PartitionFeed feed) {
      feed.preferLeader();
      routeToNodes(List.of(feed));
    }

    @Override
    public void unreachable(List<PartitionFeed> feeds, @Nullable IOException cause) {
      if (!isClosed) {
        if (cause != null) {
          feeds.forEach(feed -> feed.retries(cluster.observation()).retry(cause));
        }
        cluster.metadata().refresh();
        feeds.forEach(feed -> feed.preferLeader());
        placeLater(feeds);
      }
    }
  }

  private void reset(PartitionFeed feed) {
    List<TopicPartition> partition = List.of(feed.partition());
    Offsets now = offsets.onceUntil(cluster.requestDeadline());
    try {
      Long offset =
          switch (reset) {
            case START -> now.start(partition).get(feed.partition());
            case END -> now.end(partition).get(feed.partition());
            case FAIL ->
                throw new ClientException.Refused(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "%s no longer has offset %d, and no offset reset policy is set"
                        .formatted(feed.partition(), feed.position()));
          };
      if (offset == null) {
        placeLater(List.of(feed));
        return;
      }
      long from = feed.position();
      feed.moveTo(offset, -1);
      reportReset(feed.partition(), from, offset);
      feed.sink().moved(feed, from, offset);
      routeToNodes(List.of(feed));
    } catch (ClientException e) {
      feed.sink().fail(e);
    }
  }

  private void reportReset(TopicPartition partition, long from, long to) {
    Events events = cluster.observation().events();
    if (to > from) {
      String text = "offsets %d to %d were deleted before they were read".formatted(from, to - 1);
      events.report(ClientEvent.Kind.RECORDS_SKIPPED, partition.toString(), text, null);
    } else if (to < from) {
      String text = "it has no offset %d, so it is read from offset %d".formatted(from, to);
      events.report(ClientEvent.Kind.OFFSET_REWOUND, partition.toString(), text, null);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    cluster.metadata().ignore(onMetadata);
    cluster.supervisor().ignore(onFailure);
    if (isWatching.getAndSet(false)) {
      cluster.metadata().unwatch();
    }
    nodes.values().forEach(NodeFetcher::close);
  }
}
