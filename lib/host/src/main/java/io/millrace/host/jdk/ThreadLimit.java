package io.millrace.host.jdk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The number of threads that Linux allows this process: the least of `ulimit -u`, and of
/// `pids.max` in its control group and those above it.
final class ThreadLimit {
  static final int OF_PROCESS = read(Path.of("/"));

  /// Left for libraries, which cannot share a thread: the quorum starts several at an election.
  private static final int RESERVE = 10;

  /// Above this limit, the shares of connections and lanes keep the process far from it.
  private static final int TIGHT = 256;

  private ThreadLimit() {}

  static boolean isTight() {
    return OF_PROCESS <= TIGHT;
  }

  /// Whether another platform thread would come from the reserve.
  static boolean isNear() {
    return isTight() && isNear(Path.of("/"), OF_PROCESS);
  }

  static boolean isNear(Path root, int limit) {
    return lines(root.resolve("proc/self/status")).stream()
        .filter(line -> line.startsWith("Threads:"))
        .anyMatch(line -> parse(line.substring("Threads:".length())) >= limit - RESERVE);
  }

  static int read(Path root) {
    int limit = Integer.MAX_VALUE;
    for (String line : lines(root.resolve("proc/self/limits"))) {
      if (line.startsWith("Max processes")) {
        limit = parse(line.substring("Max processes".length()));
      }
    }
    for (String line : lines(root.resolve("proc/self/cgroup"))) {
      // The second field is empty in version 2 of control groups.
      String[] fields = line.split(":", 3);
      if (fields.length == 3 && (fields[1].isEmpty() || fields[1].equals("pids"))) {
        Path top = root.resolve("sys/fs/cgroup").resolve(fields[1]);
        for (Path group = Path.of(top.toString(), fields[2]);
            group != null && group.startsWith(top);
            group = group.getParent()) {
          for (String value : lines(group.resolve("pids.max"))) {
            limit = Math.min(limit, parse(value));
          }
        }
      }
    }
    return limit;
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException noSuchLimit) {
      return List.of();
    }
  }

  private static int parse(String text) {
    try {
      return Integer.parseInt(text.strip().split(" ", 2)[0]);
    } catch (NumberFormatException unlimited) {
      return Integer.MAX_VALUE;
    }
  }
}
