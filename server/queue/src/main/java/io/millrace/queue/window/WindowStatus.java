package io.millrace.queue.window;

import io.millrace.coordinator.Now;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A snapshot of a window, for operators.
///
/// @param startOffset of the oldest unfinished record
/// @param counts the records that were read from the log, by state
/// @param unread the offsets before the end of the log that have not been read
/// @param expired the offsets that the log has lost while they were unfinished
/// @param nextDueMs of the next scheduled record or retry; -1 if there is none
/// @param fullLimit the setting whose limit keeps further records from being read; null if none
///   does
public record WindowStatus(
    long startOffset,
    Map<RecordState, Long> counts,
    long scheduled,
    long unread,
    long expired,
    long nextDueMs,
    @Nullable String fullLimit,
    @Nullable Blocker blocker) {

  /// The record that holds up the most others of its key, or else the oldest one that was
  /// delivered.
  ///
  /// @param memberId that holds it
  /// @param untilMs when its lock or backoff ends; -1 if it has neither
  /// @param behind the records with the same key that wait for it
  public record Blocker(
      long offset,
      RecordState state,
      short deliveryCount,
      @Nullable String memberId,
      long untilMs,
      int behind) {

    static Blocker of(Run run, int behind, Now now) {
      Lease lease = run.lease;
      long untilMs =
          lease != null
              ? now.wallMs() + (lease.endNanos - now.nanos()) / 1_000_000
              : run.state == RecordState.WAITING_FOR_RETRY ? run.dueMs : -1;
      // Storing takes a moment only, and ends an acquisition.
      RecordState state = run.state == RecordState.STORING ? RecordState.ACQUIRED : run.state;
      return new Blocker(
          run.first,
          state,
          run.deliveryCount,
          lease == null ? null : lease.memberId,
          untilMs,
          behind);
    }
  }

  public long count(RecordState state) {
    return counts.getOrDefault(state, 0L);
  }
}
