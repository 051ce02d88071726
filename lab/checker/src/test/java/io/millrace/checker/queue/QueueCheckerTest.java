package io.millrace.checker.queue;

import static io.millrace.checker.queue.Delivery.UNKNOWN;
import static io.millrace.checker.queue.Verdict.ACCEPT;
import static io.millrace.checker.queue.Verdict.REJECT;
import static io.millrace.checker.queue.Verdict.RELEASE;
import static io.millrace.checker.queue.Verdict.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Anomaly.Kind;
import io.millrace.checker.Report;
import io.millrace.checker.queue.QueueRules.Order;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Small histories for each anomaly, and similar ones that are valid. Each request takes 1 ms, and
/// begins 1 ms after the last one. The delivery limit is 3.
class QueueCheckerTest {
  private static final long MILLI = 1_000_000;
  private static final Duration LOCK = Duration.ofMillis(100);

  private final List<Message> log = new ArrayList<>();
  private QueueHistory history = history(Order.NONE, 0, true);
  private long nowMs = 1_000;

  private static QueueHistory history(Order order, long backoffMs, boolean hasDeadLetters) {
    return new QueueHistory(
        new QueueRules(order, 3, LOCK, backoffMs, 3 * backoffMs / 2, hasDeadLetters));
  }

  private Span next() {
    nowMs += 2;
    return new Span((nowMs - 1) * MILLI, nowMs * MILLI, nowMs - 1, nowMs);
  }

  private void produce(@Nullable String key) {
    produce(key, Map.of("trace", "t"));
  }

  private void produce(@Nullable String key, Map<String, String> headers) {
    Message message = new Message(key, "value " + log.size(), headers);
    history.produced(0, message);
    history.stored(new Place(0, log.size()), message);
    log.add(message);
  }

  private void schedule(long dueMs) {
    produce("k", Map.of(Message.DELIVER_AT, Long.toString(dueMs)));
  }

  private Delivery get(int offset, int count) {
    return get(1, offset, count, UNKNOWN);
  }

  private Delivery get(int member, int offset, int count, int leaderEpoch) {
    Delivery delivery =
        new Delivery(
            new Place(0, offset),
            log.get(offset),
            count,
            "m" + member,
            member,
            leaderEpoch,
            next());
    history.delivered(delivery);
    return delivery;
  }

  private void ok(Delivery delivery, Verdict verdict) {
    Span span = next();
    Request request = new Request(span.startNanos());
    history.acknowledging(delivery, verdict, request);
    request.succeed(span);
  }

  private void unanswered(Delivery delivery, Verdict verdict) {
    history.acknowledging(delivery, verdict, new Request(next().startNanos()));
  }

  private void redrive(boolean succeeds) {
    Span span = next();
    Request request = new Request(span.startNanos());
    if (succeeds) {
      request.succeed(span);
    }
    history.redriven(new Place(0, 0), request);
  }

  private void letter(String reason, int count) {
    letter(log.getFirst(), reason, count);
  }

  /// Writes a dead letter for offset 0.
  private void letter(Message copy, String reason, int count) {
    Map<String, String> headers = new TreeMap<>(copy.headers());
    headers.put("__dlq.errors.partition", "0");
    headers.put("__dlq.errors.offset", "0");
    headers.put("__dlq.errors.delivery.count", Integer.toString(count));
    headers.put("millrace.dlq.reason", reason);
    history.deadLetter(new Message(copy.key(), copy.value(), headers), next().minClockMs());
  }

  private void expect(Kind... kinds) {
    Report report = QueueChecker.check(history);
    assertThat(report.anomalies().stream().map(Anomaly::kind).distinct())
        .as(report.toString())
        .containsExactlyInAnyOrder(kinds);
  }

  @Test
  void anAcknowledgedRecordMustBeInTheLog() {
    history.produced(0, new Message(null, "gone", Map.of()));
    expect(Kind.LOST_WRITE);
  }

  @Test
  void aRecordIsLostUnlessItMayBeAccepted() {
    produce(null);
    ok(get(0, 1), RELEASE);
    expect(Kind.LOST_RECORD);
    unanswered(get(0, 2), ACCEPT);
    expect();
  }

  @Test
  void withoutDeadLettersUnseenDeliveriesMayExhaustARecord() {
    history = history(Order.NONE, 0, false);
    produce(null);
    get(0, 1);
    history.fetching();
    history.fetching();
    expect();
    history.fetchAnswered();
    expect(Kind.LOST_RECORD);
    unanswered(get(0, 2), REJECT);
    expect();
  }

  @Test
  void theLagMustEndAtZero() {
    history.finalLag(0, 0);
    expect();
    history.finalLag(1, 1);
    expect(Kind.LAG_REMAINS);
  }

  @Test
  void aRejectedRecordNeedsADeadLetter() {
    produce("k");
    ok(get(0, 1), REJECT);
    expect(Kind.LOST_DEAD_LETTER);
    letter("rejected", 1);
    expect();
  }

  @Test
  void soDoesOneThatIsReleasedAtTheLimit() {
    produce("k");
    ok(get(0, 3), RELEASE);
    expect(Kind.LOST_DEAD_LETTER);
    letter("released", 3);
    expect();
  }

  @Test
  void aDeadLetterKeepsTheHeaders() {
    produce("k");
    ok(get(0, 1), REJECT);
    letter(new Message("k", "value 0", Map.of()), "rejected", 1);
    expect(Kind.CORRUPT_DEAD_LETTER);
  }

  @Test
  void aDeadLetterMayRenameTheDeliveryTime() {
    schedule(5);
    ok(get(0, 1), REJECT);
    letter(new Message("k", "value 0", Map.of("millrace.dlq.deliver.at", "5")), "rejected", 1);
    expect();
  }

  @Test
  void aDeadLetterNeedsARejection() {
    produce(null);
    Delivery delivery = get(0, 1);
    letter("rejected", 1);
    expect(Kind.UNFOUNDED_DEAD_LETTER);
    unanswered(delivery, REJECT);
    expect();
  }

  @Test
  void orTheDeliveryLimit() {
    produce(null);
    letter("lock_expired", 2);
    expect(Kind.UNFOUNDED_DEAD_LETTER);
  }

  @Test
  void onlyAFaultRepeatsADeadLetter() {
    produce(null);
    letter("consumer_closed", 3);
    long betweenMs = nowMs;
    letter("consumer_closed", 3);
    history.faultsBegin(nowMs);
    expect(Kind.DUPLICATE_DEAD_LETTER);
    history.faultsBegin(betweenMs);
    expect();
  }

  @Test
  void anAcceptedRecordHasNoDeadLetter() {
    produce(null);
    unanswered(get(0, 1), ACCEPT);
    letter("lock_expired", 3);
    expect();
    ok(get(0, 2), ACCEPT);
    expect(Kind.ACCEPTED_AND_DEAD);
  }

  @Test
  void anAbortedRecordIsNotDelivered() {
    log.add(new Message(null, "aborted", Map.of()));
    ok(get(0, 1), ACCEPT);
    expect(Kind.PHANTOM_DELIVERY);
  }

  @Test
  void aDeposedLeaderMayDeliverAFinishedRecordButNotFinishIt() {
    produce(null);
    ok(get(1, 0, 1, 5), ACCEPT);
    unanswered(get(2, 0, 1, 4), ACCEPT);
    Delivery ofUnknownLeader = get(2, 0, 1, UNKNOWN);
    ok(ofUnknownLeader, RENEW);
    expect();
    ok(ofUnknownLeader, ACCEPT);
    expect(Kind.FINISHED_TWICE, Kind.REDELIVERED);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6})
  void noOtherLeaderDeliversAFinishedRecord(int leaderEpoch) {
    produce(null);
    ok(get(1, 0, 1, 5), ACCEPT);
    get(2, 0, 2, leaderEpoch);
    expect(Kind.REDELIVERED);
  }

  @Test
  void aRedriveBeginsAnotherLife() {
    produce(null);
    ok(get(0, 2), REJECT);
    letter("rejected", 2);
    redrive(true);
    expect(Kind.LOST_REDRIVE);
    ok(get(0, 1), ACCEPT);
    expect();
    ok(get(0, 2), ACCEPT);
    expect(Kind.FINISHED_TWICE, Kind.REDELIVERED);
  }

  @Test
  void anUnansweredRedriveMayTakeEffectLateOrNever() {
    produce(null);
    redrive(false);
    ok(get(0, 1), ACCEPT);
    expect();
    ok(get(0, 1), ACCEPT);
    expect();
    ok(get(0, 1), ACCEPT);
    expect(Kind.FINISHED_TWICE);
  }

  @Test
  void aCountRepeatsOnlyIfItsReleaseWasNotStored() {
    produce(null);
    unanswered(get(0, 1), RELEASE);
    ok(get(0, 1), RELEASE);
    expect(Kind.LOST_RECORD);
    ok(get(0, 1), ACCEPT);
    expect(Kind.COUNT_WENT_BACK);
  }

  @Test
  void noCountExceedsTheLimit() {
    produce(null);
    unanswered(get(0, 3), ACCEPT);
    expect();
    get(0, 4);
    expect(Kind.BEYOND_LIMIT);
  }

  @Test
  void ofTwoHoldersOnlyOneAcknowledges() {
    produce(null);
    Delivery first = get(1, 0, 1, UNKNOWN);
    ok(get(2, 0, 1, UNKNOWN), RELEASE);
    unanswered(first, ACCEPT);
    expect();
    ok(first, ACCEPT);
    expect(Kind.HELD_TWICE);
  }

  @Test
  void aLockHoldsWhileItsSessionLasts() {
    produce(null);
    get(1, 0, 1, 5);
    unanswered(get(2, 0, 2, 5), ACCEPT);
    expect();
    history.sessionOpen(1, next().startNanos());
    expect(Kind.HELD_TWICE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLockExpiresUnlessItIsRenewed(boolean renews) {
    produce(null);
    Delivery first = get(1, 0, 1, 5);
    nowMs += 60;
    if (renews) {
      ok(first, RENEW);
    }
    nowMs += 60;
    ok(get(2, 0, 2, 5), ACCEPT);
    history.sessionOpen(1, next().startNanos());
    expect(renews ? new Kind[] {Kind.HELD_TWICE} : new Kind[0]);
  }

  @Test
  void aNewLeaderOrAnUnansweredReleaseEndsALock() {
    produce(null);
    get(1, 0, 1, 5);
    unanswered(get(2, 0, 1, 6), RELEASE);
    ok(get(3, 0, 2, 6), ACCEPT);
    history.sessionOpen(1, next().startNanos());
    history.sessionOpen(2, next().startNanos());
    expect();
  }

  @Test
  void aRecordWaitsOnlyForItsKey() {
    history = history(Order.KEY, 0, true);
    Stream.of("a", null, "b", null, "a").forEach(this::produce);
    ok(get(3, 1), ACCEPT);
    ok(get(2, 1), ACCEPT);
    ok(get(1, 1), ACCEPT);
    unanswered(get(0, 1), ACCEPT);
    ok(get(4, 1), ACCEPT);
    expect();
    // So the first acknowledgement had no effect.
    ok(get(0, 2), ACCEPT);
    expect(Kind.KEY_ORDER);
  }

  @Test
  void aRecordWaitsForAHeldOneWithItsKey() {
    history = history(Order.KEY, 0, true);
    produce("a");
    produce("a");
    Delivery first = get(0, 1);
    ok(get(1, 1), ACCEPT);
    unanswered(first, ACCEPT);
    expect(Kind.KEY_ORDER);
  }

  @Test
  void aDeadOrRedrivenRecordHoldsUpNoOther() {
    history = history(Order.KEY, 0, true);
    produce("a");
    produce("a");
    get(0, 3);
    ok(get(1, 1), ACCEPT);
    letter("lock_expired", 3);
    redrive(true);
    ok(get(0, 1), ACCEPT);
    expect();
  }

  @ParameterizedTest
  @EnumSource(names = {"KEY", "KEY_UNLESS_SCHEDULED"})
  void aScheduledRecordTakesItsPlaceWhenItIsDue(Order order) {
    history = history(order, 0, true);
    schedule(2_000);
    produce("k");
    produce("k");
    ok(get(1, 1), ACCEPT);
    expect(Kind.LOST_RECORD);
    nowMs = 2_000;
    ok(get(2, 1), ACCEPT);
    ok(get(0, 1), ACCEPT);
    expect(order == Order.KEY ? new Kind[] {Kind.KEY_ORDER} : new Kind[0]);
  }

  @Test
  void noRecordComesBeforeItsTime() {
    schedule(1_002);
    schedule(1_007);
    ok(get(0, 1), ACCEPT);
    expect(Kind.LOST_RECORD);
    ok(get(1, 1), ACCEPT);
    expect(Kind.EARLY_DELIVERY);
  }

  @ParameterizedTest
  @CsvSource({"1, 97, false", "1, 96, true", "2, 147, false", "2, 146, true"})
  void theBackoffDoublesUpToItsMaximum(int count, int pauseMs, boolean isEarly) {
    history = history(Order.NONE, 100, true);
    produce(null);
    ok(get(0, count), RELEASE);
    nowMs += pauseMs;
    ok(get(0, count + 1), ACCEPT);
    expect(isEarly ? new Kind[] {Kind.EARLY_RETRY} : new Kind[0]);
  }

  @Test
  void anUnansweredReleaseNeedsNoBackoff() {
    history = history(Order.NONE, 100, true);
    produce(null);
    unanswered(get(0, 1), RELEASE);
    ok(get(0, 2), ACCEPT);
    expect();
  }
}
