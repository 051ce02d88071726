package io.millrace.rest;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.client.cluster.Attempts;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.queue.AcknowledgeType;
import io.millrace.client.internal.queue.AcquiredReader;
import io.millrace.client.internal.queue.Held;
import io.millrace.client.internal.queue.QueuePartition;
import io.millrace.client.internal.queue.QueueSettings;
import io.millrace.client.internal.queue.Refusal;
import io.millrace.client.internal.queue.ShareMember;
import io.millrace.client.internal.queue.ShareSession;
import io.millrace.client.internal.record.RecordAdmission;
import io.millrace.client.record.StoredRecord;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.http.HttpError;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.Sessionless;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ShareAcknowledgeRequest;
import io.millrace.protocol.message.ShareAcknowledgeResponse;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareFetchResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Receives and acknowledges the records of a share group one request at a time, without a lasting
/// member. Any client can acknowledge what another one has received.
public final class SessionlessQueue {
  private static final int MAX_BYTES = 2 << 20;
  private static final byte RECORD_LIMIT = 1;

  /// How long a request waits at one broker while others lead partitions too.
  private static final Duration TURN = Duration.ofMillis(100);

  /// How long a request waits at the only broker, after which the leaders are looked up again.
  private static final Duration LONG_TURN = Duration.ofSeconds(2);

  /// Names the lock of one record.
  public record Lock(TopicPartition partition, long offset, String member) {}

  /// A record that was acquired.
  public record Received(
      StoredRecord<byte[], byte[]> record, int deliveryCount, Lock lock, Duration lockDuration) {}

  private final Cluster cluster;
  private final String group;

  public SessionlessQueue(Cluster cluster, String group) {
    this.cluster = cluster;
    this.group = group;
  }

  /// Acquires at most `limit` records. Returns as soon as one broker has some, and after `wait` if
  /// none has.
  public List<Received> receive(String topic, int limit, Duration wait) {
    Clock clock = cluster.host().clock();
    Deadline end = clock.deadlineIn(wait);
    Attempts attempts =
        cluster.attempts(
            cluster.requestDeadline(),
            "receiving from topic '" + topic + "' as group '" + group + "'");
    String member = newMemberId();
    for (boolean isFirst = true; ; isFirst = false) {
      TopicView view = cluster.metadata().describe(topic, cluster.patience());
      List<Map.Entry<Node, List<Integer>>> leaders = new ArrayList<>(byLeader(view).entrySet());
      Collections.rotate(leaders, cluster.host().entropy().nextInt(Math.max(1, leaders.size())));
      // The first round does not wait, so that a record at the last broker is not delayed.
      long leftMs = isFirst ? 0 : Math.max(1, end.remainingNanos(clock.nanos()) / 1_000_000);
      int turnMs = (int) Math.min(leftMs, (leaders.size() == 1 ? LONG_TURN : TURN).toMillis());
      String problem = leaders.isEmpty() ? "no partition has a leader" : null;
      int reached = 0;
      for (Map.Entry<Node, List<Integer>> leader : leaders) {
        try {
          List<Received> found =
              fetch(view, leader.getKey(), request(view, leader.getValue(), member, limit, turnMs));
          if (!found.isEmpty()) {
            attempts.succeed();
            return found;
          }
          reached++;
        } catch (IOException e) {
          cluster.metadata().refresh();
          problem = String.valueOf(e.getMessage());
        }
      }
      if (reached == 0) {
        attempts.waitAfter(String.valueOf(problem), null);
      } else if (clock.isPast(end)) {
        attempts.succeed();
        return List.of();
      }
    }
  }

  private String newMemberId() {
    return new Uuid(cluster.host().entropy().nextLong(), cluster.host().entropy().nextLong())
        .toString();
  }

  private Map<Node, List<Integer>> byLeader(TopicView topic) {
    Map<Node, List<Integer>> leaders = new TreeMap<>(Comparator.comparingInt(Node::id));
    int count = topic.partitions().size();
    // A broker serves the partitions in the order of the request, so each comes first in turn.
    for (int i = 0, first = cluster.host().entropy().nextInt(count); i < count; i++) {
      Node leader = cluster.leader(topic.named((first + i) % count));
      if (leader != null) {
        leaders.computeIfAbsent(leader, node -> new ArrayList<>()).add((first + i) % count);
      }
    }
    return leaders;
  }

  private ShareFetchRequest request(
      TopicView topic, List<Integer> partitions, String member, int limit, int waitMs) {
    List<ShareFetchRequest.FetchPartition> parts =
        partitions.stream()
            .map(index -> ShareFetchRequest.FetchPartition.builder().partitionIndex(index).build())
            .toList();
    return ShareFetchRequest.builder()
        .groupId(group)
        .memberId(member)
        .shareSessionEpoch(Sessionless.EPOCH)
        .maxWaitMs(waitMs)
        .minBytes(1)
        .maxBytes(MAX_BYTES)
        .maxRecords(limit)
        .batchSize(limit)
        .shareAcquireMode(RECORD_LIMIT)
        .topics(List.of(new ShareFetchRequest.FetchTopic(topic.id(), parts, List.of())))
        .build();
  }

  /// Waits for the memory of all partitions so far. Returns false after a timeout, and the request
  /// goes on: the records are acquired, so a refusal would use up one of their deliveries.
  private static boolean tryCharge(RecordAdmission admission, long bytes) {
    try {
      var _ = admission.admit(bytes);
      return true;
    } catch (HttpError e) {
      return false;
    }
  }

  private List<Received> fetch(TopicView topic, Node leader, ShareFetchRequest request)
      throws IOException {
    var response =
        (ShareFetchResponse)
            cluster.once(
                leader.endpoint(),
                VersionedRequest.of(ApiKey.SHARE_FETCH, ShareSession.VERSION, request));
    check(Refusal.of(response.errorCode(), response.errorMessage()));
    List<Received> received = new ArrayList<>();
    Map<Lock, AcknowledgeType> unreadable = new LinkedHashMap<>();
    Refusal problem = Refusal.NONE;
    ClientException damage = null;
    RecordAdmission admission = RecordAdmission.CURRENT.get();
    long heldBytes = 0;
    for (var data :
        response.responses().stream().flatMap(each -> each.partitions().stream()).toList()) {
      problem = data.errorCode() == 0 ? problem : Refusal.of(data.errorCode(), data.errorMessage());
      TopicPartition partition = topic.named(data.partitionIndex());
      ByteBuffer batches =
          data.records() instanceof RecordData.Buffer(ByteBuffer bytes)
              ? bytes
              : ByteBuffer.allocate(0);
      AcquiredReader.Result result =
          AcquiredReader.read(
              new QueuePartition(topic.id(), partition), batches, data.acquiredRecords());
      heldBytes += result.bytes();
      if (admission != null && !tryCharge(admission, heldBytes)) {
        admission = null;
      }
      if (result.damage() != null) {
        long first = result.held().getFirst().first;
        damage =
            new ClientException.Unreadable(
                partition,
                first,
                result.held().getLast().last + 1,
                "cannot be received: " + result.damage(),
                null);
      }
      for (Held held : result.held()) {
        for (long offset = held.first; offset <= held.last; offset++) {
          Lock lock = new Lock(partition, offset, String.valueOf(request.memberId()));
          if (held.record == null) {
            unreadable.put(lock, Objects.requireNonNull(held.outcome));
          } else {
            received.add(
                new Received(
                    held.record,
                    held.deliveryCount,
                    lock,
                    Duration.ofMillis(response.acquisitionLockTimeoutMs())));
          }
        }
      }
    }
    // If this fails, the locks of these offsets run out.
    acknowledge(unreadable);
    if (problem.isMoved()) {
      cluster.metadata().refresh();
    }
    if (received.isEmpty()) {
      check(problem);
      if (damage != null) {
        throw damage;
      }
    }
    return received;
  }

  private void check(Refusal error) throws IOException {
    if (error.code() == ErrorCode.SHARE_SESSION_NOT_FOUND) {
      throw ClientException.Refused.because(
          "receiving as group '" + group + "'",
          ErrorCode.UNSUPPORTED_VERSION,
          "a broker needs a share session for it");
    } else if (error.isFatal() || error.code() == ErrorCode.INVALID_REQUEST) {
      throw error.toException("receiving as group '" + group + "'");
    } else if (error.isError()) {
      throw new IOException(error.describe());
    }
  }

  /// Makes sure that the group has state for all partitions of a topic. If it lacks some, a member
  /// joins until the coordinator has created it, and leaves again.
  public void subscribe(String topic, Predicate<TopicView> isSubscribed)
      throws InterruptedException {
    TopicView view = cluster.metadata().describe(topic, cluster.patience());
    if (isSubscribed.test(view)) {
      return;
    }
    Attempts attempts =
        cluster.attempts(
            cluster.requestDeadline(),
            "subscribing group '" + group + "' to topic '" + topic + "'");

    AtomicReference<@Nullable ClientException> failure = new AtomicReference<>();
    ShareMember member =
        new ShareMember(
            cluster,
            new QueueSettings(
                group, List.of(topic), 1, 0, MAX_BYTES, Duration.ZERO, cause -> false),
            newMemberId(),
            new ShareMember.Owner() {
              @Override
              public void update(SortedMap<Uuid, List<Integer>> assignment) {}

              @Override
              public void failed(ClientException reason) {
                failure.set(reason);
              }
            });
    Tasks.Task heartbeats = cluster.host().tasks().start("subscription of " + group, member::run);
    try {
      while (!isSubscribed.test(view)) {
        ClientException reason = failure.get();
        if (reason != null) {
          throw reason;
        }
        attempts.waitAfter("the group has no state for some partitions yet", null);
      }
      attempts.succeed();
    } finally {
      member.leave();
      heartbeats.join();
    }
  }

  /// Acknowledges records, and returns when that is stored. Returns the locks for which it has
  /// failed, each with the reason. Those of one member and partition fail together.
  @CanIgnoreReturnValue
  public Map<Lock, ClientException> acknowledge(Map<Lock, AcknowledgeType> all) {
    Map<Lock, SortedMap<Long, AcknowledgeType>> together = new LinkedHashMap<>();
    all.forEach(
        (lock, type) ->
            together
                .computeIfAbsent(new Lock(lock.partition, 0, lock.member), key -> new TreeMap<>())
                .put(lock.offset, type));
    Map<Lock, ClientException> failed = new LinkedHashMap<>();
    together.forEach(
        (owner, types) -> {
          try {
            acknowledge(owner.partition, owner.member, types);
          } catch (ClientException e) {
            types
                .keySet()
                .forEach(offset -> failed.put(new Lock(owner.partition, offset, owner.member), e));
          }
        });
    return failed;
  }

  private void acknowledge(
      TopicPartition partition, String member, SortedMap<Long, AcknowledgeType> types) {
    String what = "acknowledging records of " + partition + " as group '" + group + "'";
    TopicView topic = cluster.metadata().describe(partition.topic(), cluster.patience());
    List<ShareAcknowledgeRequest.AcknowledgementBatch> batches = new ArrayList<>();
    types.forEach(
        (offset, type) ->
            batches.add(
                new ShareAcknowledgeRequest.AcknowledgementBatch(
                    offset, offset, List.of(type.code()), List.of())));
    var part =
        new ShareAcknowledgeRequest.AcknowledgePartition(
            topic.named(partition.partition()).partition(), batches, List.of());
    ShareAcknowledgeRequest request =
        ShareAcknowledgeRequest.builder()
            .groupId(group)
            .memberId(member)
            .shareSessionEpoch(Sessionless.EPOCH)
            .isRenewAck(types.containsValue(AcknowledgeType.RENEW))
            .topics(
                List.of(
                    new ShareAcknowledgeRequest.AcknowledgeTopic(
                        topic.id(), List.of(part), List.of())))
            .build();
    Attempts attempts = cluster.attempts(cluster.requestDeadline(), what);
    while (true) {
      Node leader = cluster.leader(partition);
      Refusal result =
          leader == null
              ? new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, null)
              : send(leader, request, what);
      if (!result.isError()) {
        attempts.succeed();
        return;
      } else if (!result.isMoved()) {
        throw result.toException(what);
      }
      // The metadata may be older than the delivery.
      cluster.metadata().refresh();
      attempts.waitAfter(result.describe(), null);
    }
  }

  private Refusal send(Node leader, ShareAcknowledgeRequest request, String what) {
    try {
      var response =
          (ShareAcknowledgeResponse)
              cluster.once(
                  leader.endpoint(),
                  VersionedRequest.of(ApiKey.SHARE_ACKNOWLEDGE, ShareSession.VERSION, request));
      return response.responses().stream()
          .flatMap(topic -> topic.partitions().stream())
          .map(data -> Refusal.of(data.errorCode(), data.errorMessage()))
          .findFirst()
          .orElse(Refusal.of(response.errorCode(), response.errorMessage()));
    } catch (IOException e) {
      cluster.metadata().refresh();
      throw new ClientException.TimedOut(what + ": " + e.getMessage(), true, e);
    }
  }
}
