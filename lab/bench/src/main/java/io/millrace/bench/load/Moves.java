package io.millrace.bench.load;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Decides which replicas a [ReplicaMover] moves next.
final class Moves {
  private final List<Integer> nodes;
  private final int limit;
  private final Map<Integer, List<Integer>> running = new TreeMap<>();
  private int next;
  private int completed;

  /// @param limit the number of moves at a time
  Moves(List<Integer> nodes, int limit) {
    this.nodes = nodes;
    this.limit = limit;
  }

  /// Notes which moves have ended, and returns the targets of those to start, by partition.
  ///
  /// @param replicas the current replicas of each partition, the leader first
  Map<Integer, List<Integer>> advance(List<List<Integer>> replicas) {
    int before = running.size();
    running.entrySet().removeIf(move -> move.getValue().equals(replicas.get(move.getKey())));
    completed += before - running.size();
    var started = new TreeMap<Integer, List<Integer>>();
    for (int i = 0; i < replicas.size() && running.size() < limit; i++) {
      List<Integer> current = replicas.get(next);
      Optional<Integer> free = nodes.stream().filter(node -> !current.contains(node)).findFirst();
      if (free.isPresent() && !running.containsKey(next)) {
        List<Integer> target = List.of(current.getFirst(), free.get());
        running.put(next, target);
        started.put(next, target);
      }
      next = (next + 1) % replicas.size();
    }
    return started;
  }

  int completed() {
    return completed;
  }
}
