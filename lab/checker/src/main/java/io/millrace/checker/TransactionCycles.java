package io.millrace.checker;

import io.millrace.checker.Action.Work;
import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Rule: the order of operations has no cycle (Adya's G1c without write dependencies, since writes
/// of transactions are not isolated from each other). An operation comes after those whose writes
/// it reads, after earlier ones of its process, and after those that ended before it began. Reads
/// alone are checked first, then the order within processes is added, then real time. An anomaly is
/// reported with the fewest of these that it needs.
///
/// The vertices are the operations that took effect. Operations that send and poll without a
/// transaction are left out, because they do not happen at a single moment.
final class TransactionCycles implements Pass {

  @Override
  public List<Anomaly> find(Views views) {
    List<Operation> operations = views.operations();
    Graph graph = new Graph(operations.size());
    addReads(views, graph);
    List<Anomaly> found = report(Kind.G1C, operations, graph);
    if (found.isEmpty()) {
      addProcesses(views, graph);
      found = report(Kind.G1C_PROCESS, operations, graph);
    }
    if (found.isEmpty()) {
      addRealTime(views, graph);
      found = report(Kind.G1C_REALTIME, operations, graph);
    }
    return found;
  }

  private static boolean isVertex(Views views, Operation operation) {
    return views.tookEffect(operation)
        && operation.action() instanceof Work work
        && (work.isTransactional() || work.writes().isEmpty() || work.reads().isEmpty());
  }

  private static void addReads(Views views, Graph graph) {
    // Asking for each read would take quadratic time in a large poll.
    BitSet vertices = new BitSet();
    views.operations().forEach(each -> vertices.set(each.id(), isVertex(views, each)));
    for (Views.KeyView key : views.keys()) {
      for (List<Views.Reading> readings : key.reads()) {
        for (Views.Reading reading : readings) {
          Operation reader = reading.done().operation();
          Views.Written written = key.writer(reading.read().value());
          if (written != null
              && reading.done().work().readsCommitted()
              && vertices.get(reader.id())
              && vertices.get(written.done().operation().id())) {
            graph.add(written.done().operation().id(), reader.id());
          }
        }
      }
    }
  }

  private static void addProcesses(Views views, Graph graph) {
    TreeMap<Integer, Operation> last = new TreeMap<>();
    for (Operation operation : views.operations()) {
      if (isVertex(views, operation)) {
        Operation before = last.put(operation.process(), operation);
        if (before != null) {
          graph.add(before.id(), operation.id());
        }
      }
    }
  }

  /// Tracks the operations that have completed and have no known successor. An operation that
  /// begins now comes after these, and so after everything before them.
  private static void addRealTime(Views views, Graph graph) {
    @Nullable Operation[] byEvent = new Operation[views.events().size()];
    for (Operation operation : views.operations()) {
      if (isVertex(views, operation)) {
        byEvent[(int) operation.invocation().index()] = operation;
        operation.completion().ifPresent(event -> byEvent[(int) event.index()] = operation);
      }
    }
    Set<Integer> frontier = new LinkedHashSet<>();
    TreeMap<Integer, List<Integer>> before = new TreeMap<>();
    for (Event event : views.events()) {
      Operation operation = byEvent[(int) event.index()];
      if (operation == null) {
        continue;
      }
      if (event.type() == Event.Type.INVOKE) {
        frontier.forEach(over -> graph.add(over, operation.id()));
        before.put(operation.id(), List.copyOf(frontier));
      } else if (event.type() == Event.Type.OK) {
        before.getOrDefault(operation.id(), List.of()).forEach(frontier::remove);
        frontier.add(operation.id());
      }
    }
  }

  private static List<Anomaly> report(Kind kind, List<Operation> operations, Graph graph) {
    List<Anomaly> found = new ArrayList<>();
    for (List<Integer> cycle : graph.cycles()) {
      List<Event> events = new ArrayList<>();
      for (int id : cycle) {
        events.addAll(operations.get(id).events());
      }
      found.add(
          new Anomaly(
              kind,
              -1,
              List.of(),
              events,
              "each of these %d operations comes before the next, and the last before the first"
                  .formatted(cycle.size())));
    }
    return found;
  }
}
