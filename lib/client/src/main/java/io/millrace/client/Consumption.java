package io.millrace.client;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.fetch.Fetcher;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.fetch.Reset;
import io.millrace.client.internal.group.FixedPartitions;
import io.millrace.client.internal.group.GroupOffsets;
import io.millrace.client.internal.group.GroupSettings;
import io.millrace.client.internal.group.Subscriber;
import io.millrace.client.internal.work.Batching;
import io.millrace.client.internal.work.GroupWork;
import io.millrace.client.internal.work.RebalanceHandlers;
import io.millrace.client.internal.work.Start;
import io.millrace.client.internal.work.WorkSettings;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Checkpoint;
import io.millrace.client.work.Order;
import io.millrace.client.work.PartitionsHandler;
import io.millrace.client.work.Retry;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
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

  /// A program's code for handling several records of one partition, in their order.
  @FunctionalInterface
  public interface BatchHandler<K, V> {
    /// Any exception means that none of the records is done.
    void handle(List<StoredRecord<K, V>> records) throws Exception;
  }

  private final Consuming client;
  private final Sources<K, V> sources;
  private final String groupId;
  private @Nullable String instanceId;
  private @Nullable Order order;
  private @Nullable Integer concurrency;
  private Retry retry = Retry.FOREVER;
  private @Nullable String deadLetters;
  private boolean leavesOut;
  private List<Integer> partitions = List.of();
  private boolean isAtMostOnce;
  private Duration sessionTimeout = GroupSettings.SESSION_TIMEOUT;
  private Duration handOver = Duration.ofMinutes(1);

  /// Where a new group begins, unless it is at the end; null for the start of the logs.
  private @Nullable Instant since;

  private boolean isFromEnd;
  private @Nullable Predicate<Throwable> isFinal;
  private PartitionsHandler onAssigned = PartitionsHandler.NONE;
  private PartitionsHandler onRevoked = PartitionsHandler.NONE;
  private @Nullable PartitionsHandler onLost;

  Consumption(Consuming client, Sources<K, V> sources, String groupId) {
    this.sources = sources;
    this.client = client;
    this.groupId = groupId;
  }

  /// Which records wait for each other; by default those with the same key.
  public Consumption<K, V> order(Order which) {
    order = which;
    return this;
  }

  /// How many handlers may run at a time; by default one. They run on virtual threads, so thousands
  /// are fine.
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

  /// Names the failures that another attempt would not help, such as `e -> e instanceof
  /// ValidationException`. Their records go at once to [#deadLetters] or [#leaveOut]. Several calls
  /// add up.
  public Consumption<K, V> noRetryIf(Predicate<Throwable> failure) {
    isFinal = isFinal == null ? failure : isFinal.or(failure);
    return this;
  }

  /// Is told of partitions that this member gets, before any of their records is handled.
  public Consumption<K, V> onAssigned(PartitionsHandler handler) {
    onAssigned = handler;
    return this;
  }

  /// Is told of partitions that this member gives up, also when it is closed: after their handlers
  /// have returned, and before their offsets are committed. If it throws, they are not.
  public Consumption<K, V> onRevoked(PartitionsHandler handler) {
    onRevoked = handler;
    return this;
  }

  /// Is told of partitions that others may have already, because this member was silent for too
  /// long or has failed. Nothing of them can be committed. By default [#onRevoked] is told.
  public Consumption<K, V> onLost(PartitionsHandler handler) {
    onLost = handler;
    return this;
  }

  /// Sends records that were tried in vain to another topic, with the time of their failure. Their
  /// headers say where they come from, their old time, and the reason.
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

  /// How long a member may be silent until others get its partitions. It counts only on clusters
  /// without the consumer protocol (KIP-848); on others the cluster decides, and a warning says so.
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
    since = time;
    isFromEnd = false;
    return this;
  }

  /// Has a new group begin with what comes from now on. Partitions and topics that are added while
  /// the subscription runs are read from their beginning.
  public Consumption<K, V> fromEnd() {
    isFromEnd = true;
    return this;
  }

  /// Reads only these partitions of each topic, and leaves membership alone: the group keeps the
  /// offsets, and this program assigns the partitions itself.
  public Consumption<K, V> partitions(List<Integer> indexes) {
    if (sources.pattern() != null) {
      throw new IllegalStateException("partitions(...) needs named topics, not a pattern");
    }
    partitions = List.copyOf(indexes);
    return this;
  }

  /// Joins the group and begins to work.
  public Subscription start(RecordHandler<K, V> handler) {
    WorkSettings settings = settings(order == null ? Order.KEY : order);
    return begin(parts -> GroupWork.of(parts, settings, bridges().single(handler)));
  }

  /// Joins the group and hands out the records of each partition in batches, one at a time. If a
  /// batch has had its attempts, its records are handed out one by one, so that only those at fault
  /// are given up.
  ///
  /// @param maxWait how long a batch with fewer than `maxRecords` waits for more
  public Subscription startBatches(int maxRecords, Duration maxWait, BatchHandler<K, V> handler) {
    if (isAtMostOnce) {
      throw new IllegalStateException("batches are handled at least once: leave out atMostOnce()");
    }
    Batching batching = new Batching(maxRecords, maxWait, bridges().batches(handler));
    WorkSettings settings = settings(inOrder("startBatches"));
    return begin(parts -> GroupWork.inBatches(parts, settings, batching));
  }

  /// Joins the group and handles every record exactly once: what the handler sends in the
  /// transaction counts together with the offset of the record, or neither does. Each partition has
  /// one handler at a time. What a handler does elsewhere may happen again.
  public Subscription startExactlyOnce(TransactionalHandler<K, V> handler) {
    reportIf(
        concurrency != null, "concurrency", "startExactlyOnce runs one handler for each partition");
    reportIf(isAtMostOnce, "atMostOnce", "startExactlyOnce commits with the transaction");
    WorkSettings settings = settings(inOrder("startExactlyOnce"));
    return begin(
        parts ->
            GroupWork.inTransactions(
                parts, settings, client.produce(), bridges().transactional(handler)));
  }

  /// Joins the group, and commits records only when the program calls [Checkpoint#commit]. A commit
  /// covers all earlier records, so each partition has one handler at a time, whatever the order.
  public Subscription startManual(ManualHandler<K, V> handler) {
    if (isAtMostOnce) {
      throw new IllegalStateException(
          "atMostOnce() commits by itself, and startManual leaves that to the handler: choose one");
    }
    WorkSettings settings = settings(inOrder("startManual"));
    return begin(parts -> GroupWork.manual(parts, settings, bridges().manual(handler)));
  }

  private Order inOrder(String method) {
    reportIf(
        order != null && order != Order.PARTITION,
        "order",
        method + " keeps the order of each partition");
    return Order.PARTITION;
  }

  private void reportIf(boolean isIgnored, String setting, String reason) {
    if (isIgnored) {
      client
          .cluster()
          .observation()
          .events()
          .report(
              ClientEvent.Kind.SETTING_IGNORED,
              "group '" + groupId + "', " + setting,
              "it has no effect: " + reason,
              null);
    }
  }

  private Bridges<K, V> bridges() {
    return new Bridges<>(client, sources, groupId, deadLetters);
  }

  private WorkSettings settings(Order lanes) {
    boolean canGiveUp = deadLetters != null || leavesOut;
    if (!canGiveUp && (retry.attempts() != 0 || isFinal != null)) {
      throw new IllegalStateException(
          (isFinal == null
                  ? "records are tried " + retry.attempts() + " times"
                  : "some failures are not retried")
              + ": say what becomes of them then, with deadLetters(TOPIC) or leaveOut()");
    }
    reportIf(deadLetters != null && leavesOut, "leaveOut", "records go to the dead-letter topic");
    reportIf(
        canGiveUp && retry.attempts() == 0 && isFinal == null,
        deadLetters != null ? "deadLetters" : "leaveOut",
        "a handler that fails is retried for ever, so only unreadable records get there. Add retry(Retry.FOREVER.times(N)) or noRetryIf");
    boolean isMember = partitions.isEmpty();
    reportIf(
        !isMember && !sessionTimeout.equals(GroupSettings.SESSION_TIMEOUT),
        "sessionTimeout",
        "partitions(...) joins no group");
    reportIf(!isMember && instanceId != null, "member", "partitions(...) joins no group");
    return new WorkSettings(
        lanes,
        concurrency == null ? 1 : concurrency,
        retry,
        isAtMostOnce,
        COMMIT_INTERVAL,
        handOver,
        isFinal == null ? failure -> false : isFinal,
        canGiveUp);
  }

  private GroupWork.Parts parts(Subscription subscription) {
    Cluster cluster = client.cluster();
    Offsets offsets = new Offsets(cluster, client.settings().committedOnly());
    Start start =
        isFromEnd
            ? Starts.end(
                offsets,
                cluster.partitionCounts(sources.pattern() == null ? sources.names() : null))
            : since == null ? Starts.beginning(offsets) : Starts.since(offsets, since);
    return new GroupWork.Parts(
        cluster,
        new Fetcher(cluster, client.settings(), Reset.START),
        new GroupOffsets(cluster, groupId),
        start,
        subscription::failed,
        partitions.isEmpty() ? instanceId : null,
        new RebalanceHandlers(onAssigned, onRevoked, onLost == null ? onRevoked : onLost));
  }

  /// Returns when the work has begun. If it cannot, nothing of it is left.
  private Subscription begin(Function<GroupWork.Parts, GroupWork> how) {
    Subscription subscription = new Subscription(client.cluster(), groupId);
    GroupWork work = how.apply(parts(subscription));
    subscription.begin(work);
    boolean hasBegun = false;
    try {
      join(work);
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
          new GroupSettings(groupId, sources.names(), instanceId, sessionTimeout, handOver);
      Pattern pattern = sources.pattern();
      // A group that read its own dead letters would never come to an end.
      String excluded = deadLetters;
      work.join(
          owner ->
              pattern == null
                  ? Subscriber.named(cluster, group, owner)
                  : Subscriber.matching(
                      cluster,
                      group,
                      owner,
                      pattern.pattern(),
                      name -> pattern.matcher(name).matches() && !name.equals(excluded)));
    } else {
      Set<TopicPartition> chosen = new TreeSet<>();
      for (String name : sources.names()) {
        TopicView topic = cluster.metadata().await(name, cluster.patience());
        partitions.forEach(index -> chosen.add(topic.named(index)));
      }
      work.join(owner -> new FixedPartitions(chosen, owner));
    }
  }
}
