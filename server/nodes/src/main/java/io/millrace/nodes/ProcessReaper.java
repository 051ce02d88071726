package io.millrace.nodes;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Stops the processes that are still running when this JVM exits, for whatever reason.
public final class ProcessReaper {
  /// The processes, and how long each may take to shut down cleanly.
  private static final Map<Process, Duration> PROCESSES = new ConcurrentHashMap<>();

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(ProcessReaper::endAll, "left-over processes"));
  }

  private ProcessReaper() {}

  /// Stops the process at exit, with SIGKILL after `grace`.
  public static void endWithThisJvm(Process process, Duration grace) {
    PROCESSES.put(process, grace);
    var _ = process.onExit().thenRun(() -> PROCESSES.remove(process));
  }

  /// Stops all processes at the same time. If a majority of voters stopped first, the remaining
  /// nodes could not hand over their leadership.
  private static void endAll() {
    PROCESSES.forEach(
        (process, grace) -> {
          if (grace.isZero()) {
            kill(process);
          } else {
            process.toHandle().destroy();
          }
        });
    PROCESSES.forEach(
        (process, grace) -> {
          try {
            if (!process.waitFor(grace.toMillis(), TimeUnit.MILLISECONDS)) {
              kill(process);
            }
          } catch (InterruptedException e) {
            kill(process);
          }
        });
  }

  /// Sends SIGKILL to a process and its descendants. Returns them.
  static List<ProcessHandle> kill(Process process) {
    ProcessHandle handle = process.toHandle();
    List<ProcessHandle> parts = Stream.concat(Stream.of(handle), handle.descendants()).toList();
    parts.forEach(ProcessHandle::destroyForcibly);
    return parts;
  }
}
