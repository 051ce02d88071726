package io.millrace.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.millrace.host.Disk;
import io.millrace.host.Disk.OpenMode;
import io.millrace.simulator.DiskFaults.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class DiskFaultsTest {
  private static final Path DIR = Path.of("data");
  private static final Path A = DIR.resolve("a");
  private static final Path B = DIR.resolve("b");

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost node = simulation.host("node");
  private final SimulatedDisk disk = node.disk();
  private final DiskFaults faults = disk.faults();

  @AfterEach
  void close() {
    simulation.close();
  }

  @BeforeEach
  void writeBoth() throws IOException {
    disk.createDirectories(DIR);
    disk.forceDirectory(Path.of("/"));
    write(A, "old a", true);
    write(B, "old b", true);
    disk.forceDirectory(DIR);
  }

  private void write(Path path, String text, boolean forced) throws IOException {
    try (Disk.File file = disk.open(path, OpenMode.CREATE_IF_MISSING)) {
      file.write(ByteBuffer.wrap(text.getBytes(UTF_8)), 0);
      if (forced) {
        file.force();
      }
    }
  }

  private String read(Path path) throws IOException {
    try (Disk.File file = disk.openReadOnly(path)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(bytes, 0);
      return new String(bytes.array(), UTF_8);
    }
  }

  @Test
  void oneFileOrAllCanFail() throws Exception {
    faults.fail(Operation.WRITE, A);
    assertThatIOException()
        .isThrownBy(() -> write(A, "new", false))
        .withMessageContaining("data/a: Input/output error");
    write(B, "new b", true);
    faults.fail(Operation.READ, Path.of("/data"));
    assertThatIOException().isThrownBy(() -> read(B));
    assertThatIOException().isThrownBy(() -> disk.list(DIR));
    assertThatIOException().as("it may be there").isThrownBy(() -> disk.exists(B));
    faults.heal();
    assertThat(read(B)).isEqualTo("new b");
    faults.failAll();
    assertThatIOException().isThrownBy(() -> disk.rename(A, B));
    assertThatIOException().isThrownBy(() -> disk.delete(A));
    assertThatIOException().isThrownBy(() -> disk.createDirectories(DIR.resolve("c")));
    assertThatIOException()
        .isThrownBy(() -> disk.open(DIR.resolve("c"), OpenMode.CREATE_IF_MISSING));
    assertThatIOException().isThrownBy(() -> disk.forceDirectory(DIR));
    node.crash();
    node.restart();
    assertThatIOException().as("it is the disk's").isThrownBy(() -> read(A));
  }

  @Test
  void aWriteThatFailsMayHaveWrittenAPart() throws Exception {
    boolean sawPart = false;
    for (int i = 0; i < 100; i++) {
      faults.fail(Operation.WRITE, A);
      ByteBuffer bytes = ByteBuffer.wrap("NEW A".getBytes(UTF_8));
      try (Disk.File file = disk.open(A, OpenMode.EXISTING)) {
        assertThatIOException().isThrownBy(() -> file.write(bytes, 0));
      }
      assertThat(bytes.limit()).isEqualTo(5);
      faults.heal();
      String now = read(A);
      assertThat(now).isIn("old a", "Nld a", "NEd a", "NEW a", "NEW A");
      sawPart |= now.equals("NEd a");
      write(A, "old a", false);
    }
    assertThat(sawPart).isTrue();
  }

  @Test
  void whatWasNotForcedIsGoneEvenIfALaterForceSucceeds() throws Exception {
    faults.fail(Operation.FORCE, A);
    assertThatIOException().isThrownBy(() -> write(A, "new a", true));
    faults.heal();
    assertThat(read(A)).isEqualTo("new a");
    try (Disk.File file = disk.openReadOnly(A)) {
      file.force();
    }
    assertThat(read(A)).isEqualTo("new a");
    node.crash();
    assertThat(read(A)).isEqualTo("old a");
  }

  @Test
  void aDiskCanBeSlow() {
    long fast = timeOfForces();
    faults.slow(Duration.ofSeconds(1));
    assertThat(timeOfForces()).isGreaterThan(10 * fast);
    faults.heal();
    assertThat(timeOfForces()).isLessThan(3 * fast);
  }

  private long timeOfForces() {
    long before = simulation.nanos();
    simulation.run(
        node,
        "writer",
        () -> {
          for (int i = 0; i < 100; i++) {
            write(A, "new a", true);
          }
        });
    return simulation.nanos() - before;
  }
}
