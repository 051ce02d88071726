package io.millrace.broker.api.transaction;

import io.millrace.protocol.message.ErrorCode;

/// The errors for a producer that was fenced by another one with its transactional id.
final class Fencing {
  private Fencing() {}

  /// `INVALID_PRODUCER_EPOCH` in place of `PRODUCER_FENCED` for versions without that error.
  static ErrorCode error(ErrorCode error, boolean knowsFenced) {
    return error == ErrorCode.PRODUCER_FENCED && !knowsFenced
        ? ErrorCode.INVALID_PRODUCER_EPOCH
        : error;
  }
}
