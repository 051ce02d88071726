package io.millrace.queue.window;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The runs of a share partition, indexed by offset and by state.
@SuppressWarnings("EnumOrdinal") // indexes an array that never leaves the process
final class Runs {
  /// The heap size of a run with its index entries.
  private static final int RUN_BYTES = 192;

  private final TreeMap<Long, Run> byOffset = new TreeMap<>();
  private final TreeMap<Long, Run> ready = new TreeMap<>();
  private final TreeSet<Run> dead = new TreeSet<>(Run.BY_OFFSET);
  private final TreeSet<Run> retries =
      new TreeSet<>(Comparator.comparingLong((Run run) -> run.dueMs).thenComparing(Run.BY_OFFSET));
  private final TreeSet<Lease> leases = new TreeSet<>(Lease.BY_END);
  private final long[] counts = new long[RecordState.values().length];
  private long count;
  private long bytes;
  private long nextLease;

  /// Adds a run that waits for its key.
  void add(Run run) {
    byOffset.put(run.first, run);
    counts[run.state.ordinal()] += run.count();
    count += run.count();
    bytes += run.count() * run.bytesPerRecord;
  }

  void remove(Run run) {
    unindex(run);
    byOffset.remove(run.first);
    counts[run.state.ordinal()] -= run.count();
    count -= run.count();
    bytes -= run.count() * run.bytesPerRecord;
  }

  void move(Run run, RecordState next) {
    unindex(run);
    counts[run.state.ordinal()] -= run.count();
    run.state = next;
    counts[next.ordinal()] += run.count();
    index(run);
  }

  Lease newLease(String memberId, long endNanos) {
    return new Lease(memberId, endNanos, nextLease++);
  }

  /// Lets the locks of a new lease run until `endNanos`.
  void start(Lease lease, long endNanos) {
    lease.endNanos = endNanos;
    lease.isRunning = true;
    if (!lease.isEmpty()) {
      leases.add(lease);
    }
  }

  /// Locks a run, or renews its lock.
  void lock(Run run, Lease lease) {
    move(run, RecordState.ACQUIRED);
    if (lease.add(run) && lease.isRunning) {
      leases.add(lease);
    }
  }

  private void index(Run run) {
    switch (run.state) {
      case READY -> ready.put(run.first, run);
      case WAITING_FOR_RETRY -> retries.add(run);
      case WAITING_FOR_DEAD_LETTER_TOPIC -> dead.add(run);
      case WAITING_FOR_KEY, ACQUIRED, STORING -> {}
    }
  }

  private void unindex(Run run) {
    switch (run.state) {
      case READY -> ready.remove(run.first);
      case WAITING_FOR_RETRY -> retries.remove(run);
      case WAITING_FOR_DEAD_LETTER_TOPIC -> dead.remove(run);
      case WAITING_FOR_KEY, ACQUIRED, STORING -> {}
    }
    Lease lease = run.lease;
    if (lease != null && lease.remove(run)) {
      leases.remove(lease);
    }
  }

  /// Ends a run before `offset` if it goes on beyond, and adds the rest. A run that is being stored
  /// stays whole, because its write refers to it.
  void split(Run run, long offset) {
    if (run.first < offset && offset <= run.last && run.state != RecordState.STORING) {
      Run rest = run.splitAt(offset);
      byOffset.put(rest.first, rest);
      index(rest);
      Lease lease = rest.lease;
      if (lease != null) {
        lease.add(rest);
      }
    }
  }

  /// Splits runs at both ends, and returns those in between.
  List<Run> isolate(long first, long last) {
    List<Run> found = new ArrayList<>(1);
    Run run = atOrAfter(first);
    while (run != null && run.first <= last) {
      split(run, first);
      if (run.last >= first) {
        split(run, last + 1);
        found.add(run);
      }
      run = run.last >= last ? null : atOrAfter(run.last + 1);
    }
    return found;
  }

  /// The run with this offset, or else the next one.
  @Nullable Run atOrAfter(long offset) {
    Run floor = valueOf(byOffset.floorEntry(offset));
    return floor != null && floor.last >= offset ? floor : valueOf(byOffset.higherEntry(offset));
  }

  /// The first ready run that begins at or after `offset`.
  @Nullable Run readyFrom(long offset) {
    return valueOf(ready.ceilingEntry(offset));
  }

  private static @Nullable Run valueOf(Map.@Nullable Entry<Long, Run> entry) {
    return entry == null ? null : entry.getValue();
  }

  @Nullable Run nextRetry() {
    return retries.isEmpty() ? null : retries.first();
  }

  /// The running leases with locks, the one that ends first at the head.
  NavigableSet<Lease> leases() {
    return leases;
  }

  NavigableSet<Run> dead() {
    return dead;
  }

  Collection<Run> all() {
    return byOffset.values();
  }

  /// The number of records.
  long count() {
    return count;
  }

  long count(RecordState state) {
    return counts[state.ordinal()];
  }

  /// The size of the records in the log.
  long bytes() {
    return bytes;
  }

  long heapBytes() {
    return (long) RUN_BYTES * byOffset.size();
  }
}
