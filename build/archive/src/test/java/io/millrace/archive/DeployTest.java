package io.millrace.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the tests in `deploy/test`, which need root for their namespaces.
@Timeout(600)
@Tag("deploy")
final class DeployTest {
  @ParameterizedTest
  @ValueSource(strings = {"test_image", "test_package"})
  void passes(String tests) throws Exception {
    check(tests);
  }

  @Test
  void theChartPasses() throws Exception {
    check("test_chart");
  }

  @Test
  @Timeout(1_200)
  void theChartRollsOutUnderKubernetesControllers() throws Exception {
    check("test_rollout");
  }

  private static void check(String tests) throws Exception {
    assumeThat(System.getProperty("user.name")).isEqualTo("root");
    assumeThat(System.getProperty("os.name")).isEqualTo("Linux");

    Process run =
        new ProcessBuilder("../../deploy/test/run", tests).redirectErrorStream(true).start();

    try {
      String output = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      System.out.println(output);
      assertThat(run.waitFor()).as(output).isZero();
      // Python's unittest exits with 0 if it has skipped tests for lack of a program.
      assumeThat(output).doesNotContain("(skipped=");
    } finally {
      run.destroy();
    }
  }
}
