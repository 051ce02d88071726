package io.millrace.checker;

import io.millrace.checker.Action.Work;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Gatherers;

/// Builds a [History] for clients that report only results, and not when their operations began.
/// All sends and deliveries count as concurrent, so only sequence numbers order the writes.
///
/// Not thread-safe.
public final class Observations {
  /// An operation for each record would cost more time and memory, and one for all records would
  /// make an anomaly's events unreadable.
  private static final int RECORDS_PER_OPERATION = 20;

  private record Outcome(Event.Type type, Action action) {}

  private record Change(long nanos, int process, Event.Type type, Action.Own own) {}

  private final List<Outcome> concurrent = new ArrayList<>();
  private final List<Change> changes = new ArrayList<>();
  private final List<Mop.Read> log = new ArrayList<>();

  /// Adds writes with the same outcome, in the order in which they were sent. Those of aborted
  /// transactions have failed.
  public Observations sent(Event.Type outcome, Collection<Mop.Write> writes) {
    for (List<Mop> part : split(writes)) {
      concurrent.add(new Outcome(outcome, new Work(part, false, true, List.of())));
    }
    return this;
  }

  /// Adds committed records that a group has received. Their order is not checked, since a
  /// rebalance may have come between any two.
  public Observations delivered(Collection<Mop.Read> reads) {
    for (List<Mop> part : split(reads)) {
      List<Integer> rebalanced = part.stream().map(Mop::key).distinct().toList();
      concurrent.add(new Outcome(Event.Type.OK, new Work(part, false, true, rebalanced)));
    }
    return this;
  }

  /// Adds the committed records that one consumer has read at the end, in its order.
  public Observations finallyRead(List<Mop.Read> reads) {
    log.addAll(reads);
    return this;
  }

  /// Adds an ownership. Members may report theirs in any order, with times from a shared clock.
  public Observations owned(Action.Own own, long fromNs, long untilNs, Event.Type outcome) {
    int process = changes.size() / 2;
    changes.add(new Change(fromNs, process, Event.Type.INVOKE, own));
    changes.add(new Change(Math.max(fromNs, untilNs), process, outcome, own));
    return this;
  }

  private static List<List<Mop>> split(Collection<? extends Mop> mops) {
    return mops.stream().gather(Gatherers.<Mop>windowFixed(RECORDS_PER_OPERATION)).toList();
  }

  public History history() {
    History history = new History();
    int first = changes.size() / 2;
    for (int i = 0; i < concurrent.size(); i++) {
      history.invoke(0, first + i, concurrent.get(i).action);
    }
    long startNs = changes.stream().mapToLong(Change::nanos).min().orElse(0);
    long nanos = 0;
    for (Change change :
        changes.stream().sorted(Comparator.comparingLong(Change::nanos)).toList()) {
      nanos = change.nanos - startNs;
      if (change.type == Event.Type.INVOKE) {
        history.invoke(nanos, change.process, change.own);
      } else {
        history.complete(nanos, change.process, change.type, change.own);
      }
    }
    for (int i = 0; i < concurrent.size(); i++) {
      history.complete(nanos, first + i, concurrent.get(i).type, concurrent.get(i).action);
    }
    int reader = first + concurrent.size();
    for (List<Mop> part : split(log)) {
      history.invoke(nanos, reader, Work.poll());
      history.complete(nanos, reader, Event.Type.OK, new Work(part, false, true, List.of()));
    }
    return history;
  }
}
