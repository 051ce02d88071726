package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Decision;
import io.millrace.coordinator.StateRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A working copy of a classic group while a command is decided. It collects the group's next
/// value, the records to write, and the resulting answers and timers. All of that takes effect when
/// the records are applied, or not at all.
final class ClassicDraft {
  private final Consumer<ClassicGroup> store;
  private final List<StateRecord> records = new ArrayList<>(1);
  private final List<Runnable> changes = new ArrayList<>();
  private ClassicGroup group;

  /// @param store receives the updated group
  ClassicDraft(ClassicGroup group, Consumer<ClassicGroup> store) {
    this.group = group;
    this.store = store;
  }

  /// The group with the command's changes so far.
  ClassicGroup group() {
    return group;
  }

  @Nullable ClassicMember member(String memberId) {
    return group.member(memberId);
  }

  void set(ClassicGroup next) {
    group = next;
  }

  /// Adds a member to the group, or replaces the member with its id.
  void set(ClassicMember member) {
    group = group.with(member);
  }

  void write(StateRecord record) {
    records.add(record);
  }

  /// Defers completing an answer or changing a timer until the records are applied.
  void afterwards(Runnable change) {
    changes.add(change);
  }

  <A> Decision<A> decision(A answer) {
    return Decision.of(records, answer).changing(this::takeEffect);
  }

  /// The decision, with an answer that this command or a later one completes.
  <A> Decision<A> decision(Answer<A> answer) {
    return Decision.later(records, answer).changing(this::takeEffect);
  }

  /// The decision of a timeout, which has no answer.
  Decision<Void> decision() {
    return Decision.write(records).changing(this::takeEffect);
  }

  /// Takes effect at once, outside of a command. This is for a rebalance that begins: it writes no
  /// record, because no member has joined again yet.
  void takeEffectWithoutRecords() {
    if (!records.isEmpty()) {
      throw new IllegalStateException("a rebalance ended as it began: " + group);
    }
    takeEffect();
  }

  private void takeEffect() {
    store.accept(group);
    changes.forEach(Runnable::run);
  }
}
