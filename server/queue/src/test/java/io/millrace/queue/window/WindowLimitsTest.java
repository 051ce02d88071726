package io.millrace.queue.window;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.share.StateRange;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What happens at each limit of a window.
final class WindowLimitsTest {
  private static final long KEY = 7;

  @ParameterizedTest
  @CsvSource({
    "share.partition.max.unfinished.records, 3",
    "share.partition.max.unfinished.bytes, 30"
  })
  void aHotKeyFillsTheWindowAndIsNamed(String limit, String value) {
    TestWindow queue = new TestWindow("share.order", "key", limit, value);
    IntStream.range(0, 3).forEach(_ -> queue.append(1, KEY, -1));
    queue.append(1, KEY + 1, -1);
    assertThat(queue.fetch("a", 10)).containsOnlyKeys(0L);
    assertThat(queue.status().fullLimit()).isEqualTo(limit);
    assertThat(queue.status().blocker())
        .isEqualTo(new WindowStatus.Blocker(0, RecordState.ACQUIRED, (short) 1, "a", 31_000, 2));
    queue.acknowledge("a", 0, 0, Acknowledgement.Type.ACCEPT);
    assertThat(queue.fetch("a", 10)).as("before it is stored").isEmpty();
    queue.store();
    assertThat(queue.fetch("a", 10)).containsOnlyKeys(1L, 3L);
  }

  @Test
  void laterRecordsWaitWhileTheScheduleIsFull() {
    TestWindow queue = new TestWindow("share.partition.max.scheduled.records", "2");
    queue.append(1, Run.NO_KEY, 9_000);
    queue.append(1, Run.NO_KEY, 5_000);
    queue.append(1, Run.NO_KEY, -1);
    assertThat(queue.fetch("a", 10)).isEmpty();
    assertThat(queue.status().fullLimit()).isEqualTo("share.partition.max.scheduled.records");
    assertThat(queue.window.nextEvent(queue.now()).remainingNanos(queue.now().nanos()))
        .isEqualTo(4_000_000_000L);
    queue.nowMs = 5_000;
    assertThat(queue.fetch("a", 10)).containsOnlyKeys(1L, 2L);
  }

  @Test
  void locksAreLimitedWithoutTheDistance() {
    TestWindow queue =
        new TestWindow("share.window", "unfinished", "share.partition.max.record.locks", "100");
    queue.append(500, Run.NO_KEY, -1);
    assertThat(queue.fetch("a", 60)).hasSize(60);
    assertThat(queue.fetch("b", 60)).hasSize(40);
    assertThat(queue.status().fullLimit()).isEqualTo("share.partition.max.record.locks");
  }

  @Test
  void recordsAreNotReadWhileTooManyChangesAreUnstored() {
    TestWindow queue = new TestWindow("share.window", "unfinished");
    // Each record follows a transaction marker.
    LongStream.range(0, 25_000)
        .forEach(i -> queue.log.add(new Found(2 * i + 1, 2 * i + 1, Run.NO_KEY, -1)));
    queue.read();
    assertThat(queue.status().unread()).isEqualTo(10_000);
    queue.store();
    queue.read();
    assertThat(queue.status().unread()).isZero();
  }

  @Test
  void waitingRecordsThatTheLogLosesAreCounted() {
    TestWindow queue = new TestWindow("share.order", "key");
    queue.append(1, KEY, -1);
    queue.append(1, KEY, -1);
    queue.append(1, Run.NO_KEY, 9_000);
    queue.append(1, KEY, -1);
    queue.append(1, KEY, -1);
    assertThat(queue.fetch("a", 10)).containsOnlyKeys(0L);
    queue.window.startAt(3);
    assertThat(queue.losses.take()).containsExactly(new Loss(Loss.Cause.DELETED, 2, 1, 2));
    assertThat(queue.fetch("b", 10)).as("the held record keeps its key").isEmpty();
    queue.acknowledge("a", 0, 0, Acknowledgement.Type.RELEASE);
    queue.store();
    queue.window.startAt(3);
    queue.window.dropMissing(3, 3);
    queue.nowMs = 9_000;
    assertThat(queue.fetch("b", 10)).containsOnlyKeys(4L);
    assertThat(queue.losses.take())
        .containsExactly(
            new Loss(Loss.Cause.DELETED, 1, 0, 0), new Loss(Loss.Cause.MISSING, 1, 3, 3));
    queue.store();
    assertThat(queue.load().status(5, false, queue.now()).expired()).isEqualTo(4);
  }

  @Test
  void aNewLeaderKnowsOfHeldAndDeadRecordsThatTheLogHasLost() {
    TestWindow queue = new TestWindow("errors.deadletterqueue.topic.name", "dlq");
    queue.append(4, Run.NO_KEY, -1);
    queue.fetch("a", 2);
    queue.acknowledge("a", 1, 1, Acknowledgement.Type.REJECT);
    queue.window.startAt(4);
    queue.store();
    queue.window = queue.load();
    queue.window.startAt(4);
    assertThat(queue.window.deadRecords(0, 9)).extracting(StateRange::first).containsExactly(1L);
    assertThat(queue.losses.take()).containsExactly(new Loss(Loss.Cause.DELETED, 1, 0, 0));
    assertThat(queue.status().expired()).isEqualTo(3);
  }

  @Test
  void aRecordThatReturnsBelowTheLogStartIsGivenUp() {
    TestWindow queue = new TestWindow();
    queue.append(3, Run.NO_KEY, -1);
    queue.fetch("a", 2);
    queue.acknowledge("a", 0, 0, Acknowledgement.Type.ACCEPT);
    queue.store();
    queue.window.startAt(2);
    queue.window.revoke("a");
    queue.reopen(0);
    queue.window.startAt(2);
    assertThat(queue.losses.take()).containsExactly(new Loss(Loss.Cause.DELETED, 2, 0, 1));
    assertThat(queue.fetch("a", 9)).containsOnlyKeys(2L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aScheduledOrRedrivenRecordStallsNothingAtANewLeader(boolean isScheduled) {
    TestWindow queue = new TestWindow("share.partition.max.record.locks", "100");
    queue.append(1, Run.NO_KEY, isScheduled ? 9_000 : -1);
    queue.append(200, Run.NO_KEY, -1);
    for (var got = queue.fetch("a", 50); !got.isEmpty(); got = queue.fetch("a", 50)) {
      got.keySet().forEach(each -> queue.acknowledge("a", each, each, Acknowledgement.Type.ACCEPT));
      queue.store();
    }
    if (!isScheduled) {
      queue.reopen(0);
      queue.store();
    }
    queue.nowMs = 9_000;
    queue.window = queue.load();
    queue.append(1, Run.NO_KEY, -1);
    assertThat(queue.fetch("a", 1)).containsOnlyKeys(0L);
    assertThat(queue.fetch("b", 1)).containsOnlyKeys(201L);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5, 10})
  void aRecordThatCrashesItsConsumerDiesAlone(int limit) {
    TestWindow queue = new TestWindow("share.delivery.count.limit", String.valueOf(limit));
    queue.append(40, Run.NO_KEY, -1);
    for (var got = queue.fetch("a", 500); !got.isEmpty(); got = queue.fetch("a", 500)) {
      if (got.containsKey(17L)) {
        queue.window.release("a", queue.now());
      } else {
        got.keySet()
            .forEach(each -> queue.acknowledge("a", each, each, Acknowledgement.Type.ACCEPT));
      }
      queue.store();
    }
    assertThat(queue.losses.take()).containsExactly(new Loss(Loss.Cause.EXHAUSTED, 1, 17, 17));
  }

  @Test
  void aDeadRecordIsReportedIfItsGroupGivesUpTheDeadLetterTopic() {
    TestWindow queue =
        new TestWindow(
            "errors.deadletterqueue.topic.name", "dlq", "share.delivery.count.limit", "2");
    queue.append(1, Run.NO_KEY, -1);
    for (int i = 0; i < 2; i++) {
      queue.fetch("a", 1);
      queue.acknowledge("a", 0, 0, Acknowledgement.Type.RELEASE);
      queue.store();
    }
    assertThat(queue.window.hasDeadRecords()).isTrue();
    queue.window.setPolicy(new TestWindow().policy);
    queue.window.finishDead(0);
    assertThat(queue.losses.take()).containsExactly(new Loss(Loss.Cause.EXHAUSTED, 1, 0, 0));
  }

  @Test
  void locksBeginWhenTheFetchHasReadItsBatches() {
    TestWindow queue = new TestWindow();
    queue.append(1, Run.NO_KEY, -1);
    queue.read();
    Acquisition slow =
        queue.window.acquire("a", new Acquisition.Limits(9, true, 0, true), queue.now());
    slow.take(0, 0);
    queue.nowMs += 60_000;
    queue.window.advance(queue.now());
    assertThat(slow.finish(queue.now())).containsExactly(new Acquired(0, 0, (short) 1));
    queue.nowMs += 29_000;
    assertThat(queue.acknowledge("a", 0, 0, Acknowledgement.Type.ACCEPT)).isTrue();
  }

  @Test
  void theBackoffDoublesUpToItsMaximumPlusJitter() {
    QueuePolicy.Retries retries = new QueuePolicy.Retries(10_000, 100, 1_000);
    assertThat(IntStream.of(1, 2, 3, 4, 5, 9_999).mapToLong(count -> retries.delayMs(count, 0)))
        .containsExactly(100L, 200L, 400L, 800L, 1_000L, 1_000L);
    assertThat(retries.delayMs(1, 0.999)).isEqualTo(119);
  }
}
