package io.millrace.metadata.controller;

import io.millrace.host.Clock;
import io.millrace.host.StopSignal;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.record.MetadataRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The commands that are decided but not yet completed, in order. They are queued, then appended to
/// the log in groups, then committed. Guarded by the lock of [Proposals].
final class PendingCommands {
  /// An append takes no further command once it has this many records.
  private static final int MAX_RECORDS_PER_APPEND = 20_000;

  private final Clock clock;
  private final ArrayDeque<Pending> queue = new ArrayDeque<>();

  /// Commands whose records are appended, but not yet committed.
  private final ArrayDeque<Pending> appended = new ArrayDeque<>();

  private int count;

  /// The number of commands at the head of the queue that are appended one by one.
  private int singles;

  PendingCommands(Clock clock) {
    this.clock = clock;
  }

  /// A command that is decided but not yet completed.
  static final class Pending {
    final List<MetadataRecord> records;
    final int epoch;

    /// Not a condition of the lock: each woken client would queue for that, ahead of heartbeats,
    /// and may have to wait for a carrier then.
    final StopSignal done;

    /// Set before the signal.
    @Nullable CommandFailedException failure;

    /// The offset of the last record that must be committed; known once it is appended.
    private long offset = -1;

    private Pending(List<MetadataRecord> records, int epoch, StopSignal done) {
      this.records = records;
      this.epoch = epoch;
      this.done = done;
    }
  }

  /// The number of commands.
  int count() {
    return count;
  }

  boolean areQueued() {
    return !queue.isEmpty();
  }

  Pending queue(List<MetadataRecord> records, int epoch) {
    Pending pending = new Pending(records, epoch, new StopSignal(clock));
    queue.add(pending);
    count++;
    return pending;
  }

  /// Takes the next commands to append. None if none are queued.
  List<Pending> takeGroup() {
    List<Pending> group = new ArrayList<>();
    int size = 0;
    int limit = singles > 0 ? 0 : MAX_RECORDS_PER_APPEND;
    singles = Math.max(0, singles - 1);
    while (!queue.isEmpty()
        && (group.isEmpty()
            || (queue.getFirst().epoch == group.getFirst().epoch
                && size + queue.getFirst().records.size() <= limit))) {
      Pending pending = queue.removeFirst();
      size += pending.records.size();
      group.add(pending);
    }
    return group;
  }

  /// Requeues commands that could not be appended.
  ///
  /// @param oneByOne whether they are too large to be appended together
  void putBack(List<Pending> group, boolean oneByOne) {
    group.reversed().forEach(queue::addFirst);
    if (oneByOne) {
      singles = group.size();
    }
  }

  /// Marks the commands as appended, with their last record at `offset`.
  void noteAppended(List<Pending> group, long offset) {
    for (Pending pending : group) {
      pending.offset = offset;
      appended.add(pending);
    }
  }

  /// The offset of the last appended record, given the last committed offset `committed`.
  long lastAppended(long committed) {
    return appended.isEmpty() ? committed : appended.getLast().offset;
  }

  /// The image after all appended records, some of which are already in `committed`.
  ClusterImage withAppended(ClusterImage committed, int epoch) {
    ClusterImage next = committed;
    for (Pending pending : appended) {
      if (pending.offset > committed.offset()) {
        next = next.applyAll(epoch, pending.records);
      }
    }
    return next;
  }

  /// Completes the commands up to this offset.
  void complete(long committed) {
    while (!appended.isEmpty() && appended.getFirst().offset <= committed) {
      complete(appended.removeFirst(), null);
    }
  }

  /// Completes a command that is no longer in any queue.
  void complete(Pending pending, @Nullable CommandFailedException failure) {
    pending.failure = failure;
    pending.done.give();
    count--;
  }

  void failQueued(CommandFailedException failure) {
    queue.forEach(pending -> complete(pending, failure));
    queue.clear();
    singles = 0;
  }

  void failAll(CommandFailedException failure) {
    appended.forEach(pending -> complete(pending, failure));
    appended.clear();
    failQueued(failure);
  }
}
