package io.millrace.queue.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.queue.partition.Waiters;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ActivePartitionsTest {
  private static final int COUNT = ActivePartitions.MIN_PARTITIONS;
  private static final long IDLE = ActivePartitions.MIN_IDLE.toNanos();

  private final ActivePartitions<Integer> active = new ActivePartitions<>();
  private final Waiters waiters = new Waiters();

  @BeforeEach
  void findOneEmpty() {
    IntStream.range(0, COUNT).forEach(active::add);
    active.noteEmpty(3, waiters, 0, 0);
  }

  @Test
  void eachPartitionComesFirstInTurn() {
    for (int i = 0; i < 2 * COUNT; i++) {
      assertThat(active.nextOrder(0)).hasSize(COUNT).startsWith(i % COUNT);
    }
  }

  @Test
  void anIdlePartitionIsLeftOutUntilItChanges() {
    active.noteEmpty(3, waiters, 0, IDLE - 1);
    assertThat(active.nextOrder(IDLE)).contains(3);
    active.noteEmpty(3, waiters, 0, IDLE);
    AtomicInteger calls = new AtomicInteger();
    assertThat(active.watch(calls::incrementAndGet)).doesNotContain(3);

    waiters.noteChange();

    assertThat(calls).hasValue(1);
    assertThat(active.nextOrder(IDLE)).contains(3);
  }

  @Test
  void aChangeDuringTheLookKeepsItActive() {
    waiters.noteChange();
    active.noteEmpty(3, waiters, 0, IDLE);

    assertThat(active.nextOrder(IDLE)).contains(3);
  }

  @Test
  void aReviewLooksAtItOnce() {
    long later = IDLE + ActivePartitions.REVIEW_INTERVAL.toNanos() + 1;
    active.noteEmpty(3, waiters, 0, IDLE);

    assertThat(active.nextOrder(later)).contains(3);
    active.noteEmpty(3, waiters, 0, later);
    assertThat(active.nextOrder(later)).doesNotContain(3);
  }

  @Test
  void aForgottenPartitionDoesNotReturn() {
    active.noteEmpty(3, waiters, 0, IDLE);
    active.remove(3);
    waiters.noteChange();

    assertThat(active.nextOrder(2 * IDLE)).hasSize(COUNT - 1);
  }
}
