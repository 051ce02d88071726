package io.millrace.chaos.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Runs system commands: ip, tc, mount, kill.
public final class Shell {
  private Shell() {}

  /// The output and the exit code of a command.
  record Result(int exitCode, String output) {}

  /// Runs a command that must succeed.
  ///
  /// @return its output
  public static String run(String... command) throws IOException, InterruptedException {
    Result result = attempt(command);
    if (result.exitCode() != 0) {
      throw new IOException(
          "'%s' exited with %d: %s"
              .formatted(String.join(" ", command), result.exitCode(), result.output().strip()));
    }
    return result.output();
  }

  /// Runs a command that may fail.
  static Result attempt(String... command) throws InterruptedException {
    try {
      Process process = new ProcessBuilder(List.of(command)).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Result(process.waitFor(), output);
    } catch (IOException e) {
      return new Result(-1, String.valueOf(e.getMessage()));
    }
  }

  static boolean succeeds(String... command) throws InterruptedException {
    return attempt(command).exitCode() == 0;
  }
}
