package io.millrace.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// A process that ends the nodes of a run and unmounts their disks when this JVM has gone. No
/// shutdown hook runs after `kill -9`, but the watchdog's input closes. It needs Linux.
final class Watchdog implements AutoCloseable {
  private static final String VARIABLE = "MILLRACE_CHAOS_RUN";

  /// A process that waits for a frozen disk cannot be killed, so the disks thaw first. `fsfreeze`
  /// on a plain directory would reach the file system around it.
  private static final String SCRIPT =
      """
      trap '' INT TERM HUP
      mark=$1
      shift
      read -r _
      for disk; do mountpoint -q "$disk" && fsfreeze --unfreeze "$disk"; done
      grep -lzxF "$mark" /proc/[0-9]*/environ | cut -d/ -f3 | xargs -r kill -KILL
      for disk; do umount --lazy "$disk"; done
      """;

  private final String runId = UUID.randomUUID().toString();
  private final Process process;

  Watchdog(List<Path> mountPoints) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", SCRIPT, "chaos-watchdog", VARIABLE + "=" + runId));
    if (Files.isExecutable(Path.of("/usr/bin/setsid"))) {
      command.addFirst("setsid"); // to survive a signal to the whole process group
    }
    mountPoints.forEach(each -> command.add(each.toString()));
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
  }

  /// Adds the variable by which the watchdog knows the processes of its run.
  Map<String, String> mark(Map<String, String> environment) {
    Map<String, String> marked = new TreeMap<>(environment);
    marked.put(VARIABLE, runId);
    return marked;
  }

  /// Does what the end of this JVM would cause, and waits for it.
  @Override
  public void close() throws IOException {
    process.getOutputStream().close();
    process.onExit().join();
  }
}
