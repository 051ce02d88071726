package io.millrace.broker;

import io.millrace.protocol.message.ErrorCode;
import java.util.EnumSet;
import java.util.Set;

/// The errors that a client of a cluster retries.
final class ClusterErrors {
  private static final Set<ErrorCode> TEMPORARY =
      EnumSet.of(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          ErrorCode.LEADER_NOT_AVAILABLE,
          ErrorCode.FENCED_LEADER_EPOCH,
          ErrorCode.UNKNOWN_LEADER_EPOCH,
          ErrorCode.OFFSET_NOT_AVAILABLE,
          ErrorCode.NOT_ENOUGH_REPLICAS,
          ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
          ErrorCode.REQUEST_TIMED_OUT,
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          ErrorCode.UNKNOWN_TOPIC_ID,
          ErrorCode.KAFKA_STORAGE_ERROR,
          ErrorCode.NETWORK_EXCEPTION,
          ErrorCode.NOT_COORDINATOR,
          ErrorCode.COORDINATOR_NOT_AVAILABLE,
          ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
          ErrorCode.CONCURRENT_TRANSACTIONS,
          ErrorCode.UNSTABLE_OFFSET_COMMIT,
          ErrorCode.NOT_CONTROLLER,
          ErrorCode.BROKER_NOT_AVAILABLE);

  private ClusterErrors() {}

  static boolean isTemporary(ErrorCode error) {
    return TEMPORARY.contains(error);
  }

  /// An error that no fault explains is a bug.
  static void requireTemporary(String what, ErrorCode error) {
    if (!isTemporary(error)) {
      throw new AssertionError(what + " was answered " + error);
    }
  }
}
