package io.millrace.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("chaos")
class NamespaceNetworkTest {
  /// A run that was killed under `build/isolated` leaves its namespaces, but not its bridge.
  @Test
  void onlyNamespacesOfKilledRunsAreRemoved() throws Exception {
    assumeTrue(NamespaceNetwork.probeSupport(), "needs root and iproute2");
    String ofDead = "mrc1-1-" + Shell.run("sh", "-c", "echo $$").strip();
    String ofSamePid = "mrc1-1-" + ProcessHandle.current().pid();
    String ofLiving = "mrc1-1-" + ProcessHandle.current().parent().orElseThrow().pid();
    List<String> all = List.of(ofDead, ofSamePid, ofLiving);
    try {
      for (String space : all) {
        Shell.run("ip", "netns", "add", space);
      }

      NamespaceNetwork.create(1).close();

      assertThat(Shell.run("ip", "netns", "list").split("\\s+", -1))
          .contains(ofLiving)
          .doesNotContain(ofDead);
    } finally {
      for (String space : all) {
        Shell.attempt("ip", "netns", "del", space);
      }
    }
  }
}
