package io.millrace.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("chaos")
class WatchdogTest {
  @Test
  @Timeout(120)
  void onlyTheProcessesOfItsRunEndAndFrozenDisksAreUnmounted(@TempDir Path folder)
      throws Exception {
    assumeTrue(Disk.imagesArePossible(folder), "needs root and loop devices");
    Path mountPoint = Disk.folder(folder, 1);
    ProcessBuilder sleep = new ProcessBuilder("sleep", "600");
    Process stranger = sleep.start();
    try {
      Process node;
      try (Watchdog watchdog = new Watchdog(List.of(mountPoint))) {
        Disk.image(folder, 1).freeze();
        sleep.environment().putAll(watchdog.mark(Map.of()));
        node = sleep.directory(mountPoint.toFile()).start();
      }

      assertThat(node.waitFor()).as("ended by SIGKILL").isEqualTo(137);
      assertThat(stranger.isAlive()).isTrue();
      assertThat(Shell.succeeds("mountpoint", "-q", mountPoint.toString())).isFalse();
    } finally {
      stranger.destroy();
    }
  }
}
