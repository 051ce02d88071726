package io.millrace.bench.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/// Builds a library that delays `fsync` and `fdatasync`. The dynamic linker loads it into a broker,
/// so it treats all brokers alike and needs no root.
public final class SlowFsync {
  /// What the library does, for help and reports.
  public static final String EFFECT =
      "each fsync takes 1.5 ms longer, and a node gets up to 3,000 a second";

  private static final long DELAY_NS = 1_500_000;
  private static final long SPACING_NS = 1_000_000_000 / 3000;

  private SlowFsync() {}

  /// Compiles the library into a folder, and returns the environment variables that load it.
  public static Map<String, String> build(String compiler, Path folder)
      throws IOException, InterruptedException {
    Path source = Files.createDirectories(folder).toRealPath().resolve("slow-fsync.c");
    try (InputStream in = SlowFsync.class.getResourceAsStream("slow-fsync.c")) {
      Files.write(source, Objects.requireNonNull(in).readAllBytes());
    }
    String library = source.resolveSibling("slow-fsync.so").toString();
    try {
      run(
          Map.of(),
          compiler,
          "-shared",
          "-fPIC",
          "-pthread",
          "-DDELAY_NS=" + DELAY_NS,
          "-DSPACING_NS=" + SPACING_NS,
          "-o",
          library,
          source.toString(),
          "-ldl");
    } catch (IOException e) {
      throw new IOException(
          "the C compiler '%s' is missing or fails. Install gcc and libc6-dev. %s"
              .formatted(compiler, e.getMessage()),
          e);
    }
    Map<String, String> environment = Map.of("LD_PRELOAD", library);
    // The linker skips a library that it cannot load, and the fast disk would be measured.
    if (run(environment, "cat", "/proc/self/maps")
        .lines()
        .noneMatch(line -> line.endsWith(library))) {
      throw new IOException(
          library + " cannot be preloaded. Use a path without spaces, colons or a noexec mount.");
    }
    return environment;
  }

  private static String run(Map<String, String> environment, String... command)
      throws IOException, InterruptedException {
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(environment);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(command[0] + " exited with " + process.exitValue() + ": " + output);
    }
    return output;
  }
}
