package io.millrace.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import io.millrace.host.Tasks;
import io.millrace.simulator.SimulatedStore.Request;
import io.millrace.simulator.StoreFaults.Fault;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Time, counts and faults of the simulated store. Module `s3` has the contract of all stores.
class SimulatedStoreTest {
  private static final StoreAddress ADDRESS = StoreAddress.parse("s3://bucket/prefix");

  private final Simulation simulation = new Simulation(7);
  private final SimulatedHost host = simulation.host("node");
  private final SimulatedStore model = simulation.store(ADDRESS);
  private final StoreFaults faults = model.faults();
  private final Store store = host.stores().open(ADDRESS);

  SimulatedStoreTest() throws IOException {}

  @AfterEach
  void close() {
    simulation.close();
  }

  private void run(Tasks.Body body) {
    simulation.run(host, "test", body);
  }

  private void put(String key, int bytes) throws IOException, InterruptedException {
    store.put(key, ByteBuffer.allocate(bytes));
  }

  private void failToPut(String key, String message) {
    run(() -> assertThatIOException().isThrownBy(() -> put(key, 1)).withMessageContaining(message));
  }

  @Test
  void hostsShareAnAddressAndRequestsAreCounted() {
    run(() -> put("a", 10));
    SimulatedHost other = simulation.host("other");
    simulation.run(
        other,
        "test",
        () -> {
          Store same = other.stores().open(StoreAddress.parse("s3://bucket/prefix/"));
          assertThat(same.get("a", 4, 100).remaining()).isEqualTo(6);
          assertThat(same.get("a", 0, 1).remaining()).isEqualTo(1);
          same.delete(List.of("a", "b"));
        });
    assertThat(Arrays.stream(Request.values()).map(model::count)).containsExactly(1L, 2L, 0L, 1L);
    assertThat(model.bytesWritten()).isEqualTo(10);
    assertThat(model.bytesRead()).isEqualTo(7);
    model.write("c", new byte[1]);
    assertThat(model.keys()).containsExactly("c");
    assertThat(simulation.store(StoreAddress.parse("s3://bucket/other")).keys()).isEmpty();
  }

  @Test
  void requestsTakeLatencyAndBandwidthUpToTheTimeout() {
    model.setLatency(Duration.ofMillis(100));
    model.setBandwidth(1_000);
    run(() -> put("a", 2_000));
    assertThat(simulation.nanos() / 1_000_000).isBetween(2_050L, 2_150L);
    run(() -> store.get("a", 0, 1_000));
    assertThat(simulation.nanos() / 1_000_000).isBetween(3_100L, 3_300L);
    run(
        () ->
            assertThatIOException()
                .isThrownBy(() -> put("b", 61_000))
                .withMessageContaining("timed out"));
  }

  @ParameterizedTest
  @CsvSource({"DOWN, refused", "THROTTLE, 503 SlowDown", "DENY, 403 AccessDenied"})
  void aRefusedRequestHasNoEffect(Fault fault, String message) {
    faults.set(fault, Request.PUT);
    failToPut("a", message);
    run(() -> assertThat(store.list("", "").entries()).isEmpty());
    faults.clear(fault);
    run(() -> put("b", 1));
    simulation.runUntilIdle();
    assertThat(model.keys()).containsExactly("b");
  }

  @Test
  void aStoreCanBeDownForOneHost() {
    faults.cutOff(simulation.host("other"));
    run(() -> put("a", 1));
    faults.cutOff(host);
    failToPut("b", "refused");
    faults.heal();
    run(() -> put("b", 1));
  }

  @Test
  void aLostResponseHasTakenEffectAndALateWriteWill() {
    faults.set(Fault.LOST_RESPONSE);
    failToPut("lost", "reset");
    faults.set(Fault.LATE_WRITE);
    failToPut("late", "reset");
    assertThat(model.keys()).containsExactly("lost");
    host.crash();
    simulation.runUntilIdle();
    assertThat(model.keys()).containsExactly("late", "lost");
  }

  @Test
  void aHangEndsAtTheTimeoutWithOrWithoutEffect() {
    faults.set(Fault.HANG);
    for (int i = 0; i < 20; i++) {
      failToPut("key" + i, "timed out");
    }
    assertThat(simulation.nanos()).isEqualTo(20 * SimulatedStore.TIMEOUT.toNanos());
    assertThat(model.keys()).hasSizeBetween(1, 19);
  }

  @Test
  void aHangEndsWhenItsTaskIsCancelled() {
    faults.set(Fault.HANG);
    Tasks.Task task = host.tasks().start("put", () -> put("a", 1));
    simulation.runFor(Duration.ofSeconds(1));
    task.cancel();
    simulation.runUntil(task::isDone, Duration.ofMillis(1));
  }

  @Test
  void bytesFlipInAResponseOrInTheObject() {
    run(() -> put("a", 100));
    faults.set(Fault.CORRUPT_RESPONSE);
    run(() -> assertThat(store.get("a", 10, 20).array()).containsOnlyOnce((byte) -1));
    faults.heal();
    assertThat(model.read("a")).containsOnly(0);
    int position = model.flipByte("a");
    run(() -> assertThat(store.get("a", 0, 100).get(position)).isEqualTo((byte) -1));
  }

  @Test
  void oddPagesAreShortAndUnorderedButComplete() {
    for (int i = 0; i < 900; i++) {
      model.write("key" + i, new byte[0]);
    }
    faults.set(Fault.ODD_PAGES);
    List<Store.Page> pages = new ArrayList<>();
    run(
        () -> {
          do {
            pages.add(store.list("key", pages.isEmpty() ? "" : pages.getLast().nextToken()));
          } while (!pages.getLast().nextToken().isEmpty());
        });
    assertThat(pages).anyMatch(page -> page.entries().isEmpty());
    assertThat(pages.stream().flatMap(page -> page.entries().stream()).map(Store.Entry::key))
        .isNotEqualTo(model.keys())
        .containsExactlyInAnyOrderElementsOf(model.keys());
  }

  @Test
  void thePutOfAKilledHostCountsOnlyIfItWasSentWhole() {
    model.setLatency(Duration.ofSeconds(4));
    model.setBandwidth(1);
    host.tasks().start("long", () -> put("long", 50));
    simulation.runFor(Duration.ofMillis(1));
    long steps = simulation.steps();
    host.tasks().start("short", () -> put("short", 0));
    simulation.runUntil(() -> simulation.steps() == steps + 3); // start, timer, sent
    assertThat(model.keys()).isEmpty();
    host.kill();
    simulation.runUntilIdle();
    assertThat(model.keys()).containsExactly("short");
    host.restart();
    failToPut("stale", "closed");
  }

  @Test
  void aKeyCannotAlsoBeAFolder() {
    run(
        () -> {
          put("a/b", 1);
          assertThatIllegalArgumentException().isThrownBy(() -> put("a", 1));
          assertThatIllegalArgumentException().isThrownBy(() -> put("a/b/c", 1));
        });
  }

  @Test
  void aSeedRepeatsItsFaults() {
    assertThat(traceOf(1)).isEqualTo(traceOf(1)).isNotEqualTo(traceOf(2));
  }

  private static long traceOf(long seed) {
    try (Simulation simulation = new Simulation(seed)) {
      List<String> failures = new ArrayList<>();
      for (String name : List.of("one", "two")) {
        SimulatedHost host = simulation.host(name);
        Tasks.Body work =
            () -> {
              Store store = host.stores().open(ADDRESS);
              for (int i = 0; i < 100; i++) {
                simulation.store(ADDRESS).faults().randomize();
                try {
                  store.put(name + i, ByteBuffer.allocate(i));
                  store.get(name + i, 0, i);
                  store.list("", "");
                } catch (IOException e) {
                  failures.add(name + i);
                }
              }
            };
        host.tasks().start("work", work);
      }
      simulation.runUntilIdle();
      assertThat(failures).hasSizeBetween(20, 180);
      return simulation.traceHash();
    }
  }
}
