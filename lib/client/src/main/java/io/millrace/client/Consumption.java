package io.millrace.client;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.fetch.Fetcher;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.fetch.Reset;
import io.millrace.client.internal.Durations;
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

/// Configures and starts a member of a consumer group. Members with the same group id share the
/// partitions of their topics.
///
/// The client passes each record to a handler, and can run many handlers concurrently. There is no
/// poll loop: a slow handler delays only the records ordered after its own. Offsets are committed
/// after handlers return, and never past an unfinished record.
///
/// ```java
/// try (Subscription billing =
///     orders.consume("billing").concurrency(100).start(record -> charge(record.value()))) {
///   billing.join();
/// }
/// ```
public final class Consumption<K, V> {
  private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);

  /// Handles one record.
  @FunctionalInterface
  public interface RecordHandler<K, V> {
    /// Handles a record. Any exception counts as a failed attempt.
    void handle(StoredRecord<K, V> record) throws Exception;
  }

  /// Handles one record inside a transaction.
  @FunctionalInterface
  public interface TransactionalHandler<K, V> {
    /// Handles a record. Any exception aborts the transaction.
    void handle(StoredRecord<K, V> record, Transaction transaction) throws Exception;
  }

  /// Handles one record, and decides if and when to commit its offset.
  @FunctionalInterface
  public interface ManualHandler<K, V> {
    /// Handles a record. Any exception causes the record to be retried.
    void handle(StoredRecord<K, V> record, Checkpoint checkpoint) throws Exception;
  }

  /// Handles a batch of records from one partition, in offset order.
  @FunctionalInterface
  public interface BatchHandler<K, V> {
    /// Handles a batch. Any exception counts as a failed attempt for all its records.
    void handle(List<StoredRecord<K, V>> records) throws Exception;
  }

  private final SubscriptionContext client;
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

  /// The start time for a new group, unless it starts at the end; null for the earliest offset.
  private @Nullable Instant since;

  private boolean isFromEnd;
  private @Nullable Predicate<Throwable> isFinal;
  private PartitionsHandler onAssigned = PartitionsHandler.NONE;
  private PartitionsHandler onRevoked = PartitionsHandler.NONE;
  private @Nullable PartitionsHandler onLost;

  Consumption(SubscriptionContext client, Sources<K, V> sources, String groupId) {
    this.sources = sources;
    this.client = client;
    this.groupId = groupId;
  }

  /// Sets which records are handled in order. By default, records with the same key are.
  public Consumption<K, V> order(Order which) {
    order = which;
    return this;
  }

  /// Sets the maximum number of concurrent handler calls; the default is one. Handlers run on
  /// virtual threads, so thousands are fine.
  public Consumption<K, V> concurrency(int most) {
    if (most < 1) {
      throw new IllegalArgumentException("concurrency " + most + " is below 1");
    }
    concurrency = most;
    return this;
  }

  /// Sets the retry policy for failed handler calls. By default a record is retried until it
  /// succeeds. A limited number of attempts requires [#deadLetters] or [#leaveOut].
  public Consumption<K, V> retry(Retry how) {
    retry = how;
    return this;
  }

  /// Marks failures as not retriable, for example `e -> e instanceof ValidationException`. Their
  /// records go straight to [#deadLetters] or [#leaveOut]. If called several times, a failure has
  /// to match only one predicate.
  public Consumption<K, V> noRetryIf(Predicate<Throwable> failure) {
    isFinal = isFinal == null ? failure : isFinal.or(failure);
    return this;
  }

  /// Sets the callback for partitions assigned to this member. It runs before any of their records
  /// is handled.
  public Consumption<K, V> onAssigned(PartitionsHandler handler) {
    onAssigned = handler;
    return this;
  }

  /// Sets the callback for partitions revoked from this member, including on close. It runs after
  /// their handlers have returned and before the last commit, which is skipped if it throws. Most
  /// of their records are already covered by the periodic commits.
  public Consumption<K, V> onRevoked(PartitionsHandler handler) {
    onRevoked = handler;
    return this;
  }

  /// Sets the callback for partitions that may already belong to other members, because this
  /// member's session timed out or the member failed. Their offsets can no longer be committed.
  /// Defaults to the [#onRevoked] callback.
  public Consumption<K, V> onLost(PartitionsHandler handler) {
    onLost = handler;
    return this;
  }

  /// Sends records whose last attempt has failed to a dead-letter topic, timestamped with the time
  /// of the failure. Headers carry the record's origin, its original timestamp and the reason.
  ///
  /// @throws IllegalArgumentException if the subscription reads that topic by name
  public Consumption<K, V> deadLetters(String toTopic) {
    if (sources.names().stream().anyMatch(name -> name.equals(toTopic))) {
      throw new IllegalArgumentException(
          "group '%s' reads topic '%s', so its dead letters would loop forever: choose another dead-letter topic"
              .formatted(groupId, toTopic));
    }
    deadLetters = toTopic;
    return this;
  }

  /// Skips records whose last attempt has failed.
  public Consumption<K, V> leaveOut() {
    leavesOut = true;
    return this;
  }

  /// Commits offsets before their records are handled. No record is handled twice, but records in
  /// progress when the process dies are lost. The default is at-least-once.
  public Consumption<K, V> atMostOnce() {
    isAtMostOnce = true;
    return this;
  }

  /// Enables static membership (Kafka's `group.instance.id`) under a name that stays the same
  /// across restarts. A member that returns within the session timeout keeps its partitions,
  /// without a rebalance.
  public Consumption<K, V> member(String name) {
    instanceId = name;
    return this;
  }

  /// Sets how long the group waits for a heartbeat before it reassigns this member's partitions.
  /// Applies only to clusters without the consumer protocol (KIP-848). Otherwise the cluster sets
  /// the timeout, and the client logs a warning.
  public Consumption<K, V> sessionTimeout(Duration limit) {
    sessionTimeout = Durations.forProtocol(limit);
    return this;
  }

  /// Sets how long running handlers get to finish when their partition is revoked. A rebalance
  /// callback gets the same time again, and at least a second.
  public Consumption<K, V> handOver(Duration limit) {
    handOver = Durations.bounded(limit);
    return this;
  }

  /// Starts a group without committed offsets at the first records whose timestamp is at or after
  /// `time`. By default it starts at the earliest offset.
  public Consumption<K, V> from(Instant time) {
    since = time;
    isFromEnd = false;
    return this;
  }

  /// Starts a group without committed offsets at the latest offset. Partitions and topics added
  /// while the subscription runs are read from the beginning, as are new partitions of a topic for
  /// which the group has offsets. If a group with offsets skips records of another topic, the
  /// client logs a warning.
  public Consumption<K, V> fromEnd() {
    isFromEnd = true;
    return this;
  }

  /// Assigns these partitions of each topic manually. The client does not join the group, but still
  /// commits its offsets there.
  public Consumption<K, V> partitions(List<Integer> indexes) {
    if (sources.pattern() != null) {
      throw new IllegalStateException("partitions(...) needs named topics, not a pattern");
    }
    partitions = List.copyOf(indexes);
    return this;
  }

  /// Joins the group and starts passing records to `handler`.
  public Subscription start(RecordHandler<K, V> handler) {
    WorkSettings settings = settings(order == null ? Order.KEY : order);
    return begin(parts -> GroupWork.of(parts, settings, bridges().single(handler)));
  }

  /// Joins the group and passes each partition's records to `handler` in batches, one batch at a
  /// time. When a batch runs out of attempts, its records are retried individually, so that only
  /// the failing ones are dead-lettered or skipped.
  ///
  /// @param maxWait how long a batch with fewer than `maxRecords` waits for more. It is handed out
  ///   earlier if the records would exceed `bufferBytes`
  public Subscription startBatches(int maxRecords, Duration maxWait, BatchHandler<K, V> handler) {
    if (isAtMostOnce) {
      throw new IllegalStateException("batches are handled at least once: remove atMostOnce()");
    }
    Batching batching = new Batching(maxRecords, maxWait, bridges().batches(handler));
    WorkSettings settings = settings(inOrder("startBatches"));
    return begin(parts -> GroupWork.inBatches(parts, settings, batching));
  }

  /// Joins the group and handles every record exactly once: the records that the handler sends in
  /// the transaction are committed atomically with the input record's offset. Each partition runs
  /// one handler at a time. Side effects outside the transaction may be repeated.
  public Subscription startExactlyOnce(TransactionalHandler<K, V> handler) {
    reportIf(
        concurrency != null, "concurrency", "startExactlyOnce runs one handler for each partition");
    reportIf(isAtMostOnce, "atMostOnce", "startExactlyOnce commits with the transaction");
    WorkSettings settings = settings(inOrder("startExactlyOnce"));
    Predicate<String> topics = topicFilter();
    Set<Integer> chosen = Set.copyOf(partitions);
    Predicate<TopicPartition> isRead =
        each ->
            topics.test(each.topic()) && (chosen.isEmpty() || chosen.contains(each.partition()));
    return begin(
        parts ->
            GroupWork.inTransactions(
                parts, settings, client.produce(), bridges().transactional(handler, isRead)));
  }

  /// Joins the group and commits offsets only when the application calls [Checkpoint#commit]. A
  /// commit covers all earlier records, so each partition runs one handler at a time, regardless of
  /// the configured order.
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

  private HandlerAdapters<K, V> bridges() {
    return new HandlerAdapters<>(client, sources, groupId, deadLetters);
  }

  private WorkSettings settings(Order lanes) {
    boolean canGiveUp = deadLetters != null || leavesOut;
    if (!canGiveUp && (retry.attempts() > 0 || isFinal != null)) {
      throw new IllegalStateException(
          (isFinal == null
                  ? "records are tried " + retry.attempts() + " times"
                  : "some failures are not retried")
              + ": choose what happens to failed records, with deadLetters(TOPIC) or leaveOut()");
    }
    reportIf(deadLetters != null && leavesOut, "leaveOut", "records go to the dead-letter topic");
    reportIf(
        canGiveUp && retry.attempts() <= 0 && isFinal == null,
        deadLetters != null ? "deadLetters" : "leaveOut",
        "a failing handler is retried forever, so it applies only to unreadable records. Add retry(Retry.FOREVER.times(N)) or noRetryIf");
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
    GroupOffsets group = new GroupOffsets(cluster, groupId);
    Start start =
        isFromEnd
            ? StartPositions.end(
                offsets,
                cluster.currentTopics(sources.pattern() == null ? sources.names() : null),
                group,
                !partitions.isEmpty(),
                cluster)
            : since == null
                ? StartPositions.beginning(offsets)
                : StartPositions.since(offsets, since);
    return new GroupWork.Parts(
        cluster,
        new Fetcher(cluster, client.settings(), Reset.START),
        group,
        start,
        subscription::failed,
        partitions.isEmpty() ? instanceId : null,
        new RebalanceHandlers(onAssigned, onRevoked, onLost == null ? onRevoked : onLost));
  }

  /// Starts the subscription, and releases its resources if that fails.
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

  /// Returns whether the subscription reads a topic.
  private Predicate<String> topicFilter() {
    Pattern pattern = sources.pattern();
    // A group that consumed its own dead letters would loop forever.
    String excluded = deadLetters;
    return pattern == null
        ? Set.copyOf(sources.names())::contains
        : name -> pattern.matcher(name).matches() && !name.equals(excluded);
  }

  private void join(GroupWork work) {
    Cluster cluster = client.cluster();
    if (partitions.isEmpty()) {
      GroupSettings group =
          new GroupSettings(groupId, sources.names(), instanceId, sessionTimeout, handOver);
      Pattern pattern = sources.pattern();
      Predicate<String> topics = topicFilter();
      work.join(
          owner ->
              pattern == null
                  ? Subscriber.named(cluster, group, owner)
                  : Subscriber.matching(cluster, group, owner, pattern.pattern(), topics));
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
