package io.millrace.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.client.StoppedClock;
import io.millrace.client.cluster.Node;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Net;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The requests of a member, with a clock that stands still. A lane without a request would wait,
/// which that clock refuses.
final class DispatcherTest {
  private static final Refusal NOT_HELD = new Refusal(ErrorCode.INVALID_RECORD_STATE, null);

  private final StoppedClock clock = new StoppedClock();
  private Dispatcher dispatcher = dispatcher(1, 1);

  private static QueuePartition partition(int index) {
    return new QueuePartition(new Uuid(1, 1), new TopicPartition("jobs", index));
  }

  private Dispatcher dispatcher(int concurrency, long limit) {
    return new Dispatcher(
        clock,
        new QueueSettings(
            "g", List.of("jobs"), concurrency, limit, 1 << 20, Duration.ZERO, e -> false));
  }

  /// Returns a lane for each broker. Each broker leads the partition with its id.
  private List<Lane> start(int brokers, int concurrency) {
    dispatcher = dispatcher(concurrency, Long.MAX_VALUE);
    Map<Node, SortedSet<QueuePartition>> routes = new LinkedHashMap<>();
    for (int id = 0; id < brokers; id++) {
      routes.put(
          new Node(id, new Net.Endpoint("127.0.0.1", 1 + id), null),
          new TreeSet<>(List.of(partition(id))));
    }
    return dispatcher.route(routes);
  }

  private Exchange next(Lane lane) throws InterruptedException {
    return Objects.requireNonNull(dispatcher.awaitExchange(lane, true));
  }

  private void assertWaits(Lane lane) {
    assertThatIllegalStateException().isThrownBy(() -> next(lane));
  }

  /// Responds with these records, and returns the jobs that start.
  @CanIgnoreReturnValue
  private List<Dispatcher.Job> respond(
      Lane lane, Exchange request, Refusal acknowledged, long... offsets) {
    QueuePartition partition = partition(lane.node.id());
    List<Held> acquired =
        LongStream.of(offsets)
            .mapToObj(
                offset ->
                    Held.of(
                        partition,
                        new StoredRecord<>(
                            "jobs", partition.index(), offset, 0, 0, null, null, List.of()),
                        1))
            .toList();
    var part =
        new SessionResponse.Part(
            partition, acknowledged, Refusal.NONE, -1, -1, ByteBuffer.allocate(0), List.of());
    dispatcher.complete(
        lane,
        request,
        new SessionResponse(Refusal.NONE, 0, 40_000, List.of(part)),
        acquired,
        Duration.ZERO);
    return dispatcher.startJobs();
  }

  private void accept(Dispatcher.Job job, Duration took) {
    dispatcher.finish(job, AcknowledgeType.ACCEPT, took.toNanos());
  }

  private static List<String> acknowledgements(Exchange request) {
    return request.acknowledgements().values().stream()
        .flatMap(List::stream)
        .map(each -> each.type() + " " + each.held().first)
        .toList();
  }

  @Test
  void aFetchWaitsAtTheBrokerOnlyWhileNoHandlerRuns() throws Exception {
    Lane lane = start(1, 3).getFirst();
    Exchange first = next(lane);
    assertThat(first.maxRecords()).isEqualTo(3);
    assertThat(first.maxWait()).isPositive();
    Dispatcher.Job job = respond(lane, first, Refusal.NONE, 0).getFirst();
    Exchange second = next(lane);
    assertThat(second.maxRecords()).isEqualTo(2);
    assertThat(second.maxWait()).isZero();
    respond(lane, second, Refusal.NONE);
    assertWaits(lane);
    accept(job, Duration.ofSeconds(1));
    Exchange third = next(lane);
    assertThat(acknowledgements(third)).containsExactly("ACCEPT 0");
    assertThat(third.maxRecords()).isEqualTo(3);
    assertThat(third.maxWait()).isPositive();
  }

  @Test
  void brokersTakeTurnsForOneHandler() throws Exception {
    List<Lane> lanes = start(2, 1);
    Lane busy = lanes.getFirst();
    Lane other = lanes.getLast();
    Exchange first = next(busy);
    assertThat(first.maxWait()).isZero();
    assertWaits(other);
    accept(respond(busy, first, Refusal.NONE, 0).getFirst(), Duration.ofSeconds(1));
    assertThat(next(busy).maxRecords()).isZero();
    assertThat(next(other).maxRecords()).isOne();
  }

  @Test
  void aBrokerThatHangsLosesItsReservation() throws Exception {
    List<Lane> lanes = start(2, 1);
    assertThat(next(lanes.getFirst()).maxRecords()).isOne();
    assertWaits(lanes.getLast());
    clock.sleep(Duration.ofSeconds(2));
    assertThat(next(lanes.getLast()).maxRecords()).isOne();
  }

  @Test
  void aRecordAcquiredAheadIsGivenBackIfItsHandlerDoesNotComeFree() throws Exception {
    Lane lane = start(1, 1).getFirst();
    accept(respond(lane, next(lane), Refusal.NONE, 0).getFirst(), Duration.ofMillis(1));
    Exchange ahead = next(lane);
    assertThat(ahead.maxRecords()).isEqualTo(2);
    assertThat(respond(lane, ahead, Refusal.NONE, 1, 2)).hasSize(1);
    clock.sleep(Duration.ofSeconds(10));
    Exchange late = next(lane);
    assertThat(acknowledgements(late)).containsExactly("RENEW 1", "RELEASE 2");
    respond(lane, late, Refusal.NONE);
    assertWaits(lane);
  }

  @Test
  void oneLostLockDoesNotFailOtherAcknowledgements() throws Exception {
    Lane lane = start(1, 2).getFirst();
    Dispatcher.Job lost = respond(lane, next(lane), Refusal.NONE, 0).getFirst();
    Dispatcher.Job held = respond(lane, next(lane), Refusal.NONE, 1).getFirst();
    accept(lost, Duration.ofSeconds(1));
    accept(held, Duration.ofSeconds(1));
    respond(lane, next(lane), NOT_HELD);
    Exchange first = next(lane);
    assertThat(acknowledgements(first)).containsExactly("ACCEPT 0");
    respond(lane, first, NOT_HELD);
    Exchange second = next(lane);
    assertThat(acknowledgements(second)).containsExactly("ACCEPT 1");
    respond(lane, second, Refusal.NONE);
    assertThat(dispatcher.takeLosses(lane))
        .singleElement()
        .extracting(Loss::text)
        .asString()
        .contains("offset 0 has failed");
  }

  @Test
  void aRecordThatComesAgainIsNotHandledTwiceAtOnce() throws Exception {
    Lane lane = start(1, 2).getFirst();
    Dispatcher.Job job = respond(lane, next(lane), Refusal.NONE, 0).getFirst();
    assertThat(respond(lane, next(lane), Refusal.NONE, 0)).isEmpty();
    assertThat(dispatcher.takeLosses(lane))
        .extracting(Loss::kind)
        .containsExactly(ClientEvent.Kind.LOCK_LOST);
    accept(job, Duration.ofSeconds(1));
    assertThat(acknowledgements(next(lane))).containsExactly("ACCEPT 0");
  }
}
