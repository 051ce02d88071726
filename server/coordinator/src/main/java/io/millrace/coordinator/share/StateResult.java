package io.millrace.coordinator.share;

import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The outcome of a request to the share coordinator. Only reads fill in the state.
///
/// @param startOffset -1 if the group has not read the partition yet
/// @param finishedCount the number of finished offsets after the start offset
/// @param ranges empty in a summary
public record StateResult(
    ErrorCode error,
    @Nullable String message,
    StateEpochs epochs,
    long startOffset,
    long finishedCount,
    List<StateRange> ranges,
    StateMarks marks) {
  /// A success without a state.
  public static final StateResult DONE = failed(ErrorCode.NONE, null);

  public static StateResult failed(ErrorCode error, @Nullable String message) {
    return new StateResult(
        error, message, StateEpochs.NONE, DeliveryState.NO_START, -1, List.of(), StateMarks.NONE);
  }

  public boolean isDone() {
    return error == ErrorCode.NONE;
  }

  /// Whether a summary is of a partition that the group has subscribed to.
  public boolean isInitialized() {
    return isDone() && epochs.generation() != -1;
  }

  /// The error and its message, for a log.
  public String describeError() {
    return message == null ? error.name() : error.name() + ": " + message;
  }
}
