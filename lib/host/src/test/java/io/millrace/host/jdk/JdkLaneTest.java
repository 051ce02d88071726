package io.millrace.host.jdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Lane;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class JdkLaneTest {
  private final AtomicLong nanos = new AtomicLong();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();

  @AfterEach
  void close() {
    threads.shutdownNow();
    clients.shutdownNow();
  }

  private boolean runsOnCarrier(Lane lane, Duration duration) throws Exception {
    return clients
        .submit(
            () ->
                lane.run(
                    () -> {
                      nanos.addAndGet(duration.toNanos());
                      return Thread.currentThread().isVirtual();
                    }))
        .get();
  }

  @Test
  void workLeavesItsCarrierOnlyWhileTheLaneIsSlow() throws Exception {
    Lane lane = new JdkLane(threads, 1, false, nanos::get);
    assertThat(runsOnCarrier(lane, Duration.ZERO)).isTrue();
    assertThat(runsOnCarrier(lane, Duration.ofMillis(10))).isTrue();
    assertThat(runsOnCarrier(lane, Duration.ZERO)).isFalse();

    nanos.addAndGet(Duration.ofSeconds(2).toNanos());
    assertThat(runsOnCarrier(lane, Duration.ZERO)).isTrue();
  }

  @Test
  void aFullLaneHoldsUpOnlyItsOwnVirtualThreads() throws Exception {
    int width = Runtime.getRuntime().availableProcessors();
    Lane lane = new JdkLane(threads, width, true, nanos::get);
    Semaphore begun = new Semaphore(0);
    AtomicBoolean isOver = new AtomicBoolean();
    try {
      for (int i = 0; i < 2 * width; i++) {
        clients.execute(
            () ->
                lane.run(
                    () -> {
                      begun.release();
                      while (!isOver.get()) {
                        Thread.onSpinWait();
                      }
                      return true;
                    }));
      }
      begun.acquire(width);

      assertThat(clients.submit(() -> "other client").get()).isEqualTo("other client");
      assertThat(lane.run(Thread::currentThread)).isSameAs(Thread.currentThread());
      assertThat(begun.availablePermits()).isZero();
    } finally {
      isOver.set(true);
    }
    begun.acquire(width);
  }

  @Test
  void anInterruptedCallerGetsTheFailureAndKeepsItsFlag() throws Exception {
    Lane lane = new JdkLane(threads, 1, true, nanos::get);
    IOException failure = new IOException();
    Callable<Boolean> caller =
        () -> {
          Thread.currentThread().interrupt();
          assertThatThrownBy(
                  () ->
                      lane.run(
                          () -> {
                            throw failure;
                          }))
              .isSameAs(failure);
          return Thread.interrupted();
        };
    assertThat(clients.submit(caller).get()).isTrue();
  }

  @Test
  void withoutAThreadTheCallerDoesTheWork() throws Exception {
    threads.shutdown();
    assertThat(runsOnCarrier(new JdkLane(threads, 1, true, nanos::get), Duration.ZERO)).isTrue();
  }

  @Test
  void aFullGateHoldsUpVirtualThreadsOnly() throws Exception {
    Lane gate = new JdkGate(1, true, Lane.INLINE);
    Semaphore begun = new Semaphore(0);
    Semaphore mayEnd = new Semaphore(0);
    Runnable reader =
        () ->
            gate.run(
                () -> {
                  begun.release();
                  mayEnd.acquireUninterruptibly();
                  return true;
                });
    clients.execute(reader);
    begun.acquire();
    Thread second = Thread.ofVirtual().start(reader);
    while (second.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
    assertThat(begun.availablePermits()).isZero();
    assertThat(gate.run(Thread::currentThread)).isSameAs(Thread.currentThread());
    mayEnd.release(2);
    begun.acquire();
  }
}
