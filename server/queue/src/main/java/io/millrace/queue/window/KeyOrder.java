package io.millrace.queue.window;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Decides which records may be delivered: of each key only the one with the lowest offset, and
/// only while no other is out for delivery. Records without a key always may.
///
/// Keys are known by their hashes. A collision only makes two keys wait for each other.
final class KeyOrder {
  private static final int KEY_BYTES = 144;

  private final Runs runs;
  private final Map<Long, Key> keys = new HashMap<>();

  /// The unfinished records of a key.
  private static final class Key {
    final PriorityQueue<Run> idle = new PriorityQueue<>(1, Run.BY_OFFSET);

    /// The record that is acquired, or whose outcome is being stored.
    @Nullable Run out;

    /// The record that is next.
    @Nullable Run head() {
      return out == null ? idle.peek() : out;
    }
  }

  /// A record, and the number of records with its key that wait for it.
  record Blocker(Run run, int behind) {}

  KeyOrder(Runs runs) {
    this.runs = runs;
  }

  /// Takes a run that is new, or whose delivery has failed.
  void offer(Run run) {
    if (run.key == Run.NO_KEY) {
      free(run);
      return;
    }
    Key key = keys.computeIfAbsent(run.key, _ -> new Key());
    Run before = key.head();
    if (run.equals(key.out)) {
      key.out = null;
    }
    key.idle.add(run);
    Run head = Objects.requireNonNull(key.head());
    if (before != null && !before.equals(head)) {
      runs.move(before, RecordState.WAITING_FOR_KEY);
    }
    if (key.out == null && (head.equals(run) || !head.equals(before))) {
      free(head);
    }
  }

  private void free(Run run) {
    runs.move(run, run.dueMs > 0 ? RecordState.WAITING_FOR_RETRY : RecordState.READY);
  }

  /// Notes that a ready run is acquired.
  void take(Run run) {
    Key key = run.key == Run.NO_KEY ? null : keys.get(run.key);
    if (key != null) {
      key.out = key.idle.remove();
    }
  }

  /// Takes out a run that will not be delivered again, so that the next of its key can be.
  void remove(Run run) {
    Key key = run.key == Run.NO_KEY ? null : keys.get(run.key);
    if (key == null) {
      return;
    }
    boolean wasHead = run.equals(key.head());
    if (run.equals(key.out)) {
      key.out = null;
    } else if (run.state.isIdle()) {
      key.idle.remove(run);
    }
    Run head = key.head();
    if (head == null) {
      keys.remove(run.key);
    } else if (wasHead) {
      free(head);
    }
  }

  /// The record for which the most others wait; null if none waits.
  @Nullable Blocker worstBlocker() {
    Blocker worst = null;
    for (Key key : keys.values()) {
      Run head = Objects.requireNonNull(key.head());
      int behind = key.idle.size() - (key.out == null ? 1 : 0);
      boolean isWorse =
          worst == null
              ? behind > 0
              : behind > worst.behind || (behind == worst.behind && head.first < worst.run.first);
      if (isWorse) {
        worst = new Blocker(head, behind);
      }
    }
    return worst;
  }

  long heapBytes() {
    return (long) KEY_BYTES * keys.size();
  }
}
