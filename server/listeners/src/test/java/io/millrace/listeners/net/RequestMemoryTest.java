package io.millrace.listeners.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class RequestMemoryTest {
  private static final int KIB = 1024;

  @Test
  void buffersAreUsedAgain() throws Exception {
    RequestMemory memory = new RequestMemory(1024 * KIB);
    ByteBuffer first = memory.acquire(60 * KIB);
    assertThat(first.capacity()).isEqualTo(64 * KIB);
    memory.release(first);
    assertThat(memory.acquire(33 * KIB)).isSameAs(first);
  }

  @Test
  void whoFindsNoMemoryWaitsForIt() throws Exception {
    RequestMemory memory = new RequestMemory(64 * KIB);
    ByteBuffer held = memory.acquire(64 * KIB);
    AtomicReference<ByteBuffer> got = new AtomicReference<>();
    CountDownLatch started = new CountDownLatch(1);
    Thread waiter =
        Thread.startVirtualThread(
            () -> {
              started.countDown();
              try {
                got.set(memory.acquire(16 * KIB));
              } catch (InterruptedException e) {
                throw new IllegalStateException(e);
              }
            });
    started.await();
    assertThat(got.get()).isNull();
    memory.release(held);
    waiter.join();
    assertThat(got.get()).isNotNull();
    assertThat(memory.heldBytes()).isEqualTo(16 * KIB);
  }

  @Test
  void smallerRequestsDoNotStarveALargerOne() {
    RequestMemory memory = new RequestMemory(512 * KIB);
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("server");
      for (int i = 0; i < 50; i++) {
        Duration handling = Duration.ofMillis(100 + i);
        host.tasks()
            .start(
                "small",
                () -> {
                  while (true) {
                    ByteBuffer buffer = memory.acquire(16 * KIB);
                    host.clock().sleep(handling);
                    memory.release(buffer);
                  }
                });
      }
      simulation.runFor(Duration.ofSeconds(1));
      AtomicReference<ByteBuffer> got = new AtomicReference<>();
      host.tasks().start("large", () -> got.set(memory.acquire(64 * KIB)));
      simulation.runFor(Duration.ofSeconds(1));
      assertThat(got.get()).isNotNull();
    }
  }

  @Test
  void anAbortedRequestStopsWaiting() {
    RequestMemory memory = new RequestMemory(64 * KIB);
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("server");
      AtomicBoolean isAborted = new AtomicBoolean();
      host.tasks()
          .start(
              "close",
              () -> {
                host.clock().sleep(Duration.ofSeconds(1));
                isAborted.set(true);
                memory.wake();
              });
      simulation.run(
          host,
          "request",
          () -> {
            ByteBuffer own = memory.acquire(32 * KIB);
            var _ = memory.grow(memory.acquire(32 * KIB), 64 * KIB);
            assertThat(memory.grow(own, 64 * KIB, isAborted::get)).isNull();
            memory.release(own);
          });
      assertThat(memory.heldBytes()).isEqualTo(64 * KIB);
    }
  }

  @Test
  void aRequestLargerThanAllMemoryIsLetThroughAlone() throws Exception {
    RequestMemory memory = new RequestMemory(64 * KIB);
    ByteBuffer large = memory.acquire(1024 * KIB);
    assertThat(memory.heldBytes()).isEqualTo(1024 * KIB);
    memory.release(large);
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void oneRequestMayGrowWhenMemoryIsUsedUp() throws Exception {
    RequestMemory memory = new RequestMemory(64 * KIB);
    ByteBuffer growing = memory.acquire(32 * KIB);
    ByteBuffer other = memory.acquire(32 * KIB);
    while (growing.hasRemaining()) {
      growing.put((byte) 7);
    }
    ByteBuffer larger = memory.grow(growing, 64 * KIB);
    assertThat(larger.position()).isEqualTo(32 * KIB);
    assertThat(larger.get(0)).isEqualTo((byte) 7);
    assertThat(larger.capacity()).isEqualTo(64 * KIB);
    assertThat(memory.heldBytes()).isEqualTo(96 * KIB);
    memory.release(other);
    memory.release(larger);
    assertThat(memory.heldBytes()).isZero();
  }

  /// As often as a connection that stays open may send a large request.
  @Test
  @Tag("slow")
  void largeBuffersAreFreedWhenTheyAreGivenBack() throws Exception {
    RequestMemory memory = new RequestMemory(64L * KIB * KIB);
    int count = Integer.getInteger("millrace.rounds", 1) > 1 ? 1000 : 20;
    for (int i = 0; i < count; i++) {
      ByteBuffer large = memory.acquire(30 * KIB * KIB);
      assertThat(large.capacity()).isEqualTo(30 * KIB * KIB);
      memory.release(large);
      assertThatThrownBy(() -> large.get(0)).isInstanceOf(IllegalStateException.class);
    }
  }

  /// The JVM may have less than the settings say.
  @Test
  @Timeout(300)
  void whoCannotBeGivenMemoryWaitsForIt() throws Exception {
    AtomicInteger left = new AtomicInteger(1);
    RequestMemory memory =
        new RequestMemory(1L << 40, (arena, bytes) -> allocate(left, arena, bytes));
    ByteBuffer held = memory.acquire(16 * KIB * KIB);
    Thread waiter =
        Thread.startVirtualThread(
            () -> {
              try {
                memory.release(memory.acquire(16 * KIB * KIB));
              } catch (InterruptedException e) {
                throw new IllegalStateException(e);
              }
            });
    while (waiter.getState() != Thread.State.WAITING) {
      Thread.sleep(1);
    }
    left.set(1);
    memory.release(held);
    waiter.join();
    assertThat(memory.heldBytes()).isZero();
    // No request will release any.
    assertThatThrownBy(() -> memory.acquire(16 * KIB * KIB)).isInstanceOf(OutOfMemoryError.class);
  }

  /// Two requests each hold part of their bytes, and neither releases them before it has the rest.
  @Test
  @Timeout(300)
  void oneOfThoseWhoWaitForEachOtherGivesUp() throws Exception {
    AtomicInteger left = new AtomicInteger(2);
    RequestMemory memory =
        new RequestMemory(1L << 40, (arena, bytes) -> allocate(left, arena, bytes));
    ByteBuffer first = memory.acquire(4 * KIB * KIB);
    ByteBuffer second = memory.acquire(4 * KIB * KIB);
    AtomicReference<ByteBuffer> grown = new AtomicReference<>();
    Thread waiter =
        Thread.startVirtualThread(
            () -> {
              try {
                grown.set(memory.grow(first, 8 * KIB * KIB));
              } catch (InterruptedException e) {
                throw new IllegalStateException(e);
              }
            });
    while (waiter.getState() != Thread.State.WAITING) {
      Thread.sleep(1);
    }
    assertThatThrownBy(() -> memory.grow(second, 8 * KIB * KIB))
        .isInstanceOf(OutOfMemoryError.class);
    left.set(1);
    memory.release(second); // as closing its connection does
    waiter.join();
    assertThat(grown.get()).isNotNull();
    assertThat(memory.heldBytes()).isEqualTo(8 * KIB * KIB);
  }

  private static ByteBuffer allocate(AtomicInteger left, Arena arena, int bytes) {
    if (left.getAndDecrement() <= 0) {
      throw new OutOfMemoryError("in a test");
    }
    return arena.allocate(bytes).asByteBuffer();
  }
}
