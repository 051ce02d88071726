package io.millrace.broker.api.group;

import io.millrace.protocol.message.ErrorCode;

/// The errors for clients of groups when the coordinator cannot write.
public final class GroupErrors {
  private GroupErrors() {}

  /// The protocol has no error for members of a group that is too large to be written.
  static ErrorCode ofMember(ErrorCode error) {
    return error == ErrorCode.MESSAGE_TOO_LARGE ? ErrorCode.UNKNOWN_SERVER_ERROR : error;
  }

  /// A rebalance that had begun is forgotten when its group is loaded. Consumers join again after
  /// this error. After `COORDINATOR_LOAD_IN_PROGRESS`, which they know from all other requests of
  /// groups, KafkaConsumer.poll would throw an exception.
  static ErrorCode ofSync(ErrorCode error) {
    return error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
        ? ErrorCode.REBALANCE_IN_PROGRESS
        : ofMember(error);
  }

  public static ErrorCode ofCommit(ErrorCode error) {
    return error == ErrorCode.MESSAGE_TOO_LARGE ? ErrorCode.INVALID_COMMIT_OFFSET_SIZE : error;
  }
}
