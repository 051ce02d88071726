package io.millrace.metadata.controller.decision;

import io.millrace.protocol.message.ErrorCode;

/// The result of one part of a command: a protocol error code and, on failure, an error message.
public record Outcome(ErrorCode error, String message) {
  public static final Outcome DONE = new Outcome(ErrorCode.NONE, "");

  public static Outcome failed(ErrorCode error, String message) {
    return new Outcome(error, message);
  }

  public static Outcome unknownTopic(String name) {
    return failed(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "There is no topic '" + name + "'");
  }

  public static Outcome repeatedTopic(String name) {
    return failed(
        ErrorCode.INVALID_REQUEST, "The request names topic '" + name + "' more than once");
  }

  /// The outcome for a partition that a request names more than once.
  public static Outcome repeatedPartition() {
    return failed(ErrorCode.INVALID_REQUEST, "The request names it more than once");
  }

  public static Outcome unknownPartition(String topic, int partition) {
    return failed(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        "There is no partition %d of a topic '%s'".formatted(partition, topic));
  }

  public boolean isDone() {
    return error == ErrorCode.NONE;
  }
}
