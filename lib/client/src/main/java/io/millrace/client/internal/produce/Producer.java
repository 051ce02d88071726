package io.millrace.client.internal.produce;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Metadata;
import io.millrace.client.cluster.Node;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.observe.MetricValues;
import io.millrace.client.internal.observe.Observation;
import io.millrace.client.internal.observe.RetryTracker;
import io.millrace.client.observe.Metric;
import io.millrace.client.record.Receipt;
import io.millrace.client.record.SendCallback;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.StopSignal;
import io.millrace.protocol.TopicPartition;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends records to their partition leaders. Start reading the package here.
///
/// A record goes to its [TopicQueue] and from there to a [PartitionQueue]. A queue with batches is
/// offered to its leader's [NodeSender], which takes one batch at a time. A failed batch returns to
/// the queue, which is offered to the current leader after a backoff.
public final class Producer implements Closeable {

  private static final Duration EXPIRY_CHECK = Duration.ofMillis(500);

  private final Cluster cluster;
  private final ProduceSettings settings;
  private final Identity identity;
  private final BufferMemory memory;
  private final Completions completions = new Completions();
  private final StopSignal stop;
  private final Map<String, TopicQueue> topics = new ConcurrentSkipListMap<>();
  private final Map<Integer, NodeSender> senders = new ConcurrentHashMap<>();
  private final Runnable onMetadata = this::placeWaiting;
  private final Consumer<ClientException> onFailure = this::failAll;
  private final Observation observation;
  private final MetricValues.Gauge buffered;

  /// The partitions whose last batch has failed.
  private final Map<TopicPartition, RetryTracker> troubles = new ConcurrentHashMap<>();

  /// Whether new records are rejected.
  private volatile boolean isClosed;

  /// Whether sending has stopped.
  private volatile boolean hasEnded;

  /// Creates a non-transactional producer.
  public Producer(Cluster cluster, ProduceSettings settings) {
    this(
        cluster,
        settings,
        producer -> new IdempotentIdentity(cluster, settings.acks(), producer::placeWaiting));
  }

  Producer(Cluster cluster, ProduceSettings settings, Function<Producer, Identity> identity) {
    this.cluster = cluster;
    this.settings = settings;
    this.memory = new BufferMemory(cluster.host().clock(), settings.bufferBytes());
    this.stop = new StopSignal(cluster.host().clock());
    this.observation = cluster.observation();
    this.buffered = observation.metrics().register(Metric.BUFFERED_BYTES, memory::used);
    this.identity = identity.apply(this);
    cluster.supervisor().onFailure(onFailure);
    cluster.metadata().onChange(onMetadata);
    cluster.host().tasks().start("expiry of records", this::expire);
    cluster
        .host()
        .tasks()
        .start("watch of callbacks", () -> completions.watch(stop, observation.events()));
  }

  /// Sends a record without blocking. The record fails if the buffer is full.
  public CompletableFuture<Receipt> send(String topic, SerializedRecord record) {
    CompletableFuture<Receipt> receipt = new PendingReceipt(observation, topic, record, false);
    send(topic, record, receipt);
    return receipt;
  }

  /// Sends a record without blocking.
  public void send(String topic, SerializedRecord record, @Nullable SendCallback callback) {
    send(topic, record, new PendingReceipt(observation, topic, record, callback != null, callback));
  }

  private void send(String topic, SerializedRecord record, CompletableFuture<Receipt> receipt) {
    if (isClosed) {
      receipt.completeExceptionally(closed());
    } else if (!memory.tryTake(record.size())) {
      receipt.completeExceptionally(memory.full());
    } else {
      add(topic, record, receipt);
    }
  }

  /// Sends a record, blocking while the buffer is full.
  public CompletableFuture<Receipt> sendBlocking(String topic, SerializedRecord record) {
    reserve(record);
    return sendReserved(topic, record, false);
  }

  /// Sends a record and waits for its acknowledgement.
  public Receipt sendAndWait(String topic, SerializedRecord record) {
    reserve(record);
    try {
      return sendReserved(topic, record, true).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof ClientException cause) {
        throw cause;
      }
      throw e;
    }
  }

  /// Waits for buffer space and reserves it. The caller must then call [#sendReserved] or
  /// [#release].
  void reserve(SerializedRecord record) {
    if (memory.tryTake(record.size())) {
      return;
    }
    try {
      CallbackScope.checkMayWait("waiting for buffer space");
      memory.take(record.size(), cluster.host().clock().deadlineIn(settings.deliveryTimeout()));
    } catch (RuntimeException e) {
      record.span().end(e);
      throw e;
    }
  }

  void release(SerializedRecord record) {
    memory.release(record.size());
  }

  /// @param isWatched whether the application learns of a failure without checking the future
  CompletableFuture<Receipt> sendReserved(
      String topic, SerializedRecord record, boolean isWatched) {
    if (isClosed) {
      ClientException refusal = closed();
      release(record);
      record.span().end(refusal);
      throw refusal;
    }
    CompletableFuture<Receipt> receipt = new PendingReceipt(observation, topic, record, isWatched);
    add(topic, record, receipt);
    return receipt;
  }

  private ClientException closed() {
    ClientException failure = cluster.supervisor().failure();
    return failure == null ? new ClientException.Closed("the client was closed") : failure;
  }

  /// Fails all records, including those in flight, because the task that awaits their responses may
  /// have died.
  private void failAll(ClientException reason) {
    isClosed = true;
    hasEnded = true;
    abandon(reason);
    completions.of(
        () ->
            unfinished().stream()
                .<Runnable>map(receipt -> () -> receipt.completeExceptionally(reason))
                .toList());
  }

  private void add(String name, SerializedRecord record, CompletableFuture<Receipt> receipt) {
    TopicQueue topic = topic(name);
    if (topic.isMissing()) {
      leaveIfGone(topic);
    }
    boolean isFirst = topic.add(record, receipt, cluster.metadata()::use);
    if (topic.queues().isEmpty()) {
      // Request the producer id and the metadata in parallel. The record is already queued, so the
      // responses will find it.
      identity.current();
      TopicView view = cluster.metadata().view().topic(name);
      if (view != null) {
        update(topic, view);
      }
    } else if (isFirst) {
      lookUpIfNeeded(topic);
    }
    if (hasEnded) {
      abandon(closed());
    } else if (identity.transactionalId() != null) {
      ClientException refusal = identity.refusal();
      if (refusal != null) {
        abandon(refusal);
      }
    }
  }

  private TopicQueue topic(String name) {
    TopicQueue known = topics.get(name);
    return known != null
        ? known
        : topics.computeIfAbsent(
            name,
            key ->
                new TopicQueue(
                    key, cluster.host(), settings, identity, memory, completions, this::next));
  }

  private void update(TopicQueue topic, TopicView view) {
    topic.update(
        view,
        new ClientException.Aborted(
            "topic '" + topic.name() + "' was deleted and recreated", null));
    lookUpIfNeeded(topic);
  }

  private void lookUpIfNeeded(TopicQueue topic) {
    topic
        .beginLookUp()
        .ifPresent(
            number ->
                cluster
                    .host()
                    .tasks()
                    .start("partitions of " + topic.name(), () -> lookUp(topic, number)));
  }

  /// Refreshes the metadata, sends the records for newly added partitions, and fails the other
  /// waiting records.
  private void lookUp(TopicQueue topic, long number) {
    try {
      TopicView view = cluster.metadata().describeFresh(topic.name(), cluster.patience());
      update(topic, view);
      topic.refuseMissing(view, number);
    } catch (ClientException.TimedOut e) {
      // The records wait for the next lookup, until their own deadlines.
    } catch (ClientException e) {
      topic.expire(e);
    } finally {
      topic.endLookUp();
    }
    lookUpIfNeeded(topic);
  }

  private void next(PartitionQueue queue, PartitionQueue.Next next) {
    switch (next) {
      case NOTHING -> {}
      case PLACE -> place(queue);
      case PLACE_LATER -> placeLater(queue);
      case WAKE -> {
        Node leader = cluster.metadata().view().leader(queue.partition());
        NodeSender sender = leader == null ? null : senders.get(leader.id());
        if (sender != null) {
          sender.wake();
        }
      }
    }
  }

  /// Offers a queue to its leader's sender, or retries later if there is no leader.
  private void place(PartitionQueue queue) {
    if (hasEnded) {
      queue.abandon(closed());
      return;
    }
    Node leader = cluster.leader(queue.partition());
    if (leader == null) {
      trouble(queue).retry("it has no leader", null);
      queue.pause();
      placeLater(queue);
      return;
    }
    NodeSender sender = senders.get(leader.id());
    if (sender == null || !sender.node().equals(leader)) {
      sender = sender(leader);
    }
    queue.moveTo(sender);
    if (!sender.offer(queue)) {
      queue.pause();
      placeLater(queue);
    }
  }

  private NodeSender sender(Node node) {
    return senders.compute(
        node.id(),
        (id, old) -> {
          if (old != null && old.node().equals(node)) {
            return old;
          }
          if (old != null) {
            old.close();
          }
          return new NodeSender(cluster, node, settings, identity, new Owner());
        });
  }

  private void placeLater(PartitionQueue queue) {
    cluster
        .host()
        .tasks()
        .start(
            "retry of " + queue.partition(),
            () -> {
              RetryTracker retries = troubles.get(queue.partition());
              Duration extra = retries == null ? Duration.ZERO : retries.extraBackoff();
              cluster.host().clock().sleep(cluster.pause(1).plus(extra));
              if (queue.resume()) {
                place(queue);
              }
            });
  }

  private RetryTracker trouble(PartitionQueue queue) {
    return troubles.computeIfAbsent(
        queue.partition(), partition -> observation.retryTracker("sending to " + partition));
  }

  private final class Owner implements NodeSender.Owner {
    @Override
    public void next(PartitionQueue queue, PartitionQueue.Next next) {
      Producer.this.next(queue, next);
    }

    @Override
    public void retries(PartitionQueue queue, String reason) {
      trouble(queue).retry(reason, null);
    }

    @Override
    public void answered(PartitionQueue queue) {
      RetryTracker over = troubles.isEmpty() ? null : troubles.remove(queue.partition());
      if (over != null) {
        over.end();
      }
    }

    @Override
    public void unreachable(List<PartitionQueue> queues, @Nullable IOException cause) {
      cluster.metadata().refresh();
      for (PartitionQueue queue : queues) {
        if (cause != null) {
          trouble(queue).retry(cause);
        }
        queue.pause();
        placeLater(queue);
      }
    }
  }

  /// Schedules the records that were waiting for metadata or for the producer identity.
  void placeWaiting() {
    Metadata metadata = cluster.metadata();
    for (TopicQueue topic : topics.values()) {
      topic.dropIfDeleted(metadata::isDeleted);
      TopicView view = metadata.view().topic(topic.name());
      if (view != null) {
        update(topic, view);
      } else {
        leaveIfGone(topic);
      }
      for (PartitionQueue queue : topic.queues()) {
        queue.abandonIfRefused();
        if (queue.unpark()) {
          place(queue);
        }
      }
    }
  }

  /// Fails the records of a missing topic once the error is final. That takes a moment, because
  /// brokers learn of topics at different times.
  private void leaveIfGone(TopicQueue topic) {
    topic.leaveIf(() -> cluster.metadata().refusal(topic.name()));
  }

  /// The loop of the task that enforces the delivery timeout.
  private void expire() throws InterruptedException {
    while (!stop.await(EXPIRY_CHECK)) {
      for (TopicQueue topic : topics.values()) {
        topic.expire(null);
        topic.queues().forEach(queue -> next(queue, queue.expire()));
      }
    }
  }

  /// Waits until every record sent so far is acknowledged or has failed, and its callbacks have
  /// run.
  public void flush() {
    // One list for both steps: a callback must not wait for a record that is sent in between.
    List<CompletableFuture<Receipt>> receipts = unfinished();
    if (CallbackScope.isInside() && receipts.stream().anyMatch(each -> !each.isDone())) {
      CallbackScope.checkMayWait("flush");
    }
    await(receipts, Deadline.NEVER);
    completions.await(cluster.host().clock(), Deadline.NEVER);
  }

  private void await(List<CompletableFuture<Receipt>> receipts, Deadline deadline) {
    receipts.forEach(receipt -> completions.await(receipt, cluster.host().clock(), deadline));
  }

  private List<CompletableFuture<Receipt>> unfinished() {
    List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
    topics.values().forEach(topic -> topic.addUnfinished(receipts));
    return receipts;
  }

  /// Fails all records that are not in flight.
  void abandon(ClientException reason) {
    for (TopicQueue topic : topics.values()) {
      topic.expire(reason);
      topic.queues().forEach(queue -> queue.abandon(reason));
    }
  }

  /// Sends the buffered records, then stops.
  ///
  /// Both waits have a deadline: a callback that calls `System.exit` never returns while a shutdown
  /// hook closes the client, and it blocks its broker's later receipts.
  @Override
  public void close() {
    isClosed = true;
    Clock clock = cluster.host().clock();
    await(
        unfinished(),
        clock.deadlineIn(settings.deliveryTimeout().plus(cluster.settings().requestTimeout())));
    completions.await(clock, cluster.requestDeadline());
    hasEnded = true;
    // Fail records that were added while closing.
    abandon(closed());
    stop.give();
    cluster.metadata().ignore(onMetadata);
    cluster.supervisor().ignore(onFailure);
    buffered.close();
    senders.values().forEach(NodeSender::close);
  }
}
