package io.millrace.coordinator.group.share;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.membership.GroupDraft;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// A working copy of a share group while a command is decided.
final class ShareDraft implements GroupDraft<ShareGroup> {
  private final List<StateRecord> records = new ArrayList<>();
  private final List<Integer> cuts = new ArrayList<>();
  private final List<Runnable> changes = new ArrayList<>();
  private ShareGroup group;

  ShareDraft(ShareGroup group) {
    this.group = group;
  }

  @Override
  public ShareGroup group() {
    return group;
  }

  List<StateRecord> records() {
    return records;
  }

  @Override
  public void write(StateRecord record) {
    records.add(record);
    group = Objects.requireNonNull(group.with(record));
  }

  /// Writes the topics if they have changed, and returns whether they have.
  boolean update(StatefulTopics topics) {
    if (topics.equals(group.topics())) {
      return false;
    }
    write(ShareRecords.topics(group.id(), topics));
    return true;
  }

  void bumpEpoch(long metadataHash) {
    write(ShareRecords.epoch(group.id(), group.epoch() + 1, metadataHash));
  }

  @Override
  public void cut() {
    cuts.add(records.size());
  }

  @Override
  public void afterwards(Runnable change) {
    changes.add(change);
  }

  <A> Decision<A> decision(A answer) {
    return Decision.of(records, answer).cutAt(cuts).changing(() -> changes.forEach(Runnable::run));
  }
}
