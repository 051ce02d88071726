package io.millrace.bench.crowd;

import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Faults of the operating system, which a preloaded library gives the nodes. Needs Linux and gcc.
public record SystemFaults(Path folder) {
  /// Compiles the library, and returns the environment for nodes with two processors.
  public Map<String, String> install(String heap, String javaOptions)
      throws IOException, InterruptedException {
    String library = folder.resolve("system.so").toAbsolutePath().toString();
    Path source = Repository.find().root().resolve("lab/bench/src/main/c/system.c");
    Tool.run(
            List.of(
                "gcc",
                "-shared",
                "-fPIC",
                "-DSWITCHES=\"" + folder.toAbsolutePath() + "\"",
                "-o",
                library,
                source.toString(),
                "-ldl"))
        .orFail();
    return Map.of(
        "LD_PRELOAD",
        library,
        "MILLRACE_HEAP",
        heap,
        "MILLRACE_JAVA_OPTS",
        "-XX:ActiveProcessorCount=2 " + javaOptions);
  }

  /// Limits each node's large reads to 20 MB a second, until the result is closed.
  public Closeable slowReads() throws IOException {
    return turnOn("slow-reads");
  }

  /// Refuses new threads, until the result is closed.
  public Closeable refuseThreads() throws IOException {
    return turnOn("no-threads");
  }

  private Closeable turnOn(String name) throws IOException {
    Path file = Files.createFile(folder.resolve(name));
    return () -> Files.delete(file);
  }
}
