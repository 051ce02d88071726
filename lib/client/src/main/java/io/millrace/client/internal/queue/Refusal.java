package io.millrace.client.internal.queue;

import io.millrace.client.error.ClientException;
import io.millrace.protocol.message.ErrorCode;
import org.jspecify.annotations.Nullable;

/// The error code of a response, which may be `NONE`, with the broker's explanation.
public record Refusal(ErrorCode code, @Nullable String message) {
  public static final Refusal NONE = new Refusal(ErrorCode.NONE, null);

  public static Refusal of(short code, @Nullable String message) {
    return new Refusal(ErrorCode.forCode(code), message);
  }

  public boolean isError() {
    return code != ErrorCode.NONE;
  }

  /// Whether the broker does not lead the partition, and so has forgotten its locks.
  public boolean isMoved() {
    return switch (code) {
      case NOT_LEADER_OR_FOLLOWER,
          FENCED_LEADER_EPOCH,
          UNKNOWN_TOPIC_ID,
          UNKNOWN_TOPIC_OR_PARTITION ->
          true;
      default -> false;
    };
  }

  /// Whether the error ends the subscription, because retrying would not help.
  public boolean isFatal() {
    return switch (code) {
      case GROUP_AUTHORIZATION_FAILED,
          TOPIC_AUTHORIZATION_FAILED,
          CLUSTER_AUTHORIZATION_FAILED,
          INVALID_GROUP_ID,
          UNSUPPORTED_VERSION ->
          true;
      default -> false;
    };
  }

  public ClientException toException(String what) {
    return ClientException.Refused.because(what, code, message);
  }

  public String describe() {
    return (message == null || message.isEmpty() ? code.message() : message) + " (" + code + ")";
  }
}
