package io.millrace.client.internal.produce;

import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of sending a batch.
///
/// @param code `NETWORK_EXCEPTION` if no answer came
/// @param baseOffset -1 if it is not known
/// @param badRecords the numbers of the records that are to blame, if the node named them (KIP-467)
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

  /// Whether it is unknown if the batch was stored. A leader that is replaced while it waits for
  /// the others has stored it, and who leads next may have it, too.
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

  /// Whether the partition expected another batch from this producer.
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

  /// The reason of a failure, for people.
  String describe() {
    return message == null ? code.toString() : message;
  }
}
