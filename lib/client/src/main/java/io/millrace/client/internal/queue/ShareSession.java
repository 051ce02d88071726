package io.millrace.client.internal.queue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.connection.ApiConnection;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Deadline;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ShareAcknowledgeRequest;
import io.millrace.protocol.message.ShareAcknowledgeResponse;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareFetchResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A member's share session with one broker, and the connection that it depends on. It has one
/// request at a time. Only [#disconnect] may be called from other threads.
public final class ShareSession {
  /// The first version with an exact record limit (KIP-1206) and renewals (KIP-1222).
  public static final int VERSION = 2;

  private static final int INITIAL_EPOCH = 0;
  private static final int FINAL_EPOCH = -1;
  private static final byte RECORD_LIMIT = 1;
  private static final int MAX_BYTES = 8 << 20;
  private static final ByteBuffer NO_BATCHES = ByteBuffer.allocate(0);

  private final Cluster cluster;
  private final QueueSettings settings;
  private final String memberId;

  /// The partitions that the broker has in the session.
  private final SortedSet<QueuePartition> partitions = new TreeSet<>();

  /// The names of the topics in requests, because responses have only their ids.
  private final Map<Uuid, String> topics = new HashMap<>();

  private int epoch = INITIAL_EPOCH;
  private volatile @Nullable ApiConnection connection;

  ShareSession(Cluster cluster, QueueSettings settings, String memberId) {
    this.cluster = cluster;
    this.settings = settings;
    this.memberId = memberId;
  }

  /// Whether the next request continues a session. Only then can it have acknowledgements.
  boolean isOpen() {
    return epoch != INITIAL_EPOCH;
  }

  /// Sends a request. After an error of the whole request, the next one opens a new session.
  SessionResponse send(Exchange exchange) throws IOException {
    int sent = epoch;
    epoch = INITIAL_EPOCH;
    if (sent == INITIAL_EPOCH) {
      partitions.clear();
      topics.clear();
    }
    SessionResponse response =
        sent == INITIAL_EPOCH || exchange.maxRecords() > 0
            ? fetch(exchange, sent)
            : acknowledge(exchange, sent);
    if (!response.error().isError()) {
      epoch = sent == Integer.MAX_VALUE ? 1 : sent + 1;
    }
    return response;
  }

  private SessionResponse fetch(Exchange exchange, int sent) throws IOException {
    SortedSet<QueuePartition> named = new TreeSet<>(exchange.partitions());
    named.removeAll(partitions);
    named.addAll(exchange.acknowledgements().keySet());
    partitions.removeAll(exchange.partitions());
    ShareFetchRequest request =
        ShareFetchRequest.builder()
            .groupId(settings.groupId())
            .memberId(memberId)
            .shareSessionEpoch(sent)
            .maxWaitMs((int) exchange.maxWait().toMillis())
            .minBytes(1)
            .maxBytes(Math.clamp(settings.bufferBytes(), 1, MAX_BYTES))
            .maxRecords(exchange.maxRecords())
            .batchSize(exchange.maxRecords())
            .shareAcquireMode(RECORD_LIMIT)
            .topics(
                ByTopic.list(
                    named,
                    this::idOf,
                    partition -> fetchPartition(partition, exchange),
                    (id, parts) -> new ShareFetchRequest.FetchTopic(id, parts, List.of())))
            .forgottenTopicsData(
                ByTopic.list(
                    partitions,
                    this::idOf,
                    QueuePartition::index,
                    (id, indexes) -> new ShareFetchRequest.ForgottenTopic(id, indexes, List.of())))
            .build();
    partitions.clear();
    partitions.addAll(exchange.partitions());
    var response = (ShareFetchResponse) call(exchange, ApiKey.SHARE_FETCH, request);
    List<SessionResponse.Part> parts = new ArrayList<>();
    for (var topic : response.responses()) {
      for (var data : topic.partitions()) {
        parts.add(
            new SessionResponse.Part(
                partition(topic.topicId(), data.partitionIndex()),
                Refusal.of(data.acknowledgeErrorCode(), data.acknowledgeErrorMessage()),
                Refusal.of(data.errorCode(), data.errorMessage()),
                data.currentLeader().leaderId(),
                data.currentLeader().leaderEpoch(),
                data.records() instanceof RecordData.Buffer(ByteBuffer bytes) ? bytes : NO_BATCHES,
                data.acquiredRecords()));
      }
    }
    return new SessionResponse(
        Refusal.of(response.errorCode(), response.errorMessage()),
        response.throttleTimeMs(),
        response.acquisitionLockTimeoutMs(),
        parts);
  }

  private static ShareFetchRequest.FetchPartition fetchPartition(
      QueuePartition partition, Exchange exchange) {
    return ShareFetchRequest.FetchPartition.builder()
        .partitionIndex(partition.index())
        .acknowledgementBatches(
            Acknowledgement.toBatches(
                exchange.acknowledgements().getOrDefault(partition, List.of()),
                (first, last, types) ->
                    new ShareFetchRequest.AcknowledgementBatch(first, last, types, List.of())))
        .build();
  }

  @CanIgnoreReturnValue
  private SessionResponse acknowledge(Exchange exchange, int sent) throws IOException {
    ShareAcknowledgeRequest request =
        ShareAcknowledgeRequest.builder()
            .groupId(settings.groupId())
            .memberId(memberId)
            .shareSessionEpoch(sent)
            .isRenewAck(
                exchange.acknowledgements().values().stream()
                    .flatMap(List::stream)
                    .anyMatch(Acknowledgement::isRenewal))
            .topics(
                ByTopic.list(
                    exchange.acknowledgements().entrySet(),
                    each -> idOf(each.getKey()),
                    each -> acknowledgePartition(each.getKey(), each.getValue()),
                    (id, parts) ->
                        new ShareAcknowledgeRequest.AcknowledgeTopic(id, parts, List.of())))
            .build();
    var response = (ShareAcknowledgeResponse) call(exchange, ApiKey.SHARE_ACKNOWLEDGE, request);
    List<SessionResponse.Part> parts = new ArrayList<>();
    for (var topic : response.responses()) {
      for (var data : topic.partitions()) {
        parts.add(
            new SessionResponse.Part(
                partition(topic.topicId(), data.partitionIndex()),
                Refusal.of(data.errorCode(), data.errorMessage()),
                Refusal.NONE,
                data.currentLeader().leaderId(),
                data.currentLeader().leaderEpoch(),
                NO_BATCHES,
                List.of()));
      }
    }
    return new SessionResponse(
        Refusal.of(response.errorCode(), response.errorMessage()),
        response.throttleTimeMs(),
        response.acquisitionLockTimeoutMs(),
        parts);
  }

  private static ShareAcknowledgeRequest.AcknowledgePartition acknowledgePartition(
      QueuePartition partition, List<Acknowledgement> all) {
    return new ShareAcknowledgeRequest.AcknowledgePartition(
        partition.index(),
        Acknowledgement.toBatches(
            all,
            (first, last, types) ->
                new ShareAcknowledgeRequest.AcknowledgementBatch(first, last, types, List.of())),
        List.of());
  }

  /// Returns a partition's topic id, and remembers its name for the response.
  private Uuid idOf(QueuePartition partition) {
    topics.put(partition.topicId(), partition.name().topic());
    return partition.topicId();
  }

  private QueuePartition partition(Uuid topicId, int index) {
    return new QueuePartition(
        topicId, new TopicPartition(topics.getOrDefault(topicId, topicId.toString()), index));
  }

  private ApiMessage call(Exchange exchange, ApiKey api, ApiMessage request) throws IOException {
    ApiConnection open = connection;
    if (open == null) {
      open = cluster.pool().connect(exchange.node().endpoint(), cluster.requestDeadline());
      connection = open;
    }
    Deadline deadline =
        cluster
            .host()
            .clock()
            .deadlineIn(cluster.settings().requestTimeout().plus(exchange.maxWait()));
    return open.call(VersionedRequest.of(api, VERSION, request), deadline);
  }

  /// Closes the session, which releases its remaining records, and the connection.
  void close(Node node) {
    try {
      if (isOpen()) {
        acknowledge(Exchange.closing(node), FINAL_EPOCH);
      }
    } catch (IOException e) {
      // The session ends with its connection.
    } finally {
      reset();
    }
  }

  /// Drops the connection, and with it the session.
  void reset() {
    disconnect();
    connection = null;
    epoch = INITIAL_EPOCH;
  }

  /// Makes the request in flight fail.
  void disconnect() {
    ApiConnection open = connection;
    if (open != null) {
      open.close();
    }
  }
}
