package io.millrace.quorum;

import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/// Follows a log of topic records and keeps their names: the one at index i has offset i. Its
/// snapshot is all of them.
final class Recorder implements MetadataLog.Follower {
  private final List<MetadataRecord> records = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private final AtomicBoolean isBusy = new AtomicBoolean();
  private int leadingEpoch = -1;
  private int epoch = -1;
  private int snapshots;

  static MetadataRecord record(String name) {
    return TopicRecord.builder().name(name).topicId(new Uuid(1, name.hashCode())).build();
  }

  private void enter() {
    if (!isBusy.compareAndSet(false, true)) {
      violations.add("two calls at once");
    }
  }

  @Override
  public synchronized void onSnapshot(long offset, int newEpoch, List<MetadataRecord> snapshot) {
    enter();
    if (offset + 1 != snapshot.size() || offset + 1 < records.size()) {
      violations.add("a snapshot of " + snapshot.size() + " at " + offset);
    }
    records.clear();
    records.addAll(snapshot);
    snapshots++;
    moved(newEpoch);
  }

  @Override
  public synchronized void onCommitted(long base, int newEpoch, List<MetadataRecord> committed) {
    enter();
    if (base != records.size()) {
      violations.add("offset " + base + " after " + records.size() + " records");
    }
    records.addAll(committed);
    moved(newEpoch);
  }

  private void moved(int newEpoch) {
    if (newEpoch < epoch) {
      violations.add("epoch " + newEpoch + " after " + epoch);
    }
    epoch = newEpoch;
    isBusy.set(false);
    notifyAll();
  }

  @Override
  public synchronized void onLeading(int newEpoch) {
    enter();
    if (newEpoch < epoch || leadingEpoch >= 0) {
      violations.add("leading in epoch " + newEpoch + " after " + epoch);
    }
    leadingEpoch = newEpoch;
    isBusy.set(false);
    notifyAll();
  }

  @Override
  public synchronized void onNotLeading() {
    enter();
    leadingEpoch = -1;
    isBusy.set(false);
    notifyAll();
  }

  @Override
  public synchronized MetadataLog.Snapshot snapshot() {
    return new MetadataLog.Snapshot(records.size() - 1, epoch, List.copyOf(records));
  }

  synchronized int leadingEpoch() {
    return leadingEpoch;
  }

  synchronized int snapshots() {
    return snapshots;
  }

  synchronized List<String> violations() {
    return List.copyOf(violations);
  }

  synchronized List<String> names() {
    return records.stream().map(each -> ((TopicRecord) each).name()).toList();
  }

  synchronized MetadataRecord record(long offset) {
    return records.get((int) offset);
  }

  synchronized int size() {
    return records.size();
  }

  /// Returns once the record at `offset` was delivered.
  synchronized void awaitOffset(long offset) throws InterruptedException {
    while (records.size() <= offset) {
      wait();
    }
  }

  /// Whether the record at `offset` was delivered, or this node stopped leading in `inEpoch`.
  synchronized boolean awaitCommitted(long offset, int inEpoch) throws InterruptedException {
    while (records.size() <= offset && leadingEpoch == inEpoch) {
      wait();
    }
    return records.size() > offset;
  }
}
