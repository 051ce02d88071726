package io.millrace.queue.window;

import java.util.Locale;
import java.util.concurrent.atomic.AtomicLongArray;

/// What has happened to records in all share partitions of a broker.
@SuppressWarnings("EnumOrdinal") // indexes an array that never leaves the process
public final class QueueCounters {
  /// An event in the life of a record.
  public enum Event {
    DELIVERED,
    ACCEPTED,
    RELEASED,
    REJECTED,
    RENEWED,
    LOCK_EXPIRED,
    /// Released because the share session of its consumer ended.
    CONSUMER_CLOSED,
    /// Rejected or out of deliveries, in a group without a dead-letter topic.
    SKIPPED,
    DEAD_LETTERED,
    /// Removed by retention, DeleteRecords or compaction while it was unfinished.
    EXPIRED,
    REDRIVEN;

    /// The event as metrics name it.
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final AtomicLongArray counts = new AtomicLongArray(Event.values().length);

  public void add(Event event, long records) {
    counts.addAndGet(event.ordinal(), records);
  }

  public long get(Event event) {
    return counts.get(event.ordinal());
  }
}
