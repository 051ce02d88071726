package io.millrace.checker;

import io.millrace.checker.Action.Work;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A history indexed for the passes: for each key, which operations wrote and read which values,
/// and the log that this implies.
final class Views {
  private final History history;
  private final List<Operation> operations;
  private final TreeMap<Integer, KeyView> keys = new TreeMap<>();
  private final boolean[] seenCommitted;

  /// A [Work] with its operation.
  record Done(Operation operation, Work work) {}

  Views(History history) {
    this.history = history;
    this.operations = history.operations();
    this.seenCommitted = new boolean[operations.size()];
    List<Done> works = works();
    works.forEach(this::addAccesses);
    works.forEach(this::noteSeen);
    works.forEach(this::addToLogs);
    keys.values().forEach(KeyView::seal);
  }

  List<Event> events() {
    return history.events();
  }

  List<Operation> operations() {
    return operations;
  }

  Collection<KeyView> keys() {
    return keys.values();
  }

  KeyView key(int key) {
    return keys.computeIfAbsent(key, KeyView::new);
  }

  List<Done> works() {
    List<Done> works = new ArrayList<>();
    for (Operation operation : operations) {
      if (operation.action() instanceof Work work) {
        works.add(new Done(operation, work));
      }
    }
    return works;
  }

  private void addAccesses(Done done) {
    for (Mop mop : done.work.mops()) {
      switch (mop) {
        case Mop.Write write ->
            key(write.key()).writers.put(write.value(), new Written(done, write));
        case Mop.Read read -> key(read.key()).addReader(done, read);
        case Mop.SentOffset _ -> {}
      }
    }
  }

  /// Marks the operations whose writes this one has read.
  private void noteSeen(Done done) {
    if (!done.operation.isOk()) {
      return;
    }
    for (Mop.Read read : done.work.reads()) {
      Written written = key(read.key()).writers.get(read.value());
      if (written != null && done.work.readsCommitted()) {
        seenCommitted[written.done.operation.id()] = true;
      }
    }
  }

  /// Whether a write is certainly in the log, because it was acknowledged or read. In a
  /// transaction, it is enough that another of its writes was read.
  boolean mustCommit(Written written) {
    Operation operation = written.done.operation;
    return switch (operation.type()) {
      case OK -> true;
      case FAIL, INVOKE -> false;
      case INFO ->
          written.done.work.isTransactional()
              ? seenCommitted[operation.id()]
              : key(written.write.key()).isRead(written.write.value());
    };
  }

  /// Whether an operation has certainly taken effect.
  boolean tookEffect(Operation operation) {
    return operation.isOk()
        || (operation.type() == Event.Type.INFO && seenCommitted[operation.id()]);
  }

  private void addToLogs(Done done) {
    for (Mop.Write write : done.work.writes()) {
      KeyView key = key(write.key());
      Written written = key.writers.get(write.value());
      if (written != null && write.hasOffset() && mustCommit(written)) {
        key.addToLog(write.offset(), write.value());
      }
    }
    for (Mop.Read read : done.work.reads()) {
      KeyView key = key(read.key());
      Written written = key.writers.get(read.value());
      if (done.work.readsCommitted() || (written != null && mustCommit(written))) {
        key.addToLog(read.offset(), read.value());
      }
    }
  }

  /// A write with its operation.
  record Written(Done done, Mop.Write write) {}

  /// A read with its operation.
  record Reading(Done done, Mop.Read read) {}

  /// The writes and reads of one key.
  static final class KeyView {
    private final int key;
    private final TreeMap<Long, Written> writers = new TreeMap<>();
    private final TreeMap<Long, List<Reading>> readers = new TreeMap<>();
    private final TreeMap<Long, List<Long>> log = new TreeMap<>();
    private final TreeMap<Long, Integer> indexes = new TreeMap<>();
    private final TreeMap<Long, List<Long>> offsetsOf = new TreeMap<>();

    KeyView(int key) {
      this.key = key;
    }

    int key() {
      return key;
    }

    private void addReader(Done done, Mop.Read read) {
      readers.computeIfAbsent(read.value(), _ -> new ArrayList<>()).add(new Reading(done, read));
    }

    private void addToLog(long offset, long value) {
      List<Long> values = log.computeIfAbsent(offset, _ -> new ArrayList<>(1));
      if (!values.contains(value)) {
        values.add(value);
        offsetsOf.computeIfAbsent(value, _ -> new ArrayList<>(1)).add(offset);
      }
    }

    private void seal() {
      int index = 0;
      for (long offset : log.keySet()) {
        indexes.put(offset, index++);
      }
      offsetsOf.values().forEach(offsets -> offsets.sort(null));
    }

    /// The values that were seen at each offset. There should be only one.
    SortedMap<Long, List<Long>> log() {
      return log;
    }

    /// The offsets at which each value was seen.
    SortedMap<Long, List<Long>> offsetsOf() {
      return offsetsOf;
    }

    /// The index of an offset among those with a known value; -1 if it has none.
    int index(long offset) {
      return indexes.getOrDefault(offset, -1);
    }

    Collection<Written> writes() {
      return writers.values();
    }

    @Nullable Written writer(long value) {
      return writers.get(value);
    }

    Collection<List<Reading>> reads() {
      return readers.values();
    }

    /// Whether a successful operation has read the value.
    boolean isRead(long value) {
      return readers.getOrDefault(value, List.of()).stream()
          .anyMatch(reading -> reading.done.operation.isOk());
    }

    /// The events that involve a value.
    List<Event> eventsOf(long value) {
      List<Event> events = new ArrayList<>();
      Written written = writers.get(value);
      if (written != null) {
        events.addAll(written.done.operation.events());
      }
      for (Reading reading : readers.getOrDefault(value, List.of())) {
        events.add(reading.done.operation.completion().orElse(reading.done.operation.invocation()));
      }
      return events.size() > 8 ? events.subList(0, 8) : events;
    }
  }
}
