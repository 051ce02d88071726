package io.millrace.client.fetch;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.observe.Metric;
import io.millrace.connection.ApiConnection;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.FetchResponse.PartitionData;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Fetches all partitions served by one broker, one request at a time. The broker holds a request
/// until records are available.
final class NodeFetcher implements Closeable {
  private static final int NEWEST = 17;
  private static final Duration LONG_WAIT = Duration.ofMillis(500);

  /// Used while partitions with a full buffer are omitted, so that they can rejoin soon.
  private static final Duration SHORT_WAIT = Duration.ofMillis(20);

  /// Takes over the partitions that this broker cannot serve.
  interface Owner {
    /// The broker returned an error for the partition.
    void refused(PartitionFeed feed, ErrorCode error);

    /// The fetched data starts with a corrupt batch.
    void damaged(PartitionFeed feed, ValidBatches.Damage damage);

    /// The broker chose a preferred read replica.
    void prefer(PartitionFeed feed, int node);

    /// The partition should be fetched from its leader again.
    void leave(PartitionFeed feed);

    /// The broker is unreachable.
    ///
    /// @param cause null if this fetcher was closed
    void unreachable(List<PartitionFeed> feeds, @Nullable IOException cause);
  }

  private final Cluster cluster;
  private final Node node;
  private final FetchSettings settings;
  private final ReadAhead ahead;
  private final Owner owner;
  private final FetchSession session = new FetchSession();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private final Map<TopicPartition, PartitionFeed> feeds = new LinkedHashMap<>();

  @GuardedBy("lock")
  private boolean isClosed;

  /// Used by the fetch task; any thread may close it.
  private volatile @Nullable ApiConnection connection;

  NodeFetcher(Cluster cluster, Node node, FetchSettings settings, ReadAhead ahead, Owner owner) {
    this.cluster = cluster;
    this.node = node;
    this.settings = settings;
    this.ahead = ahead;
    this.owner = owner;
    cluster.host().tasks().start("fetch from " + node.id(), this::run);
  }

  Node node() {
    return node;
  }

  /// Returns false if this fetcher is closed. Skips feeds that were closed while waiting for a
  /// leader, because a new feed may have taken over the partition.
  boolean add(List<PartitionFeed> more) {
    lock.lock();
    try {
      if (isClosed) {
        return false;
      }
      for (PartitionFeed feed : more) {
        if (!feed.isClosed()) {
          feeds.put(feed.partition(), feed);
        }
      }
      changed.signal();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Re-evaluates which partitions have buffer space.
  void wake() {
    lock.lock();
    try {
      changed.signal();
    } finally {
      lock.unlock();
    }
  }

  private void run() throws InterruptedException {
    int refusals = 0;
    for (List<PartitionFeed> wanted = await(); !wanted.isEmpty(); wanted = await()) {
      try {
        FetchResponse response = fetch(wanted);
        if (session.accept(response)) {
          refusals = 0;
          take(response);
          leaveStaleReplica(wanted);
        } else if (refusals++ > 0) {
          String reason = ErrorCode.forCode(response.errorCode()).toString();
          wanted.forEach(feed -> feed.retries(cluster.observation()).retry(reason, null));
          // Back off: if only the session had been lost, the second request would have succeeded.
          cluster.host().clock().sleep(cluster.pause(refusals));
        }
        if (response.throttleTimeMs() > 0) {
          cluster.observation().metrics().add(Metric.THROTTLE_MILLIS, response.throttleTimeMs());
          cluster.host().clock().sleep(Duration.ofMillis(response.throttleTimeMs()));
        }
      } catch (IOException e) {
        session.reset();
        owner.unreachable(takeAll(), e);
      }
    }
    ApiConnection last = connection;
    if (last != null) {
      last.close();
    }
    owner.unreachable(takeAll(), null);
  }

  /// Returns follower-fetched partitions to their leaders if this broker has left the ISR or its
  /// lease has expired.
  private void leaveStaleReplica(List<PartitionFeed> wanted) {
    for (PartitionFeed feed : wanted) {
      if (feed.preferredNode() == node.id()
          && (cluster.host().clock().isPast(feed.preferredUntil()) || !isInSync(feed.partition()))
          && remove(feed)) {
        owner.leave(feed);
      }
    }
  }

  private boolean isInSync(TopicPartition partition) {
    TopicView topic = cluster.metadata().view().topic(partition.topic());
    return topic == null || topic.partition(partition.partition()).inSync().contains(node.id());
  }

  /// Waits until there are partitions to fetch. Returns an empty list once closed.
  private List<PartitionFeed> await() throws InterruptedException {
    lock.lock();
    try {
      while (!isClosed) {
        feeds.values().removeIf(PartitionFeed::isClosed);
        List<PartitionFeed> wanted = new ArrayList<>();
        for (PartitionFeed feed : feeds.values()) {
          if (prepareFetch(feed)) {
            wanted.add(feed);
          }
        }
        if (!wanted.isEmpty()) {
          return wanted;
        }
        changed.await();
      }
      return List.of();
    } finally {
      lock.unlock();
    }
  }

  private boolean prepareFetch(PartitionFeed feed) {
    if (feed.checkSpace(this::wake)) {
      return true;
    }
    feed.follow(cluster.metadata().view().topicId(feed.partition().topic()));
    return feed.checkSpace(this::wake);
  }

  private FetchResponse fetch(List<PartitionFeed> wanted) throws IOException {
    ApiConnection open = connection;
    if (open == null || open.hasEnded()) {
      open = cluster.pool().connect(node.endpoint(), cluster.requestDeadline());
      connection = open;
      session.reset();
    }
    Duration wait = wanted.size() == count() ? LONG_WAIT : SHORT_WAIT;
    FetchRequest request =
        session
            .add(FetchRequest.builder(), wanted, cluster.metadata().view())
            .maxWaitMs((int) wait.toMillis())
            .minBytes(1)
            .maxBytes(ahead.maxResponseBytes())
            .isolationLevel((byte) (settings.committedOnly() ? 1 : 0))
            .rackId(settings.rack())
            .build();
    return (FetchResponse)
        open.call(VersionedRequest.of(ApiKey.FETCH, NEWEST, request), cluster.requestDeadline());
  }

  private int count() {
    lock.lock();
    try {
      return feeds.size();
    } finally {
      lock.unlock();
    }
  }

  private void take(FetchResponse response) {
    Map<PartitionFeed, PartitionData> answers = new LinkedHashMap<>();
    Set<PartitionFeed> named = new LinkedHashSet<>(session.named());
    for (FetchResponse.FetchableTopicResponse topic : response.responses()) {
      String name = session.name(topic);
      for (PartitionData data : topic.partitions()) {
        PartitionFeed feed = session.feed(new TopicPartition(name, data.partitionIndex()));
        if (feed != null && data.errorCode() == ErrorCode.NONE.code()) {
          answers.put(feed, data);
          // The retry after an error is not listed again, because the session still has it.
          named.add(feed);
        } else if (feed != null) {
          named.remove(feed);
          refuse(feed, data);
        }
      }
    }
    // The response omits unchanged partitions, which still confirms that they exist.
    for (PartitionFeed feed : named) {
      feed.endTrouble();
      if (feed.confirm()) {
        reportRewind(feed, "its topic was recreated, and is read from the beginning");
        feed.sink().renewed(feed);
      }
    }
    answers.forEach(this::take);
  }

  private void refuse(PartitionFeed feed, PartitionData data) {
    remove(feed);
    if (data.currentLeader().leaderId() >= 0) {
      cluster
          .metadata()
          .note(
              feed.partition(),
              feed.fetchPosition().topic(),
              data.currentLeader().leaderId(),
              data.currentLeader().leaderEpoch());
    }
    owner.refused(feed, ErrorCode.forCode(data.errorCode()));
  }

  private void take(PartitionFeed feed, PartitionData data) {
    if (data.preferredReadReplica() >= 0) {
      remove(feed);
      owner.prefer(feed, data.preferredReadReplica());
      return;
    }
    if (data.divergingEpoch().endOffset() >= 0) {
      // The log was truncated: the new leader has different records at the offsets read last.
      long from = feed.position();
      long to = Math.min(from, data.divergingEpoch().endOffset());
      feed.moveTo(to, data.divergingEpoch().epoch());
      if (to < from) {
        reportRewind(
            feed,
            "its log has lost offsets %d to %d, which were already read. Reading resumes at offset %d"
                .formatted(to, from - 1, to));
        feed.sink().moved(feed, from, to);
      }
      return;
    }
    feed.noteEnd(settings.committedOnly() ? data.lastStableOffset() : data.highWatermark());
    if (data.records() instanceof RecordData.Buffer(ByteBuffer bytes) && bytes.hasRemaining()) {
      deliver(feed, data, bytes);
    }
  }

  private void reportRewind(PartitionFeed feed, String text) {
    cluster
        .observation()
        .events()
        .report(ClientEvent.Kind.OFFSET_REWOUND, feed.partition().toString(), text, null);
  }

  private void deliver(PartitionFeed feed, PartitionData data, ByteBuffer bytes) {
    PartitionFeed.FetchPosition from = feed.fetchPosition();
    ValidBatches intact =
        ValidBatches.of(
            bytes,
            new ValidBatches.Position(
                from.position(), feed.isBetweenBatches(), data.highWatermark()));
    if (intact.damage() != null) {
      remove(feed);
      owner.damaged(feed, intact.damage());
      return;
    }
    cluster.observation().metrics().add(Metric.BYTES_FETCHED, intact.bytes().remaining());
    var aborted = data.abortedTransactions();
    feed.deliver(
        new Chunk(
            feed,
            intact.bytes(),
            new FetchedAborts(
                aborted == null ? List.of() : aborted,
                cluster.metadata().view().clusterId(),
                from.topic()),
            from.position(),
            intact.next(),
            null),
        epoch(feed, intact.epoch()));
  }

  /// Returns the batch's leader epoch for the next request, or -1 if it exceeds the current epoch.
  /// Such an epoch may be corrupt, and would make the broker report a diverged log.
  private int epoch(PartitionFeed feed, int named) {
    TopicPartition partition = feed.partition();
    TopicView topic = cluster.metadata().view().topic(partition.topic());
    if (topic == null || !topic.id().equals(feed.topic()) || feed.preferredNode() >= 0) {
      return named;
    }
    return named > topic.partition(partition.partition()).leaderEpoch() ? -1 : named;
  }

  @CanIgnoreReturnValue
  private boolean remove(PartitionFeed feed) {
    lock.lock();
    try {
      return feeds.remove(feed.partition(), feed);
    } finally {
      lock.unlock();
    }
  }

  private List<PartitionFeed> takeAll() {
    lock.lock();
    try {
      List<PartitionFeed> all = List.copyOf(feeds.values());
      feeds.clear();
      return all;
    } finally {
      lock.unlock();
    }
  }

  /// Stops fetching immediately.
  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    ApiConnection open = connection;
    if (open != null) {
      open.close();
    }
  }
}
