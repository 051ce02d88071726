import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds knots (dependency cycles) in a graph of names: sets of nodes that all reach each other
/// (Tarjan's strongly connected components).
final class Knots {
  private final Map<String, Set<String>> graph;
  private final Map<String, Integer> indexes = new HashMap<>();
  private final Map<String, Integer> lowest = new HashMap<>();
  private final Deque<String> path = new ArrayDeque<>();
  private final List<Set<String>> found = new ArrayList<>();

  private Knots(Map<String, Set<String>> graph) {
    this.graph = graph;
  }

  /// An edge of the graph, and the size of the largest knot that remains without it.
  record Cut(String from, String to, int left) {}

  /// Returns the components, most of which have a single node. Nodes that are not keys of the graph
  /// are skipped.
  static List<Set<String>> of(Map<String, Set<String>> graph) {
    Knots knots = new Knots(graph);
    for (String node : graph.keySet()) {
      if (!knots.indexes.containsKey(node)) {
        knots.visit(node);
      }
    }
    return knots.found;
  }

  private void visit(String node) {
    int index = indexes.size();
    indexes.put(node, index);
    lowest.put(node, index);
    path.push(node);
    for (String next : graph.get(node)) {
      if (!graph.containsKey(next)) {
        continue;
      }
      if (!indexes.containsKey(next)) {
        visit(next);
      }
      // A node that is already in a component is no longer on the path.
      if (lowest.containsKey(next)) {
        lowest.merge(node, lowest.get(next), Math::min);
      }
    }
    if (lowest.get(node) == index) {
      Set<String> knot = new TreeSet<>();
      while (!knot.contains(node)) {
        knot.add(path.pop());
      }
      lowest.keySet().removeAll(knot);
      found.add(knot);
    }
  }

  /// Returns the edge within a knot whose removal leaves the smallest knots.
  static Cut cut(Map<String, Set<String>> graph, Set<String> knot) {
    Map<String, Set<String>> inside = new TreeMap<>();
    for (String node : knot) {
      Set<String> next = new TreeSet<>(graph.get(node));
      next.retainAll(knot);
      inside.put(node, next);
    }
    List<Cut> cuts = new ArrayList<>();
    for (String from : knot) {
      for (String to : List.copyOf(inside.get(from))) {
        inside.get(from).remove(to);
        int left = of(inside).stream().mapToInt(Collection::size).max().orElseThrow();
        inside.get(from).add(to);
        cuts.add(new Cut(from, to, left));
      }
    }
    return cuts.stream().min(Comparator.comparingInt(Cut::left)).orElseThrow();
  }
}
