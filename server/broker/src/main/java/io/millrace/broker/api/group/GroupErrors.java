package io.millrace.broker.api.group;

import io.millrace.protocol.message.ErrorCode;

/// The errors that group clients get when the coordinator cannot write.
public final class GroupErrors {
  private GroupErrors() {}

  /// The protocol has no error for members of a group that is too large to be written.
  public static ErrorCode ofMember(ErrorCode error) {
    return error == ErrorCode.MESSAGE_TOO_LARGE ? ErrorCode.UNKNOWN_SERVER_ERROR : error;
  }

  /// A rebalance in progress is forgotten when its group is loaded. This error makes consumers
  /// rejoin. `COORDINATOR_LOAD_IN_PROGRESS`, which they handle for all other group requests, would
  /// make KafkaConsumer.poll throw.
  static ErrorCode ofSync(ErrorCode error) {
    return error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
        ? ErrorCode.REBALANCE_IN_PROGRESS
        : ofMember(error);
  }

  public static ErrorCode ofCommit(ErrorCode error) {
    return error == ErrorCode.MESSAGE_TOO_LARGE ? ErrorCode.INVALID_COMMIT_OFFSET_SIZE : error;
  }
}
