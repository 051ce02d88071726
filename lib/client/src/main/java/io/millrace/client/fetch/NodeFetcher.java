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
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Reads all partitions that one node is asked for, with one request after the other. A request
/// waits at the node until there is something to read.
final class NodeFetcher implements Closeable {
  private static final int NEWEST = 17;
  private static final Duration LONG_WAIT = Duration.ofMillis(500);

  /// Partitions without room are not in a request. They should not have to wait for it for long.
  private static final Duration SHORT_WAIT = Duration.ofMillis(20);

  /// Is told what a node does not answer.
  interface Owner {
    /// The node refused to read on.
    void refused(PartitionFeed feed, ErrorCode error);

    /// What the node has sent begins with something that cannot be read.
    void damaged(PartitionFeed feed, Intact.Damage damage);

    /// Another replica should be asked.
    void prefer(PartitionFeed feed, int node);

    /// The leader should be asked again.
    void leave(PartitionFeed feed);

    /// The node cannot be reached.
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

  /// Used by the reading task, closed by anybody.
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

  /// Returns false if this is closed. A feed that was closed while it waited for a leader is left
  /// out, for another one may read its partition by now.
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

  /// Looks again which partitions have room.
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
          wanted.forEach(feed -> feed.trouble(cluster.observation()).retry(reason, null));
          // More than a lost session, which the next request would have mended.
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

  /// Gives back the partitions that are read here in place of their leaders, if this node is out of
  /// sync or its time is over.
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

  /// Waits until a partition can be read. Returns none once this is closed.
  private List<PartitionFeed> await() throws InterruptedException {
    lock.lock();
    try {
      while (!isClosed) {
        feeds.values().removeIf(PartitionFeed::isClosed);
        List<PartitionFeed> wanted = new ArrayList<>();
        for (PartitionFeed feed : feeds.values()) {
          if (isWanted(feed)) {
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

  private boolean isWanted(PartitionFeed feed) {
    if (feed.hasRoom(this::wake)) {
      return true;
    }
    feed.follow(cluster.metadata().view().topicId(feed.partition().topic()));
    return feed.hasRoom(this::wake);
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
            .maxBytes(ahead.atOnce())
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
    List<PartitionFeed> named = session.named();
    for (FetchResponse.FetchableTopicResponse topic : response.responses()) {
      String name = session.name(topic);
      for (PartitionData data : topic.partitions()) {
        PartitionFeed feed = session.feed(new TopicPartition(name, data.partitionIndex()));
        if (feed != null && data.errorCode() == ErrorCode.NONE.code()) {
          answers.put(feed, data);
        } else if (feed != null) {
          named.remove(feed);
          refuse(feed, data);
        }
      }
    }
    // Partitions without news are not in the answer, but the node has found them.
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
              feed.place().topic(),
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
      // What was read last is not in the log any more: another leader has other records there.
      long from = feed.position();
      long to = Math.min(from, data.divergingEpoch().endOffset());
      feed.moveTo(to, data.divergingEpoch().epoch());
      if (to < from) {
        reportRewind(
            feed,
            "its log has lost offsets %d to %d, which were read already. Reading goes on at %d"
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
    PartitionFeed.Place place = feed.place();
    Intact intact =
        Intact.of(
            bytes,
            new Intact.Place(place.position(), feed.isBetweenBatches(), data.highWatermark()));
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
            aborted == null ? List.of() : aborted,
            place.position(),
            intact.next(),
            null),
        epoch(feed, intact.epoch()));
  }

  /// The epoch that a batch names, for the next request. If its header is damaged there, no leader
  /// has had it yet, and the node would take the reader for one of another log.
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

  /// Ends the reading at once.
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
