package io.millrace.scenarios.queue;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.ClusterErrors;
import io.millrace.checker.queue.Delivery;
import io.millrace.checker.queue.Message;
import io.millrace.checker.queue.Place;
import io.millrace.checker.queue.Request;
import io.millrace.checker.queue.Span;
import io.millrace.checker.queue.Verdict;
import io.millrace.connection.ApiConnection;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ShareAcknowledgeResponse;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareFetchResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The share sessions of a [QueueMember] with one broker, one after another. It fetches records,
/// holds them for a while or for too long, renews their locks, and accepts, releases or rejects
/// them. Now and then it closes the session, or only the connection.
final class QueueSession {
  private static final Duration PAUSE = Duration.ofMillis(150);
  private static final int FINAL_EPOCH = -1;
  private static final byte BATCH_OPTIMIZED = 0;
  private static final byte RECORD_LIMIT = 1;

  /// The errors of a partition that Kafka's consumer survives.
  private static final Set<ErrorCode> FETCH_ERRORS =
      EnumSet.of(
          ErrorCode.NONE,
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          ErrorCode.UNKNOWN_TOPIC_ID,
          ErrorCode.KAFKA_STORAGE_ERROR,
          ErrorCode.UNKNOWN_SERVER_ERROR);

  private final QueueMember member;
  private final int broker;
  private final Net.Endpoint address;
  private final QueueSetup setup;
  private final QueueWitness witness;
  private final SortedMap<Place, Delivery> held = new TreeMap<>();

  /// The requests for the acknowledgements that await their response, by partition.
  private final Map<Integer, Request> pending = new TreeMap<>();

  private @Nullable ApiConnection connection;
  private int number;
  private int epoch;

  QueueSession(
      QueueMember member,
      int broker,
      Net.Endpoint address,
      QueueSetup setup,
      QueueWitness witness) {
    this.member = member;
    this.broker = broker;
    this.address = address;
    this.setup = setup;
    this.witness = witness;
  }

  void run(BooleanSupplier stopped) throws InterruptedException {
    while (!stopped.getAsBoolean() || epoch > 0) {
      try {
        List<Integer> wanted = stopped.getAsBoolean() ? List.of() : member.partitionsAt(broker);
        if (!wanted.isEmpty()) {
          work(wanted);
        } else if (epoch > 0) {
          close();
        } else {
          member.host.clock().sleep(PAUSE);
        }
      } catch (IOException e) {
        disconnect();
        member.partitionsAt(broker).forEach(partition -> member.forgetLeader(partition, broker));
      }
    }
    disconnect();
  }

  private int random(int bound) {
    return member.host.entropy().nextInt(bound);
  }

  private boolean isSlow() {
    return setup.has(QueueSetup.Feature.SLOW_MEMBERS);
  }

  private void work(List<Integer> wanted) throws IOException, InterruptedException {
    if (!held.isEmpty()) {
      member.host.clock().sleep(Duration.ofMillis(random(isSlow() ? 600 : 200)));
      switch (random(50)) {
        case 0 -> member.host.clock().sleep(setup.lock().plusMillis(random(500)));
        case 1, 2 -> renew(wanted);
        case 3 -> close();
        case 4 -> disconnect();
        default -> {}
      }
    }
    if (!held.isEmpty() && random(3) == 0) {
      acknowledge(decide(), epoch);
    }
    fetch(wanted, decide());
  }

  /// Holds the records for longer than one lock lasts.
  private void renew(List<Integer> wanted) throws IOException, InterruptedException {
    Duration most = setup.lock().multipliedBy(3).dividedBy(5);
    member.host.clock().sleep(most);
    SortedMap<Place, Verdict> verdicts = new TreeMap<>();
    held.keySet().forEach(place -> verdicts.put(place, Verdict.RENEW));
    if (random(2) == 0) {
      acknowledge(verdicts, epoch);
    } else {
      fetch(wanted, verdicts);
    }
    member.host.clock().sleep(most);
  }

  private void close() throws IOException {
    acknowledge(decide(), FINAL_EPOCH);
    reset();
  }

  private void reset() {
    held.clear();
    epoch = 0;
  }

  private void disconnect() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
    reset();
  }

  /// Chooses verdicts for most of the held records.
  private SortedMap<Place, Verdict> decide() {
    SortedMap<Place, Verdict> verdicts = new TreeMap<>();
    held.forEach(
        (place, delivery) -> {
          if (random(10) > 0) {
            verdicts.put(place, verdictOn(delivery));
          }
        });
    return verdicts;
  }

  /// Some records fail every time, and the others now and then.
  private Verdict verdictOn(Delivery delivery) {
    if (delivery.place().offset() % 17 == 5 && delivery.count() <= 5) {
      return Verdict.RELEASE;
    }
    int percent = random(100);
    return percent < 6 ? Verdict.REJECT : percent < 22 ? Verdict.RELEASE : Verdict.ACCEPT;
  }

  /// Records the acknowledgements of a request, and sends it.
  private ApiMessage call(ApiKey api, ApiMessage request, SortedMap<Place, Verdict> verdicts)
      throws IOException {
    pending.clear();
    verdicts.forEach(
        (place, verdict) ->
            witness.history.acknowledging(
                Objects.requireNonNull(
                    verdict == Verdict.RENEW ? held.get(place) : held.remove(place)),
                verdict,
                pending.computeIfAbsent(place.partition(), _ -> new Request(witness.nanos()))));
    // A patient member gets the responses that wait for a new share coordinator.
    Deadline deadline = member.host.clock().deadlineIn(Duration.ofSeconds(random(3) == 0 ? 6 : 2));
    if (connection == null) {
      connection = member.pool.connect(address, deadline);
    }
    return connection.call(api, api.highestStableVersion(), request, deadline);
  }

  /// Returns whether the session has accepted the request. One that arrives late on an earlier
  /// connection can disturb the session.
  private boolean isAccepted(short errorCode, long startNanos) {
    ErrorCode error = ErrorCode.forCode(errorCode);
    if (error == ErrorCode.SHARE_SESSION_NOT_FOUND
        || error == ErrorCode.INVALID_SHARE_SESSION_EPOCH) {
      reset();
      return false;
    }
    BrokerClient.check(errorCode);
    witness.history.sessionOpen(number, startNanos);
    epoch++;
    return true;
  }

  private void onAcknowledged(int partition, short errorCode, Span span) {
    Request request = pending.remove(partition);
    ErrorCode error = ErrorCode.forCode(errorCode);
    if (request != null && error == ErrorCode.NONE) {
      request.succeed(span);
    } else if (error != ErrorCode.NONE
        && error != ErrorCode.INVALID_RECORD_STATE
        && error != ErrorCode.INVALID_REQUEST) {
      // As in Kafka, an offset beyond all that a new leader has read is an invalid request.
      ClusterErrors.requireTemporary("an acknowledgement of " + member.id, error);
    }
  }

  private void acknowledge(SortedMap<Place, Verdict> verdicts, int sessionEpoch)
      throws IOException {
    long startNanos = witness.nanos();
    var request =
        ShareMessages.acknowledge(member.topicId(), verdicts)
            .memberId(member.id)
            .shareSessionEpoch(sessionEpoch)
            .build();
    var response = (ShareAcknowledgeResponse) call(ApiKey.SHARE_ACKNOWLEDGE, request, verdicts);
    if (isAccepted(response.errorCode(), startNanos)) {
      response.responses().stream()
          .flatMap(topic -> topic.partitions().stream())
          .forEach(
              each ->
                  onAcknowledged(
                      each.partitionIndex(), each.errorCode(), witness.since(startNanos, broker)));
    }
  }

  private void fetch(List<Integer> wanted, SortedMap<Place, Verdict> verdicts) throws IOException {
    number = epoch == 0 ? witness.nextNumber() : number;
    var builder =
        ShareMessages.fetch(member.topicId(), wanted, verdicts)
            .memberId(member.id)
            .shareSessionEpoch(epoch);
    ShareFetchRequest request =
        (verdicts.containsValue(Verdict.RENEW)
                ? builder.isRenewAck(true).maxBytes(0)
                : limited(builder))
            .build();
    long startNanos = witness.nanos();
    int[] epochs =
        IntStream.range(0, QueueSetup.PARTITIONS)
            .map(each -> witness.leaderEpoch(broker, each))
            .toArray();
    witness.history.fetching();
    var response = (ShareFetchResponse) call(ApiKey.SHARE_FETCH, request, verdicts);
    witness.history.fetchAnswered();
    if (!isAccepted(response.errorCode(), startNanos)) {
      return;
    }
    Span span = witness.since(startNanos, broker);
    int count = 0;
    for (var data :
        response.responses().stream().flatMap(topic -> topic.partitions().stream()).toList()) {
      int partition = data.partitionIndex();
      onAcknowledged(partition, data.acknowledgeErrorCode(), span);
      onFetchError(partition, ErrorCode.forCode(data.errorCode()));
      boolean isSameEpoch = epochs[partition] == witness.leaderEpoch(broker, partition);
      count += take(data, isSameEpoch ? epochs[partition] : Delivery.UNKNOWN, span);
    }
    if (request.shareAcquireMode() == RECORD_LIMIT && count > request.maxRecords()) {
      throw new AssertionError(
          "%d records are acquired, but the limit is %d".formatted(count, request.maxRecords()));
    }
  }

  private ShareFetchRequest.Builder limited(ShareFetchRequest.Builder fetch) {
    int maxRecords = 1 + random(isSlow() ? 4 : random(2) == 0 ? 8 : 60);
    return fetch
        .maxWaitMs(held.isEmpty() ? 500 : 50)
        .minBytes(random(10) == 0 ? 300 : 1)
        .maxBytes(random(10) == 0 ? 200 : 1 << 20)
        .maxRecords(maxRecords)
        .batchSize(maxRecords)
        .shareAcquireMode(isSlow() || random(2) == 0 ? RECORD_LIMIT : BATCH_OPTIMIZED);
  }

  private void onFetchError(int partition, ErrorCode error) {
    if (!FETCH_ERRORS.contains(error)) {
      throw new AssertionError("a fetch of " + member.id + " was answered " + error);
    } else if (error == ErrorCode.NOT_LEADER_OR_FOLLOWER || error == ErrorCode.UNKNOWN_TOPIC_ID) {
      member.forgetLeader(partition, broker);
    }
  }

  /// Holds the acquired records, and returns their number.
  private int take(ShareFetchResponse.PartitionData data, int leaderEpoch, Span span) {
    Map<Long, Message> records = ShareMessages.records(data);
    int count = 0;
    for (ShareFetchResponse.AcquiredRecords range : data.acquiredRecords()) {
      for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
        Place place = new Place(data.partitionIndex(), offset);
        Message message = records.get(offset);
        if (message == null) {
          // Kafka's consumer would report a gap, and so lose the record.
          throw new AssertionError(place + " is acquired, but the response lacks its record");
        }
        Delivery delivery =
            new Delivery(
                place, message, range.deliveryCount(), member.id, number, leaderEpoch, span);
        witness.history.delivered(delivery);
        held.put(place, delivery);
        count++;
      }
    }
    return count;
  }
}
