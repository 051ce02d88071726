package io.millrace.chaos;

import io.millrace.chaos.cluster.Cluster;
import io.millrace.chaos.workload.ClusterView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeSet;

/// The cluster, and the nodes that have no fault yet.
final class Stage {
  private final Cluster cluster;
  private final ClusterView view;
  private final SplittableRandom random;
  private final TreeSet<Integer> taken = new TreeSet<>();

  Stage(Cluster cluster, ClusterView view, SplittableRandom random) {
    this.cluster = cluster;
    this.view = view;
    this.random = random;
  }

  Cluster cluster() {
    return cluster;
  }

  ClusterView view() {
    return view;
  }

  SplittableRandom random() {
    return random;
  }

  /// Reserves the wanted node, or another one if it already has a fault.
  int take(Optional<Integer> wanted) {
    int node = wanted.filter(id -> !taken.contains(id)).orElseGet(this::free);
    taken.add(node);
    return node;
  }

  /// Reserves this many random nodes, or as many as are left.
  List<Integer> take(int count) {
    List<Integer> nodes = new ArrayList<>();
    for (int i = 0; i < count && taken.size() < cluster.settings().brokers(); i++) {
      nodes.add(take(Optional.empty()));
    }
    return nodes;
  }

  /// Reserves all nodes, even those that have a fault.
  List<Integer> takeAll() {
    List<Integer> nodes = new ArrayList<>();
    for (int id = 1; id <= cluster.settings().brokers(); id++) {
      nodes.add(id);
    }
    taken.addAll(nodes);
    return nodes;
  }

  boolean hasFree() {
    return taken.size() < cluster.settings().brokers();
  }

  private int free() {
    List<Integer> free = new ArrayList<>();
    for (int id = 1; id <= cluster.settings().brokers(); id++) {
      if (!taken.contains(id)) {
        free.add(id);
      }
    }
    return free.get(random.nextInt(free.size()));
  }

  <T> List<T> shuffled(List<T> items) {
    List<T> copy = new ArrayList<>(items);
    Collections.shuffle(copy, new Random(random.nextLong()));
    return copy;
  }

  /// Releases all nodes, after all faults were healed.
  void clear() {
    taken.clear();
  }
}
