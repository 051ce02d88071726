package io.millrace.chaos.workload;

import io.millrace.checker.Action;
import io.millrace.checker.Event;
import io.millrace.checker.History;
import io.millrace.checker.Mop;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// The operations of the clients, on one monotonic clock, recorded when they end. Also errors that
/// the clients notice themselves.
///
/// Many threads write to it. It is read when they are done.
public final class Recording {
  /// A completed operation.
  record Done(int process, long invokedNs, long completedNs, Event.Type type, Action action) {}

  private record Moment(long timeNs, boolean isEnd, Done done) {}

  private final Queue<Done> operations = new ConcurrentLinkedQueue<>();
  private final Queue<String> anomalies = new ConcurrentLinkedQueue<>();
  private final Map<Long, Long> sources = new ConcurrentHashMap<>();

  private final AtomicInteger processes = new AtomicInteger();
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong indeterminate = new AtomicLong();
  private final AtomicLong readCount = new AtomicLong();

  /// The number of a new process.
  int nextProcess() {
    return processes.incrementAndGet();
  }

  /// Adds an operation that ends now.
  void add(int process, long invokedNs, Event.Type type, Action action) {
    operations.add(new Done(process, invokedNs, System.nanoTime(), type, action));
    if (action instanceof Action.Work work) {
      for (Mop mop : work.mops()) {
        switch (mop) {
          case Mop.Write _ -> counter(type).incrementAndGet();
          case Mop.Read _ -> readCount.incrementAndGet();
          case Mop.SentOffset _ -> {}
        }
      }
    }
  }

  private AtomicLong counter(Event.Type type) {
    return switch (type) {
      case OK -> acknowledged;
      case FAIL -> failed;
      case INFO, INVOKE -> indeterminate;
    };
  }

  /// Records that a value in the pipeline's output is a copy of one in its input.
  void copied(long value, long source) {
    sources.put(value, source);
  }

  /// The value in the input of which this value is a copy; -1 if there is none.
  long sourceOf(long value) {
    return sources.getOrDefault(value, -1L);
  }

  public void anomaly(String kind, String text) {
    anomalies.add(kind + ": " + text);
  }

  public List<String> anomalies() {
    return new ArrayList<>(anomalies);
  }

  /// All writes that were acknowledged so far.
  List<Mop.Write> acknowledgedWrites() {
    List<Mop.Write> writes = new ArrayList<>();
    for (Done done : operations) {
      if (done.type() == Event.Type.OK && done.action() instanceof Action.Work work) {
        for (Mop mop : work.mops()) {
          if (mop instanceof Mop.Write write) {
            writes.add(write);
          }
        }
      }
    }
    return writes;
  }

  /// The history, in the order in which things happened.
  ///
  /// @param startNs the time at which the clock of the history starts
  public History history(long startNs) {
    List<Moment> moments = new ArrayList<>();
    for (Done done : operations) {
      moments.add(new Moment(done.invokedNs(), false, done));
      moments.add(new Moment(done.completedNs(), true, done));
    }
    moments.sort(Comparator.comparingLong(Moment::timeNs));
    History history = new History();
    for (Moment moment : moments) {
      Done done = moment.done();
      long nanos = moment.timeNs() - startNs;
      if (moment.isEnd()) {
        history.complete(nanos, done.process(), done.type(), done.action());
      } else {
        history.invoke(nanos, done.process(), done.action());
      }
    }
    return history;
  }

  public long acknowledged() {
    return acknowledged.get();
  }

  public long failed() {
    return failed.get();
  }

  public long indeterminate() {
    return indeterminate.get();
  }

  public long readCount() {
    return readCount.get();
  }
}
