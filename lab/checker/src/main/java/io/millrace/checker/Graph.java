package io.millrace.checker;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A directed graph over the numbers below its size. Finds a shortest cycle in each of its strongly
/// connected components.
final class Graph {
  private final int size;
  private int[] from = new int[16];
  private int[] to = new int[16];
  private int edges;

  Graph(int size) {
    this.size = size;
  }

  /// Adds an edge, unless source and target are the same.
  void add(int source, int target) {
    if (source == target) {
      return;
    }
    if (edges == from.length) {
      from = Arrays.copyOf(from, edges * 2);
      to = Arrays.copyOf(to, edges * 2);
    }
    from[edges] = source;
    to[edges++] = target;
  }

  /// A shortest cycle for each component that has one.
  List<List<Integer>> cycles() {
    int[] starts = new int[size + 1];
    for (int i = 0; i < edges; i++) {
      starts[from[i] + 1]++;
    }
    for (int i = 0; i < size; i++) {
      starts[i + 1] += starts[i];
    }
    int[] targets = new int[edges];
    int[] next = Arrays.copyOf(starts, size);
    for (int i = 0; i < edges; i++) {
      targets[next[from[i]]++] = to[i];
    }
    int[] components = new Tarjan(starts, targets).run();
    List<List<Integer>> cycles = new ArrayList<>();
    int[] sizes = new int[size];
    for (int component : components) {
      sizes[component]++;
    }
    for (int vertex = 0; vertex < size; vertex++) {
      int component = components[vertex];
      if (sizes[component] > 1) {
        sizes[component] = 0; // reported
        cycles.add(shortest(vertex, starts, targets, components));
      }
    }
    return cycles;
  }

  /// The shortest path from a vertex back to itself within its component, by breadth-first search.
  private List<Integer> shortest(int start, int[] starts, int[] targets, int[] components) {
    int[] cameFrom = new int[size];
    Arrays.fill(cameFrom, -1);
    ArrayDeque<Integer> queue = new ArrayDeque<>();
    queue.add(start);
    while (!queue.isEmpty()) {
      int vertex = queue.removeFirst();
      for (int i = starts[vertex]; i < starts[vertex + 1]; i++) {
        int target = targets[i];
        if (target == start) {
          List<Integer> cycle = new ArrayList<>();
          for (int at = vertex; at != start; at = cameFrom[at]) {
            cycle.add(at);
          }
          cycle.add(start);
          return cycle.reversed();
        }
        if (components[target] == components[start] && cameFrom[target] < 0) {
          cameFrom[target] = vertex;
          queue.add(target);
        }
      }
    }
    throw new IllegalStateException("a component of several vertices has a cycle");
  }

  /// Tarjan's algorithm for strongly connected components, without recursion.
  private static final class Tarjan {
    private final int[] starts;
    private final int[] targets;
    private final int size;
    private final int[] index;
    private final int[] low;
    private final int[] edge;
    private final int[] component;
    private final boolean[] isOnStack;
    private final int[] stack;
    private int stackSize;
    private int nextIndex = 1;
    private int nextComponent;

    Tarjan(int[] starts, int[] targets) {
      this.starts = starts;
      this.targets = targets;
      size = starts.length - 1;
      index = new int[size];
      low = new int[size];
      edge = new int[size];
      component = new int[size];
      isOnStack = new boolean[size];
      stack = new int[size];
    }

    int[] run() {
      int[] path = new int[size];
      for (int root = 0; root < size; root++) {
        if (index[root] == 0) {
          explore(root, path);
        }
      }
      return component;
    }

    private void explore(int root, int[] path) {
      int depth = 0;
      path[0] = root;
      enter(root);
      while (depth >= 0) {
        int vertex = path[depth];
        if (edge[vertex] < starts[vertex + 1]) {
          int target = targets[edge[vertex]++];
          if (index[target] == 0) {
            path[++depth] = target;
            enter(target);
          } else if (isOnStack[target]) {
            low[vertex] = Math.min(low[vertex], index[target]);
          }
        } else {
          leave(vertex);
          depth--;
          if (depth >= 0) {
            low[path[depth]] = Math.min(low[path[depth]], low[vertex]);
          }
        }
      }
    }

    private void enter(int vertex) {
      index[vertex] = nextIndex;
      low[vertex] = nextIndex++;
      edge[vertex] = starts[vertex];
      stack[stackSize++] = vertex;
      isOnStack[vertex] = true;
    }

    private void leave(int vertex) {
      if (low[vertex] != index[vertex]) {
        return;
      }
      int member;
      do {
        member = stack[--stackSize];
        isOnStack[member] = false;
        component[member] = nextComponent;
      } while (member != vertex);
      nextComponent++;
    }
  }
}
