package io.millrace.client;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.fetch.Fetcher;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.fetch.Reset;
import io.millrace.client.group.FixedPartitions;
import io.millrace.client.group.GroupMember;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.group.GroupSettings;
import io.millrace.client.produce.TransactionalProducer;
import io.millrace.client.record.Header;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Checkpoint;
import io.millrace.client.work.CheckpointHandler;
import io.millrace.client.work.GroupWork;
import io.millrace.client.work.Handler;
import io.millrace.client.work.Order;
import io.millrace.client.work.Retry;
import io.millrace.client.work.TransactionHandler;
import io.millrace.client.work.WorkSettings;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads topics as a member of a group: the programs that name the same group share their
/// partitions.
///
/// Each record goes to a handler, many at a time. There is no loop to be kept running: how long a
/// handler takes concerns only the records that wait for it. Offsets are committed when handlers
/// return, and never beyond a record that is not done.
///
/// ```java
/// try (Subscription billing =
///     orders.consume("billing").concurrency(100).start(record -> charge(record.value()))) {
///   billing.join();
/// }
/// ```
public final class Consumption<K, V> {
  private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);

  /// A program's code for handling a record.
  @FunctionalInterface
  public interface RecordHandler<K, V> {
    /// Any exception means that the record is not done.
    void handle(StoredRecord<K, V> record) throws Exception;
  }

  /// A program's code for handling a record in a transaction.
  @FunctionalInterface
  public interface TransactionalHandler<K, V> {
    /// Any exception aborts the transaction.
    void handle(StoredRecord<K, V> record, Transaction transaction) throws Exception;
  }

  /// Handles a record, and commits it now, later or never.
  @FunctionalInterface
  public interface ManualHandler<K, V> {
    /// Any exception means that the record is tried again.
    void handle(StoredRecord<K, V> record, Checkpoint checkpoint) throws Exception;
  }

  /// Where a new group begins.
  private interface Start {
    Map<TopicPartition, Long> of(Offsets offsets, Collection<TopicPartition> partitions);
  }

  private final Consuming client;
  private final Map<String, Codec<K, V>> codecs = new TreeMap<>();
  private final String groupId;
  private @Nullable String instanceId;
  private Order order = Order.KEY;
  private int concurrency = 1;
  private Retry retry = Retry.FOREVER;
  private @Nullable String deadLetters;
  private boolean leavesOut;
  private List<Integer> partitions = List.of();
  private boolean isAtMostOnce;
  private Duration sessionTimeout = Duration.ofSeconds(45);
  private Duration handOver = Duration.ofMinutes(1);
  private Start start = Offsets::start;

  Consumption(Consuming client, List<Codec<K, V>> topics, String groupId) {
    if (topics.isEmpty()) {
      throw new IllegalArgumentException(
          "group '" + groupId + "' needs at least one topic to read");
    }
    for (Codec<K, V> codec : topics) {
      if (codecs.put(codec.topic(), codec) != null) {
        throw new IllegalArgumentException("topic '" + codec.topic() + "' is named twice");
      }
    }
    this.client = client;
    this.groupId = groupId;
  }

  /// Which records wait for each other; by default those with the same key.
  public Consumption<K, V> order(Order which) {
    order = which;
    return this;
  }

  /// How many handlers may run at a time. They run on virtual threads, so thousands are fine.
  public Consumption<K, V> concurrency(int most) {
    if (most < 1) {
      throw new IllegalArgumentException("concurrency " + most + " is below 1");
    }
    concurrency = most;
    return this;
  }

  /// What happens when a handler fails; by default the record is tried until it succeeds. After the
  /// last attempt a record needs a place to go: [#deadLetters] or [#leaveOut].
  public Consumption<K, V> retry(Retry how) {
    retry = how;
    return this;
  }

  /// Sends records that were tried in vain to another topic, with the reason in their headers.
  public Consumption<K, V> deadLetters(String toTopic) {
    deadLetters = toTopic;
    return this;
  }

  /// Leaves out records that were tried in vain.
  public Consumption<K, V> leaveOut() {
    leavesOut = true;
    return this;
  }

  /// Commits records before they are handled: none is handled twice, and those that are being
  /// handled when the program ends are lost. Otherwise every record is handled at least once.
  public Consumption<K, V> atMostOnce() {
    isAtMostOnce = true;
    return this;
  }

  /// A name for this member that stays the same over restarts. If it is back within the session
  /// timeout it keeps its partitions, and the other members are not disturbed.
  public Consumption<K, V> member(String name) {
    instanceId = name;
    return this;
  }

  /// How long a member may be silent until others get its partitions.
  public Consumption<K, V> sessionTimeout(Duration limit) {
    sessionTimeout = limit;
    return this;
  }

  /// How long records may be worked on whose partition is taken away.
  public Consumption<K, V> handOver(Duration limit) {
    handOver = limit;
    return this;
  }

  /// Where a new group begins: with the first records that are not older than this. By default with
  /// the oldest that are left.
  public Consumption<K, V> from(Instant time) {
    start = (offsets, partitions) -> offsets.since(partitions, time);
    return this;
  }

  /// Has a new group begin with what comes from now on.
  public Consumption<K, V> fromEnd() {
    start = Offsets::end;
    return this;
  }

  /// Reads only these partitions of each topic, and leaves membership alone: the group keeps the
  /// offsets, and this program assigns the partitions itself.
  public Consumption<K, V> partitions(List<Integer> indexes) {
    partitions = List.copyOf(indexes);
    return this;
  }

  /// Joins the group and begins to work.
  public Subscription start(RecordHandler<K, V> handler) {
    WorkSettings settings = settings(order);
    Subscription subscription = new Subscription();
    return begin(subscription, GroupWork.of(parts(subscription), settings, new Bridge(handler)));
  }

  /// Joins the group and handles every record exactly once: what the handler sends in the
  /// transaction counts together with the offset of the record, or neither does. Each partition has
  /// one handler at a time. What a handler does elsewhere may happen again.
  public Subscription startExactlyOnce(TransactionalHandler<K, V> handler) {
    WorkSettings settings = settings(order);
    Subscription subscription = new Subscription();
    return begin(
        subscription,
        GroupWork.inTransactions(
            parts(subscription), settings, client.produce(), new TransactionBridge(handler)));
  }

  /// Joins the group, and commits records only when the program calls [Checkpoint#commit]. A commit
  /// covers all earlier records, so each partition has one handler at a time, whatever the order.
  public Subscription startManual(ManualHandler<K, V> handler) {
    if (isAtMostOnce) {
      throw new IllegalStateException(
          "atMostOnce() commits by itself, and startManual leaves that to the handler: choose one");
    }
    WorkSettings settings = settings(Order.PARTITION);
    Subscription subscription = new Subscription();
    return begin(
        subscription, GroupWork.manual(parts(subscription), settings, new ManualBridge(handler)));
  }

  private WorkSettings settings(Order lanes) {
    if (!retry.equals(retry.times(0)) && deadLetters == null && !leavesOut) {
      throw new IllegalStateException(
          "records are tried "
              + retry.attempts()
              + " times: say what becomes of them then, with deadLetters(TOPIC) or leaveOut()");
    }
    return new WorkSettings(lanes, concurrency, retry, isAtMostOnce, COMMIT_INTERVAL, handOver);
  }

  private GroupWork.Parts parts(Subscription subscription) {
    Cluster cluster = client.cluster();
    Offsets offsets = new Offsets(cluster, client.settings().committedOnly());
    Start from = start;
    return new GroupWork.Parts(
        cluster,
        new Fetcher(cluster, client.settings(), Reset.START),
        new GroupOffsets(cluster, groupId),
        (fresh, deadline) -> from.of(offsets.onceUntil(deadline), fresh),
        subscription::failed,
        instanceId);
  }

  /// Returns when the work has begun. If it cannot, nothing of it is left.
  private Subscription begin(Subscription subscription, GroupWork work) {
    boolean hasBegun = false;
    try {
      join(work);
      subscription.begin(work);
      client.register().accept(subscription);
      hasBegun = true;
      return subscription;
    } finally {
      if (!hasBegun) {
        work.close();
      }
    }
  }

  private void join(GroupWork work) {
    Cluster cluster = client.cluster();
    if (partitions.isEmpty()) {
      GroupSettings group =
          new GroupSettings(
              groupId, List.copyOf(codecs.keySet()), instanceId, sessionTimeout, handOver);
      work.join(owner -> new GroupMember(cluster, group, owner));
    } else {
      Set<TopicPartition> chosen = new TreeSet<>();
      for (String name : codecs.keySet()) {
        TopicView topic = cluster.metadata().await(name, cluster.patience());
        partitions.forEach(index -> chosen.add(topic.named(index)));
      }
      work.join(owner -> new FixedPartitions(chosen, owner));
    }
  }

  private StoredRecord<K, V> decode(StoredRecord<byte[], byte[]> record) {
    return Objects.requireNonNull(codecs.get(record.topic()), record.topic()).decode(record);
  }

  /// Passes records to the program's handler in its formats.
  private final class Bridge implements Handler {
    private final RecordHandler<K, V> handler;

    Bridge(RecordHandler<K, V> handler) {
      this.handler = handler;
    }

    @Override
    public void handle(StoredRecord<byte[], byte[]> record) throws Exception {
      handler.handle(decode(record));
    }

    @Override
    public void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) {
      putAside(record, reason);
    }
  }

  private void putAside(StoredRecord<byte[], byte[]> record, Throwable reason) {
    if (deadLetters != null) {
      client
          .forward()
          .to(
              deadLetters,
              record,
              List.of(
                  Header.of("dead-letter-from", record.place()),
                  Header.of("dead-letter-group", groupId),
                  Header.of("dead-letter-reason", String.valueOf(reason))));
    }
  }

  /// The same in transactions.
  private final class TransactionBridge implements TransactionHandler {
    private final TransactionalHandler<K, V> handler;

    TransactionBridge(TransactionalHandler<K, V> handler) {
      this.handler = handler;
    }

    @Override
    public void handle(StoredRecord<byte[], byte[]> record, TransactionalProducer producer)
        throws Exception {
      Transaction transaction = new Transaction(producer, client.cluster().host().clock());
      try {
        handler.handle(decode(record), transaction);
      } finally {
        transaction.end();
      }
    }

    @Override
    public void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) {
      putAside(record, reason);
    }
  }

  /// The same with manual commits.
  private final class ManualBridge implements CheckpointHandler {
    private final ManualHandler<K, V> handler;

    ManualBridge(ManualHandler<K, V> handler) {
      this.handler = handler;
    }

    @Override
    public void handle(StoredRecord<byte[], byte[]> record, Checkpoint checkpoint)
        throws Exception {
      handler.handle(decode(record), checkpoint);
    }

    @Override
    public void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) {
      putAside(record, reason);
    }
  }
}
