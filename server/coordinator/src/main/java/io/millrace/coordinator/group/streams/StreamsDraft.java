package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.context.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// A working copy of a streams group while a command is decided. It collects the records to write,
/// the group as they change it, and the resulting soft state changes. All of that takes effect when
/// the records are applied, or not at all.
final class StreamsDraft {
  private final List<StateRecord> records = new ArrayList<>();
  private final List<Integer> cuts = new ArrayList<>();
  private final List<Runnable> changes = new ArrayList<>();
  private StreamsGroup group;

  StreamsDraft(StreamsGroup group) {
    this.group = group;
  }

  /// A new group that takes the id of an empty group of another kind.
  static StreamsDraft replacing(Group other) {
    StreamsDraft draft = new StreamsDraft(StreamsGroup.empty(other.id()));
    draft.records.addAll(other.tombstones());
    draft.cut();
    return draft;
  }

  /// The group with the records that were written so far.
  StreamsGroup group() {
    return group;
  }

  void write(StateRecord record) {
    records.add(record);
    group = Objects.requireNonNull(group.with(record));
  }

  /// Allows the records that follow to be in another batch, which the log may lose.
  void cut() {
    cuts.add(records.size());
  }

  /// Changes soft state, such as timers, after the records are applied.
  void afterwards(Runnable change) {
    changes.add(change);
  }

  <A> Decision<A> decision(A answer) {
    return Decision.of(records, answer).cutAt(cuts).changing(this::change);
  }

  /// The decision of a timeout, which has no answer.
  Decision<Void> decision() {
    return Decision.write(records).cutAt(cuts).changing(this::change);
  }

  private void change() {
    changes.forEach(Runnable::run);
  }
}
