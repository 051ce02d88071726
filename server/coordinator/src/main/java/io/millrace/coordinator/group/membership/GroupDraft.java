package io.millrace.coordinator.group.membership;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.StateRecord;
import java.util.ArrayList;
import java.util.List;

/// A working copy of a group while a command is decided. It collects the records to write, the
/// group as they change it, and the resulting soft state changes. All of that takes effect when the
/// records are applied, or not at all.
public final class GroupDraft<G extends EpochGroup<G, ?>> {
  private final List<StateRecord> records = new ArrayList<>();
  private final List<Integer> cuts = new ArrayList<>();
  private final List<Runnable> changes = new ArrayList<>();
  private G group;

  public GroupDraft(G group) {
    this.group = group;
  }

  /// The group with the records that were written so far.
  public G group() {
    return group;
  }

  public List<StateRecord> records() {
    return records;
  }

  public void write(StateRecord record) {
    records.add(record);
    G next = group.with(record);
    if (next != null) {
      group = next;
    }
  }

  public void write(List<StateRecord> more) {
    more.forEach(this::write);
  }

  /// Adds records of another group, or of another kind of group.
  public void writeForeign(List<StateRecord> more) {
    records.addAll(more);
  }

  /// Allows the records that follow to be in another batch, which the log may lose.
  public void cut() {
    cuts.add(records.size());
  }

  /// Changes soft state, such as timers, after the records are applied.
  public void afterwards(Runnable change) {
    changes.add(change);
  }

  /// The decision, with an answer.
  public <A> Decision<A> decision(A answer) {
    return Decision.of(records, answer).cutAt(cuts).changing(this::change);
  }

  /// The decision of a timeout, which has no answer.
  public Decision<Void> decision() {
    return Decision.write(records).cutAt(cuts).changing(this::change);
  }

  private void change() {
    changes.forEach(Runnable::run);
  }
}
