package io.millrace.bench.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The threads that compile in some JVMs, read from `/proc`.
public final class JitThreads {
  private final List<Path> threads = new ArrayList<>();

  public JitThreads(List<ProcessHandle> processes) throws IOException {
    for (ProcessHandle process : processes) {
      for (ProcessHandle part : ProcessUsage.withDescendants(process)) {
        try (Stream<Path> tasks = Files.list(Path.of("/proc", part.pid() + "", "task"))) {
          tasks.filter(task -> stat(task).contains(" Compiler")).forEach(threads::add);
        }
      }
    }
  }

  /// Empty if the thread has ended.
  private static String stat(Path thread) {
    try {
      return Files.readString(thread.resolve("stat"));
    } catch (IOException e) {
      return "";
    }
  }

  /// Shortens a warm-up on a busy machine. Only root may do so; for others it just takes longer.
  public void raisePriority() throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("renice", "-n", "-12", "-p"));
    threads.forEach(thread -> command.add(thread.getFileName().toString()));
    new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }

  public double cpuSeconds() {
    return threads.stream()
        .map(JitThreads::stat)
        .filter(stat -> !stat.isEmpty())
        .mapToDouble(ProcessUsage::cpuSeconds)
        .sum();
  }
}
