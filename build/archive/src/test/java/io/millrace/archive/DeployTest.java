package io.millrace.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the tests in `deploy/test`, which need root for their namespaces.
@Timeout(600)
@Tag("deploy")
final class DeployTest {
  private static final Path TESTS = Path.of("../../deploy/test");
  private static final String ROLLOUT = "test_rollout";

  static List<String> modules() throws IOException {
    try (Stream<Path> files = Files.list(TESTS)) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> name.startsWith("test_") && name.endsWith(".py"))
          .map(name -> name.substring(0, name.lastIndexOf('.')))
          .filter(name -> !name.equals(ROLLOUT))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("modules")
  void passes(String tests) throws Exception {
    check(tests);
  }

  @Test
  @Timeout(1_200)
  void theChartRollsOutUnderKubernetesControllers() throws Exception {
    check(ROLLOUT);
  }

  private static void check(String tests) throws Exception {
    assumeThat(System.getProperty("user.name")).isEqualTo("root");
    assumeThat(System.getProperty("os.name")).isEqualTo("Linux");

    Process run =
        new ProcessBuilder(TESTS.resolve("run").toString(), tests)
            .redirectErrorStream(true)
            .start();

    try {
      String output = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      System.out.println(output);
      assertThat(run.waitFor()).as(output).isZero();
      assertThat(output).as("unittest must find a test in " + tests).doesNotContain("Ran 0 tests");
      // Python's unittest exits with 0 if it has skipped tests for lack of a program.
      assumeThat(output).doesNotContain("(skipped=");
    } finally {
      run.destroy();
    }
  }
}
