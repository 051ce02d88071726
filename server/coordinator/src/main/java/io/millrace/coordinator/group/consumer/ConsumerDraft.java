package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.membership.GroupDraft;
import java.util.ArrayList;
import java.util.List;

/// A working copy of a consumer group while a command is decided. It collects the records to write,
/// the group as they change it, and the resulting soft state changes. All of that takes effect when
/// the records are applied, or not at all.
public final class ConsumerDraft implements GroupDraft<ConsumerGroup> {
  private final List<StateRecord> records = new ArrayList<>();
  private final List<Integer> cuts = new ArrayList<>();
  private final List<Runnable> changes = new ArrayList<>();
  private ConsumerGroup group;

  public ConsumerDraft(ConsumerGroup group) {
    this.group = group;
  }

  @Override
  public ConsumerGroup group() {
    return group;
  }

  public List<StateRecord> records() {
    return records;
  }

  @Override
  public void write(StateRecord record) {
    records.add(record);
    ConsumerGroup next = group.with(record);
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

  @Override
  public void cut() {
    cuts.add(records.size());
  }

  @Override
  public void afterwards(Runnable change) {
    changes.add(change);
  }

  /// The decision, with an answer.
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
