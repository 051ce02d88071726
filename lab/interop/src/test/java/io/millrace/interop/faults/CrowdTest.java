package io.millrace.interop.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.crowd.Crowd;
import io.millrace.bench.crowd.SystemFaults;
import io.millrace.interop.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Runs alone, because the load of other tests could starve a node, too.
@Isolated
@Timeout(600)
@Tag("interop")
@EnabledOnOs(OS.LINUX)
final class CrowdTest {
  @Test
  void aCrowdGetsNoBrokerFenced(@TempDir Path folder) throws Exception {
    SystemFaults faults = new SystemFaults(folder);
    try (TestCluster cluster =
            TestCluster.millrace()
                .environment(faults.install("384m", ""))
                .settings(Crowd.nodeSettings())
                .create(folder);
        Crowd crowd = new Crowd(cluster.nodes())) {
      cluster.start();
      crowd.gather();
      System.out.println("The small producer's longest wait: " + crowd.press(faults));

      assertThat(log(folder, 1)).contains("memory that other requests wait for");
      for (int node = 1; node <= 3; node++) {
        assertThat(log(folder, node)).doesNotContain(Crowd.FENCING, "ERROR");
      }
    }
  }

  private static String log(Path folder, int node) throws IOException {
    return Files.readString(folder.resolve("node-" + node + "/server.log"));
  }
}
