package io.millrace.manual;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/// A running shell script. No process that it starts outlives it, or this JVM.
final class Job {
  /// Enough for the first build, with its downloads, on a loaded machine.
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private static final Duration POLL = Duration.ofMillis(20);

  /// Gives the script its own process group. A line on standard input asks that group to end. The
  /// end of the input, which also comes if this JVM is killed, kills it.
  private static final String SUPERVISOR =
      """
      set -m
      bash "$1/script" <"$1/in" >>"$1/out" 2>>"$1/err" &
      job=$!
      { while read -r; do kill -TERM -- -$job; done; kill -KILL -- -$job; } <&0 &
      wait $job
      status=$?
      kill -KILL -- -$job $!
      exit $status
      """;

  private final Path files;
  private final Process process;

  Job(String script, String input, Map<String, String> environment, Path files) throws IOException {
    this.files = files;
    // With a trap, the shell waits for its command to shut down.
    Files.writeString(files.resolve("script"), "trap 'exit 143' TERM\n" + script);
    Files.writeString(files.resolve("in"), input);
    Files.createFile(files.resolve("out"));
    Files.createFile(files.resolve("err"));
    var builder = new ProcessBuilder("bash", "-c", SUPERVISOR, "job", files.toString());
    builder.environment().clear();
    builder.environment().putAll(environment);
    process = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
  }

  String output() throws IOException {
    return read("out");
  }

  /// Waits for the end, and returns the standard output.
  String awaitExit(int exitCode) throws IOException, InterruptedException {
    if (!process.waitFor(TIMEOUT)) {
      throw failure("did not end in " + TIMEOUT.toMinutes() + " minutes");
    }
    if (process.exitValue() != exitCode) {
      throw failure("ended with exit code " + process.exitValue() + ", not " + exitCode);
    }
    return output();
  }

  /// Waits until a script that does not end by itself has printed a text.
  void awaitOutput(String text) throws IOException, InterruptedException {
    long start = System.nanoTime();
    do {
      if (process.waitFor(POLL)) {
        throw failure("should keep running, but ended with exit code " + process.exitValue());
      }
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw failure("did not print '" + text + "' in " + TIMEOUT.toMinutes() + " minutes");
      }
    } while (!output().contains(text));
  }

  /// Stops the script as Ctrl-C would. The signal is SIGTERM, because the processes of a build in
  /// the background ignore SIGINT.
  void stop() throws IOException, InterruptedException {
    process.getOutputStream().write('\n');
    process.getOutputStream().flush();
    if (!process.waitFor(TIMEOUT)) {
      throw failure("did not stop in " + TIMEOUT.toMinutes() + " minutes");
    }
  }

  boolean isRunning() {
    return process.isAlive();
  }

  void kill() throws IOException {
    process.getOutputStream().close();
    process.onExit().join();
  }

  AssertionError failure(String what) throws IOException {
    return new AssertionError(what + ". It printed:\n" + output() + read("err"));
  }

  private String read(String file) throws IOException {
    // Not readString, which refuses a character that is half written.
    return new String(Files.readAllBytes(files.resolve(file)), UTF_8);
  }
}
