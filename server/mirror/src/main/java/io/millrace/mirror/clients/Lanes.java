package io.millrace.mirror.clients;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.connection.ApiConnection;
import io.millrace.connection.PendingResponse;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.listeners.request.Notices;
import io.millrace.mirror.remote.Brokers;
import io.millrace.mirror.remote.Source;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceRequest.PartitionProduceData;
import io.millrace.protocol.message.ProduceRequest.TopicProduceData;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.millrace.protocol.message.ProduceResponse.TopicProduceResponse;
import io.millrace.replication.PartitionKey;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connections on which batches are forwarded. A client always uses the same lane, which keeps
/// its batches in order. There are several, because Kafka handles one request of a connection at a
/// time.
final class Lanes {
  private static final Logger LOG = LoggerFactory.getLogger(Lanes.class);
  private static final int COUNT = 16;
  private static final int MAX_REQUESTS = 4_096;
  private static final int FIRST_VERSION_WITH_IDS = 13;
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  /// The source may have closed an idle connection, and the outcome of a request on it is unknown.
  private static final Duration MAX_IDLE = Duration.ofMinutes(1);

  private final MirrorServices services;
  private final Notices notices;
  private final Map<Key, Lane> lanes = new ConcurrentHashMap<>();
  private final AtomicInteger requests = new AtomicInteger();

  /// A broker of a source.
  record Target(String mirror, int broker) {}

  record Item(ForwardedBatch batch, Uuid sourceId, PartitionProduceData data) {}

  private record Key(Target target, int index) {}

  private final class Lane {
    private final ReentrantLock lock = new ReentrantLock();

    @GuardedBy("lock")
    private @Nullable ApiConnection connection;

    @GuardedBy("lock")
    private Deadline idleAt = Deadline.NEVER;

    ApiConnection open(Target target) throws IOException {
      lock.lock();
      try {
        if (connection != null && services.clock().isPast(idleAt)) {
          connection.close();
        }
        idleAt = services.clock().deadlineIn(MAX_IDLE);
        if (connection == null || connection.hasEnded()) {
          connection = services.sources().of(target.mirror).connect(target.broker, false);
        }
        return connection;
      } finally {
        lock.unlock();
      }
    }
  }

  Lanes(MirrorServices services) {
    this.services = services;
    this.notices = new Notices(services.clock(), LOG);
  }

  /// Sends batches that their copies have admitted. Their bytes are not used after this returns.
  void send(Target target, Net.Endpoint client, List<Item> items) {
    Deadline deadline = services.clock().deadlineIn(TIMEOUT);
    ErrorCode error = ErrorCode.NOT_ENOUGH_REPLICAS;
    try {
      if (requests.incrementAndGet() > MAX_REQUESTS) {
        throw new IOException(MAX_REQUESTS + " forwarded requests wait for their sources");
      }
      ApiConnection connection =
          lanes
              .computeIfAbsent(
                  new Key(target, Math.floorMod(client.toString().hashCode(), COUNT)),
                  _ -> new Lane())
              .open(target);
      boolean hasIds = items.stream().noneMatch(each -> each.sourceId.isZero());
      short version =
          connection
              .versions(deadline)
              .newest(ApiKey.PRODUCE, FIRST_VERSION_WITH_IDS - (hasIds ? 0 : 1));
      Source source = services.sources().of(target.mirror);
      error = ErrorCode.REQUEST_TIMED_OUT; // From here on, the batches may have been stored.
      PendingResponse pending =
          connection.send(ApiKey.PRODUCE, version, source.translate(request(items)), deadline);
      services
          .host()
          .tasks()
          .start("forwarded produce", () -> receive(target, source, pending, items));
    } catch (IOException | RuntimeException e) {
      fail(target, items, error, e);
      finish(items);
    }
  }

  /// Always asks for `acks=all`, because the mirror reads only committed records.
  private static ProduceRequest request(List<Item> items) {
    List<TopicProduceData> topics =
        ByTopic.list(
            items,
            each -> each.batch.copy().name().topic(),
            each -> each,
            (name, all) ->
                TopicProduceData.builder()
                    .name(name)
                    .topicId(all.getFirst().sourceId)
                    .partitionData(all.stream().map(Item::data).toList())
                    .build());
    return ProduceRequest.builder()
        .acks((short) -1)
        .timeoutMs((int) Brokers.TIMEOUT.toMillis())
        .topicData(topics)
        .build();
  }

  private void receive(Target target, Source source, PendingResponse pending, List<Item> items) {
    try {
      Map<PartitionKey, PartitionProduceResponse> answers = new HashMap<>();
      for (TopicProduceResponse topic :
          ((ProduceResponse) source.translate(pending.await())).responses()) {
        topic
            .partitionResponses()
            .forEach(
                each ->
                    answers.put(
                        topic.topicId().isZero()
                            ? PartitionKey.byName(topic.name(), each.index())
                            : PartitionKey.byId(topic.topicId(), each.index()),
                        each));
      }
      for (Item item : items) {
        int index = item.data.index();
        var missing =
            ForwardedBatch.failure(
                index,
                ErrorCode.REQUEST_TIMED_OUT,
                "the source of the mirror has left out this partition");
        item.batch.complete(
            answers.getOrDefault(
                PartitionKey.byName(item.batch.copy().name().topic(), index),
                answers.getOrDefault(PartitionKey.byId(item.sourceId, index), missing)));
      }
    } catch (IOException | RuntimeException e) {
      fail(target, items, ErrorCode.REQUEST_TIMED_OUT, e);
    } finally {
      finish(items);
    }
  }

  private void fail(Target target, List<Item> items, ErrorCode error, Exception cause) {
    String message =
        "Cannot forward records to broker %d of the source of mirror '%s': %s"
            .formatted(target.broker, target.mirror, MirrorServices.reason(cause));
    notices.log(target.toString(), message);
    items.forEach(each -> each.batch.fail(error, message));
  }

  private void finish(List<Item> items) {
    requests.decrementAndGet();
    items.forEach(each -> each.batch.copy().endForward());
  }
}
