package io.millrace.client.internal.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.client.internal.observe.MetricValues;
import io.millrace.client.internal.produce.PartitionQueue.Shipment;
import io.millrace.client.observe.Metric;
import io.millrace.client.produce.Acks;
import io.millrace.connection.ApiConnection;
import io.millrace.connection.PendingResponse;
import io.millrace.host.Deadline;
import io.millrace.host.Mailbox;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceRequest.PartitionProduceData;
import io.millrace.protocol.message.ProduceRequest.TopicProduceData;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.message.ProduceResponse.BatchIndexAndErrorMessage;
import io.millrace.protocol.message.ProduceResponse.PartitionProduceResponse;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Sends batches to one broker. While a request is in flight, records accumulate for the next one.
/// So a slow stream is sent immediately and a fast one in large requests, with no linger time to
/// configure. Full batches do not wait: up to five requests are then in flight, which is how many
/// batches a broker remembers for deduplication.
final class NodeSender implements Closeable {
  private static final int MAX_IN_FLIGHT = 5;
  private static final int MAX_REQUEST_BYTES = 1 << 20;

  /// Without acknowledgements, a record written to a closed connection would be lost silently.
  private static final Duration IDLE_BEFORE_PROBE = Duration.ofMillis(250);

  /// The first version that identifies topics by id.
  private static final int FIRST_WITH_IDS = 13;

  /// Receives the results for the queues.
  interface Owner {
    /// Takes the next step for a queue after its batch has returned.
    void next(PartitionQueue queue, PartitionQueue.Next next);

    /// A batch failed with a retriable error.
    void retries(PartitionQueue queue, String reason);

    /// A batch was stored or permanently rejected.
    void answered(PartitionQueue queue);

    /// The broker is unreachable, so the queues may need another leader.
    ///
    /// @param cause null if this sender was closed
    void unreachable(List<PartitionQueue> queues, @Nullable IOException cause);
  }

  private final Cluster cluster;
  private final Node node;
  private final ProduceSettings settings;
  private final Identity identity;
  private final Owner owner;
  private final Mailbox<Request> awaitingResponse = new Mailbox<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// A set, because a queue can be offered repeatedly but a request holds only one batch per
  /// partition.
  @GuardedBy("lock")
  private final Set<PartitionQueue> ready = new LinkedHashSet<>();

  @GuardedBy("lock")
  private boolean hasFull;

  @GuardedBy("lock")
  private int inFlight;

  @GuardedBy("lock")
  private Deadline throttledUntil;

  @GuardedBy("lock")
  private boolean isClosed;

  /// Opened by the writing task and closed by the reading task.
  private volatile @Nullable ApiConnection connection;

  /// The time until which the connection is assumed to be open without a probe. Used by the writing
  /// task.
  private Deadline trustedUntil = Deadline.NEVER;

  private record Request(
      @Nullable PendingResponse response, List<Shipment> shipments, long sentNanos) {}

  NodeSender(Cluster cluster, Node node, ProduceSettings settings, Identity identity, Owner owner) {
    this.cluster = cluster;
    this.node = node;
    this.settings = settings;
    this.identity = identity;
    this.owner = owner;
    this.throttledUntil = cluster.host().clock().deadlineIn(Duration.ZERO);
    cluster.host().tasks().start("send to " + node.id(), this::write);
    cluster.host().tasks().start("receipts of " + node.id(), this::read);
  }

  Node node() {
    return node;
  }

  /// Schedules a queue's batches for sending. Returns false if this sender is closed.
  boolean offer(PartitionQueue queue) {
    boolean isFull = queue.isFull();
    lock.lock();
    try {
      if (isClosed) {
        return false;
      }
      add(queue, isFull);
      return true;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void add(PartitionQueue queue, boolean isFull) {
    ready.add(queue);
    hasFull |= isFull;
    if (canSend()) {
      changed.signal();
    }
  }

  /// Reschedules a queue whose batches did not fit into the request. Works even when closed: the
  /// sending task calls it, and hands back all ready queues when it ends.
  private void putBack(PartitionQueue queue) {
    boolean isFull = queue.isFull();
    lock.lock();
    try {
      add(queue, isFull);
    } finally {
      lock.unlock();
    }
  }

  /// Signals that a scheduled queue has a full batch.
  void wake() {
    lock.lock();
    try {
      hasFull = true;
      if (canSend()) {
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean canSend() {
    return !ready.isEmpty() && inFlight < MAX_IN_FLIGHT && (inFlight == 0 || hasFull);
  }

  /// The loop of the writing task.
  private void write() throws InterruptedException {
    while (awaitWork()) {
      ApiConnection open;
      short version;
      try {
        open = connect();
        version =
            open.versions(cluster.requestDeadline())
                .newest(ApiKey.PRODUCE, identity.newestProduce());
      } catch (IOException e) {
        owner.unreachable(takeReady(), e);
        continue;
      }
      List<Shipment> shipments = takeShipments();
      if (!shipments.isEmpty()) {
        send(open, version, shipments);
      }
    }
    awaitingResponse.finish();
    owner.unreachable(takeReady(), null);
  }

  /// Returns false once the sender is closed.
  private boolean awaitWork() throws InterruptedException {
    lock.lock();
    try {
      while (!isClosed && !canSend()) {
        changed.await();
      }
      while (!isClosed && !cluster.host().clock().isPast(throttledUntil)) {
        cluster.host().clock().await(lock, changed, throttledUntil);
      }
      return !isClosed;
    } finally {
      lock.unlock();
    }
  }

  private ApiConnection connect() throws IOException {
    ApiConnection open = connection;
    if (open == null || open.hasEnded() || !probeIfIdle(open)) {
      open = cluster.pool().connect(node.endpoint(), cluster.requestDeadline());
      connection = open;
    }
    return open;
  }

  private boolean probeIfIdle(ApiConnection open) {
    if (!cluster.host().clock().isPast(trustedUntil)) {
      return true;
    }
    try {
      open.probe(cluster.requestDeadline());
      return true;
    } catch (IOException e) {
      open.close();
      return false;
    }
  }

  private List<PartitionQueue> takeReady() {
    lock.lock();
    try {
      List<PartitionQueue> all = List.copyOf(ready);
      ready.clear();
      hasFull = false;
      return all;
    } finally {
      lock.unlock();
    }
  }

  /// Takes one batch from each queue, up to the request size limit.
  private List<Shipment> takeShipments() {
    List<PartitionQueue> queues = takeReady();
    List<Shipment> shipments = new ArrayList<>();
    List<PartitionQueue> left = new ArrayList<>();
    int size = 0;
    for (PartitionQueue queue : queues) {
      if (size >= MAX_REQUEST_BYTES) {
        left.add(queue);
        continue;
      }
      Shipment shipment = queue.take(this);
      if (shipment != null) {
        shipments.add(shipment);
        size += shipment.batch().size();
      }
      if (queue.hasMoreFor(this)) {
        left.add(queue);
      }
    }
    left.forEach(this::putBack);
    return shipments;
  }

  private void send(ApiConnection open, short version, List<Shipment> shipments) {
    count(1);
    ProduceRequest request;
    try {
      request = request(version, shipments);
    } catch (RuntimeException | LinkageError e) {
      // For example, a codec that does not work on this machine.
      Outcome refused = new Outcome(ErrorCode.INVALID_RECORD, -1, e.toString(), List.of());
      finish(shipments, shipment -> refused);
      return;
    }
    long now = cluster.host().clock().nanos();
    try {
      if (settings.acks() == Acks.NONE) {
        trustedUntil = Deadline.after(now, IDLE_BEFORE_PROBE);
        open.sendUnacknowledged(version, request, deadline(shipments));
        awaitingResponse.put(new Request(null, shipments, now));
      } else {
        PendingResponse response = open.send(ApiKey.PRODUCE, version, request, deadline(shipments));
        awaitingResponse.put(new Request(response, shipments, now));
      }
    } catch (IOException e) {
      finish(shipments, shipment -> Outcome.lost(String.valueOf(e.getMessage())));
    }
  }

  private Deadline deadline(List<Shipment> shipments) {
    Deadline deadline = cluster.requestDeadline();
    for (Shipment shipment : shipments) {
      deadline = deadline.earlier(shipment.batch().deadline);
    }
    return deadline;
  }

  private ProduceRequest request(short version, List<Shipment> shipments) {
    Map<String, List<PartitionProduceData>> topics = new TreeMap<>();
    Map<String, Uuid> ids = new HashMap<>();
    for (Shipment shipment : shipments) {
      TopicPartition partition = shipment.queue().partition();
      ids.put(partition.topic(), shipment.queue().topicId());
      topics
          .computeIfAbsent(partition.topic(), name -> new ArrayList<>())
          .add(
              PartitionProduceData.builder()
                  .index(partition.partition())
                  .records(new RecordData.Buffer(shipment.batch().bytes(shipment.producer())))
                  .build());
    }
    List<TopicProduceData> data = new ArrayList<>();
    topics.forEach(
        (name, partitions) -> {
          var topic = TopicProduceData.builder().partitionData(partitions);
          if (version >= FIRST_WITH_IDS) {
            topic.topicId(ids.getOrDefault(name, Uuid.ZERO));
          } else {
            topic.name(name);
          }
          data.add(topic.build());
        });
    return ProduceRequest.builder()
        .transactionalId(identity.transactionalId())
        .acks(settings.acks().id())
        .timeoutMs((int) cluster.settings().requestTimeout().toMillis())
        .topicData(data)
        .build();
  }

  /// The loop of the reading task, which awaits responses in request order.
  private void read() throws InterruptedException {
    for (Request request = awaitingResponse.take();
        request != null;
        request = awaitingResponse.take()) {
      if (request.response == null) {
        finish(request.shipments, shipment -> Outcome.stored(-1));
        continue;
      }
      try {
        ProduceResponse response = (ProduceResponse) request.response.await();
        MetricValues metrics = cluster.observation().metrics();
        metrics.add(Metric.PRODUCE_REQUESTS, 1);
        metrics.add(
            Metric.PRODUCE_MICROS, (cluster.host().clock().nanos() - request.sentNanos) / 1000);
        metrics.add(Metric.THROTTLE_MILLIS, response.throttleTimeMs());
        throttle(response.throttleTimeMs());
        Map<TopicPartition, PartitionProduceResponse> answers = answers(request, response);
        finish(request.shipments, shipment -> outcome(shipment, answers));
      } catch (IOException e) {
        finish(request.shipments, shipment -> Outcome.lost(String.valueOf(e.getMessage())));
      }
    }
    ApiConnection last = connection;
    if (last != null) {
      last.close();
    }
  }

  /// Stops sending for the throttle time that the broker returned (KIP-219).
  private void throttle(int millis) {
    if (millis > 0) {
      lock.lock();
      try {
        throttledUntil = cluster.host().clock().deadlineIn(Duration.ofMillis(millis));
      } finally {
        lock.unlock();
      }
    }
  }

  private static Map<TopicPartition, PartitionProduceResponse> answers(
      Request request, ProduceResponse response) {
    Map<Uuid, String> names = new HashMap<>();
    for (Shipment shipment : request.shipments) {
      names.put(shipment.queue().topicId(), shipment.queue().partition().topic());
    }
    Map<TopicPartition, PartitionProduceResponse> answers = new HashMap<>();
    for (ProduceResponse.TopicProduceResponse topic : response.responses()) {
      String name = topic.name().isEmpty() ? names.get(topic.topicId()) : topic.name();
      for (PartitionProduceResponse partition : topic.partitionResponses()) {
        answers.put(new TopicPartition(String.valueOf(name), partition.index()), partition);
      }
    }
    return answers;
  }

  private Outcome outcome(
      Shipment shipment, Map<TopicPartition, PartitionProduceResponse> answers) {
    TopicPartition partition = shipment.queue().partition();
    PartitionProduceResponse answer = answers.get(partition);
    if (answer == null) {
      return Outcome.lost(node.endpoint() + " omitted the partition from its response");
    }
    if (answer.currentLeader().leaderId() >= 0) {
      cluster
          .metadata()
          .note(
              partition,
              shipment.queue().topicId(),
              answer.currentLeader().leaderId(),
              answer.currentLeader().leaderEpoch());
    }
    return new Outcome(
        ErrorCode.forCode(answer.errorCode()),
        answer.baseOffset(),
        answer.errorMessage(),
        answer.recordErrors().stream().map(BatchIndexAndErrorMessage::batchIndex).toList());
  }

  private interface Verdict {
    Outcome of(Shipment shipment);
  }

  private void finish(List<Shipment> shipments, Verdict verdict) {
    boolean hasFailed = false;
    List<Runnable> next = new ArrayList<>();
    for (Shipment shipment : shipments) {
      Outcome outcome = verdict.of(shipment);
      hasFailed |= !outcome.isStored();
      report(shipment, outcome);
      boolean isLate = cluster.host().clock().isPast(shipment.batch().deadline);
      PartitionQueue.Next step = shipment.queue().returned(shipment.batch(), outcome, isLate);
      next.add(() -> owner.next(shipment.queue(), step));
    }
    if (hasFailed) {
      cluster.metadata().refresh();
    }
    next.forEach(Runnable::run);
    count(-1);
  }

  private void report(Shipment shipment, Outcome outcome) {
    if (outcome.isStored()) {
      cluster.observation().metrics().add(Metric.BYTES_SENT, shipment.batch().size());
    }
    if (!outcome.isStored() && outcome.canBeRetried()) {
      owner.retries(shipment.queue(), outcome.describe());
    } else {
      owner.answered(shipment.queue());
    }
  }

  private void count(int requests) {
    lock.lock();
    try {
      inFlight += requests;
      if (canSend()) {
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Stops sending. The tasks end once all responses have arrived.
  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
