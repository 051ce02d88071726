package io.millrace.client.internal.produce;

import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of sending a batch.
///
/// @param code `NETWORK_EXCEPTION` if no response arrived
/// @param baseOffset -1 if unknown
/// @param badRecords the indexes of the invalid records, if the broker reported them (KIP-467)
record Outcome(
    ErrorCode code, long baseOffset, @Nullable String message, List<Integer> badRecords) {
  static Outcome stored(long baseOffset) {
    return new Outcome(ErrorCode.NONE, baseOffset, null, List.of());
  }

  static Outcome lost(String reason) {
    return new Outcome(ErrorCode.NETWORK_EXCEPTION, -1, reason, List.of());
  }

  boolean isStored() {
    return code == ErrorCode.NONE || code == ErrorCode.DUPLICATE_SEQUENCE_NUMBER;
  }

  /// Whether the batch may have been stored despite the error. A leader that is replaced while
  /// waiting for replication has appended it, and the next leader may have it too.
  boolean isUnknown() {
    return switch (code) {
      case NETWORK_EXCEPTION,
          NOT_LEADER_OR_FOLLOWER,
          REQUEST_TIMED_OUT,
          NOT_ENOUGH_REPLICAS_AFTER_APPEND,
          UNKNOWN_SERVER_ERROR,
          KAFKA_STORAGE_ERROR ->
          true;
      default -> false;
    };
  }

  /// Whether the broker expected a different batch from this producer.
  boolean isOutOfOrder() {
    return switch (code) {
      case OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_PRODUCER_ID, INVALID_PRODUCER_EPOCH -> true;
      default -> false;
    };
  }

  boolean isTooLarge() {
    return code == ErrorCode.MESSAGE_TOO_LARGE || code == ErrorCode.RECORD_LIST_TOO_LARGE;
  }

  boolean canBeRetried() {
    return code.isRetriable() || isOutOfOrder() || code == ErrorCode.UNKNOWN_TOPIC_ID;
  }

  /// Returns the error message.
  String describe() {
    return message == null ? code.toString() : message;
  }
}
