package io.millrace.coordinator.share;

import io.millrace.protocol.RawTaggedField;
import java.util.Comparator;
import java.util.List;

/// The stored state of consecutive offsets of a share partition. An offset in no range is available
/// and has never been delivered.
///
/// @param deliveryCount how many deliveries have ended
/// @param dueMs before which available records are not delivered, in milliseconds since the Unix
///   epoch; 0 for no delay
public record StateRange(long first, long last, Status status, short deliveryCount, long dueMs) {
  private static final byte AVAILABLE_STATE = 0;
  private static final byte ACKNOWLEDGED_STATE = 2;
  private static final byte ARCHIVING_STATE = 3;
  private static final byte ARCHIVED_STATE = 4;

  private static final Comparator<StateRange> PROGRESS =
      Comparator.comparing((StateRange range) -> range.status != Status.AVAILABLE)
          .thenComparingInt(StateRange::deliveryCount)
          .thenComparingLong(StateRange::dueMs);

  /// What has become of the records. Those that are neither available nor finished are *dead*: they
  /// await the dead-letter topic, and the status says how their last delivery ended.
  public enum Status {
    AVAILABLE(-1),
    /// Accepted, given up, or without a record.
    FINISHED(-1),
    REJECTED(1),
    RELEASED(2),
    LOCK_EXPIRED(3),
    CONSUMER_CLOSED(4),
    /// Kafka stores no reason.
    UNKNOWN(-1);

    private final long reasonCode;

    Status(long reasonCode) {
      this.reasonCode = reasonCode;
    }

    public boolean isDead() {
      return this != AVAILABLE && this != FINISHED;
    }

    private static Status ofDead(long reasonCode) {
      for (Status status : values()) {
        if (status.isDead() && status.reasonCode == reasonCode) {
          return status;
        }
      }
      return UNKNOWN;
    }
  }

  /// The constructor of a message's state batch.
  @FunctionalInterface
  public interface Encoding<T> {
    T of(
        long first,
        long last,
        byte state,
        short deliveryCount,
        long dueMs,
        long deadReason,
        List<RawTaggedField> unknown);
  }

  /// Finished offsets keep no delivery count, so that their ranges can be joined.
  public static StateRange finished(long first, long last) {
    return new StateRange(first, last, Status.FINISHED, (short) 1, 0);
  }

  /// Offsets that have never been delivered.
  public static StateRange fresh(long first, long last) {
    return new StateRange(first, last, Status.AVAILABLE, (short) 0, 0);
  }

  /// Converts a message's state batch.
  public static StateRange decode(
      long first, long last, byte state, short deliveryCount, long dueMs, long deadReason) {
    return switch (state) {
      case ACKNOWLEDGED_STATE, ARCHIVED_STATE -> finished(first, last);
      case ARCHIVING_STATE ->
          new StateRange(first, last, Status.ofDead(deadReason), deliveryCount, 0);
      default -> new StateRange(first, last, Status.AVAILABLE, deliveryCount, Math.max(0, dueMs));
    };
  }

  public <T> T encode(Encoding<T> encoding) {
    if (status.isDead()) {
      return encoding.of(
          first, last, ARCHIVING_STATE, deliveryCount, -1, status.reasonCode, List.of());
    }
    byte state = status == Status.FINISHED ? ACKNOWLEDGED_STATE : AVAILABLE_STATE;
    return encoding.of(first, last, state, deliveryCount, dueMs > 0 ? dueMs : -1, -1, List.of());
  }

  /// The same state for other offsets.
  public StateRange over(long newFirst, long newLast) {
    return new StateRange(newFirst, newLast, status, deliveryCount, dueMs);
  }

  /// Whether `next` follows this range directly and has the same state.
  public boolean isContinuedBy(StateRange next) {
    return next.first == last + 1
        && next.status == status
        && next.deliveryCount == deliveryCount
        && next.dueMs == dueMs;
  }

  /// Whether records in this unfinished state have come at least as far as those in `other`.
  boolean isAtLeast(StateRange other) {
    return PROGRESS.compare(this, other) >= 0;
  }

  boolean isValid() {
    return first >= 0 && first <= last && last <= OffsetSet.MAX && deliveryCount >= 0;
  }
}
