package io.millrace.host.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

class AlarmsTest {
  private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Alarms alarms = new Alarms();

  private void await(ReentrantLock lock, long nanos) throws InterruptedException {
    lock.lock();
    try {
      alarms.await(lock, lock.newCondition(), nanos);
    } finally {
      lock.unlock();
    }
  }

  @Test
  void aWaitEndsAlthoughRoundsHaveFailed() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    @SuppressWarnings("serial")
    ReentrantLock failsTwice =
        new ReentrantLock() {
          @Override
          public boolean tryLock() {
            return switch (attempts.incrementAndGet()) {
              case 1 -> throw new StackOverflowError();
              case 2 -> throw new IllegalStateException();
              default -> super.tryLock();
            };
          }
        };

    await(failsTwice, SHORT_NANOS);

    assertThat(attempts).hasValueGreaterThan(2);
  }

  @Test
  void aShortWaitEndsBeforeALongerOneThatBeganEarlier() throws Exception {
    ReentrantLock lock = new ReentrantLock();
    Thread longer =
        Thread.ofVirtual()
            .start(
                () -> {
                  try {
                    await(lock, Long.MAX_VALUE);
                  } catch (InterruptedException e) {
                    // The test has ended.
                  }
                });

    for (int i = 0; i < 5; i++) {
      await(new ReentrantLock(), SHORT_NANOS);
    }

    assertThat(longer.isAlive()).isTrue();
    longer.interrupt();
    longer.join();
  }
}
