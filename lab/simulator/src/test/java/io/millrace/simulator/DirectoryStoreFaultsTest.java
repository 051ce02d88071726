package io.millrace.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import io.millrace.host.Tasks;
import io.millrace.host.store.DirectoryStore;
import io.millrace.host.store.TimedStore;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/// The directory store on a simulated disk that crashes, hangs, fills up and goes away.
class DirectoryStoreFaultsTest {
  private static final Path ROOT = Path.of("/mnt/store");
  private static final Path UPLOADS = ROOT.resolve("~uploads");

  private static void withSeeds(int seeds, Consumer<World> test) {
    for (int seed = 0; seed < seeds; seed++) {
      try (Simulation simulation = new Simulation(seed)) {
        World world = new World(simulation, simulation.host("node"));
        world.run(
            () -> {
              world.host.disk().createDirectories(Path.of("/mnt"));
              world.host.disk().forceDirectory(Path.of("/"));
            });
        test.accept(world);
      }
    }
  }

  private record World(Simulation simulation, SimulatedHost host) {
    Store open(String address) {
      StoreAddress parsed = StoreAddress.parse(address);
      return new TimedStore(
          new DirectoryStore(host, parsed),
          parsed,
          Duration.ofSeconds(60),
          host.clock(),
          host.tasks()::startDedicated);
    }

    Store open() {
      return open("file:" + ROOT);
    }

    void run(Tasks.Body body) {
      simulation.run(host, "test", body);
    }
  }

  private static ByteBuffer version(int number) {
    return ByteBuffer.allocate(10_000).putInt(0, number).putInt(9_996, number);
  }

  private static void assertFails(ThrowingCallable call, String message) {
    assertThatIOException()
        .isThrownBy(call)
        .isNotInstanceOf(NoSuchFileException.class)
        .withMessageContaining(message);
  }

  @Test
  void aPutIsWholeAndDurableAfterACrash() {
    withSeeds(
        200,
        world -> {
          List<Integer> acknowledged = new ArrayList<>();
          Tasks.Body writer =
              () -> {
                Store store = world.open();
                for (int i = 0; ; i++) {
                  store.put("a/" + i + "/new", version(i));
                  store.put("a/replaced", version(i));
                  acknowledged.add(i);
                }
              };
          world.host.tasks().start("writer", writer);
          world.simulation.runUntil(() -> !acknowledged.isEmpty());
          world.simulation.runFor(Duration.ofNanos(50_000 * world.simulation.seed()));
          world.host.crash();
          world.host.restart();
          world.run(
              () -> {
                Store store = world.open();
                for (int i : acknowledged) {
                  assertThat(store.get("a/" + i + "/new", 0, 20_000)).isEqualTo(version(i));
                }
                int last = acknowledged.getLast();
                assertThat(store.get("a/replaced", 0, 20_000))
                    .isIn(version(last), version(last + 1));
              });
        });
  }

  @Test
  void putsSurviveTheRemovalOfEmptyFoldersByOthers() {
    withSeeds(
        100,
        world -> {
          for (String name : List.of("x", "y", "z")) {
            Tasks.Body work =
                () -> {
                  Store store = world.open();
                  for (int i = 0; i < 10; i++) {
                    store.put("a/b/" + name, version(i));
                    assertThat(store.list("a/", "").entries())
                        .contains(new Store.Entry("a/b/" + name, 10_000));
                    store.delete(List.of("a/b/" + name));
                  }
                };
            world.host.tasks().start(name, work);
          }
          world.simulation.runUntilIdle();
          world.run(() -> assertThat(world.host.disk().list(ROOT)).containsExactly("~uploads"));
        });
  }

  @Test
  void leftoversOfAKilledProcessAreHiddenAndGoAway() {
    withSeeds(
        1,
        world -> {
          SimulatedDisk disk = world.host.disk();
          disk.faults().hang(UPLOADS);
          world.host.tasks().start("writer", () -> world.open().put("a", version(1)));
          world.simulation.runFor(Duration.ofSeconds(1));
          world.host.kill();
          world.host.restart();
          disk.faults().heal();
          world.run(
              () -> {
                Store store = world.open();
                assertThat(store.list("", "").entries()).isEmpty();
                store.put("b", version(1));
                assertThat(disk.list(UPLOADS)).as("it may be another process's").hasSize(1);
                world.host.clock().sleep(Duration.ofMinutes(61));
                store.put("b", version(2));
                assertThat(disk.list(UPLOADS)).isEmpty();
              });
        });
  }

  @Test
  void callsOnAHungMountEndAndAreBounded() {
    withSeeds(
        1,
        world ->
            world.run(
                () -> {
                  Store store = world.open();
                  store.put("a", version(1));
                  world.host.disk().faults().freeze(ROOT);
                  for (int i = 0; i < 16; i++) {
                    assertFails(() -> store.put("a", version(2)), "timed out after 60000 ms");
                  }
                  assertFails(() -> store.put("a", version(2)), "16 earlier requests still hang");
                  world.host.disk().faults().heal();
                  world.host.clock().sleep(Duration.ofSeconds(1));
                  assertThat(store.get("a", 0, 20_000)).isEqualTo(version(1));
                  assertThat(world.host.disk().list(UPLOADS)).isEmpty();
                }));
  }

  @Test
  void aFullDiskFailsThePutAndKeepsNothingOfIt() {
    withSeeds(
        1,
        world ->
            world.run(
                () -> {
                  world.host.disk().setCapacity(5_000);
                  assertFails(() -> world.open().put("a", version(1)), "file system is full");
                  assertThat(world.host.disk().usedBytes()).isZero();
                }));
  }

  @Test
  void aMissingMountIsNotAnEmptyStore() {
    withSeeds(
        1,
        world ->
            world.run(
                () -> {
                  assertAllFail(world.open("file:/absent/store"), "no directory /absent");
                  Store store = world.open();
                  store.put("a", version(1));
                  world.host.disk().rename(ROOT, Path.of("/mnt/away"));
                  world.host.disk().createDirectories(ROOT);
                  assertAllFail(store, "check that the file system is mounted");
                  world.host.disk().rename(Path.of("/mnt/away"), ROOT);
                  assertThat(store.get("a", 0, 20_000)).isEqualTo(version(1));
                }));
  }

  private static void assertAllFail(Store store, String message) {
    assertFails(() -> store.put("a", version(1)), message);
    assertFails(() -> store.get("a", 0, 1), message);
    assertFails(() -> store.list("", ""), message);
    assertFails(() -> store.delete(List.of("a")), message);
  }
}
