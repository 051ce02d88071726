package io.millrace.queue.window;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
    assertThat(queue.window.startAt(3)).isEqualTo(2);
    assertThat(queue.fetch("b", 10)).as("the held record keeps its key").isEmpty();
    queue.acknowledge("a", 0, 0, Acknowledgement.Type.RELEASE);
    queue.store();
    queue.window.dropCompacted(3, 3);
    queue.nowMs = 9_000;
    assertThat(queue.fetch("b", 10)).containsOnlyKeys(4L);
    assertThat(queue.status().expired()).isEqualTo(3);
  }

  @Test
  void theBackoffDoublesUpToItsMaximumPlusJitter() {
    QueuePolicy.Retries retries = new QueuePolicy.Retries(10_000, 100, 1_000);
    assertThat(IntStream.of(1, 2, 3, 4, 5, 9_999).mapToLong(count -> retries.delayMs(count, 0)))
        .containsExactly(100L, 200L, 400L, 800L, 1_000L, 1_000L);
    assertThat(retries.delayMs(1, 0.999)).isEqualTo(119);
  }
}
