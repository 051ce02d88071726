package io.millrace.mirror.state;

import com.google.errorprone.annotations.FormatMethod;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;

/// An operation is not possible as things are. Other IO errors may pass by themselves.
public final class Refusal extends IOException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode error;

  @FormatMethod
  public Refusal(String format, Object... values) {
    this(Outcome.failed(ErrorCode.POLICY_VIOLATION, String.format(format, values)));
  }

  Refusal(Outcome outcome) {
    super(outcome.message());
    this.error = outcome.error();
  }

  static Refusal conflict(String subject) {
    return new Refusal(
        Outcome.failed(
            ErrorCode.INVALID_UPDATE_VERSION, subject + " was changed meanwhile. Try again"));
  }

  static void unlessDone(Outcome outcome) throws Refusal {
    if (!outcome.isDone()) {
      throw new Refusal(outcome);
    }
  }

  /// Whether the same change may succeed on newer metadata.
  public boolean isConflict() {
    return error == ErrorCode.INVALID_UPDATE_VERSION;
  }

  public Outcome outcome() {
    return Outcome.failed(error, String.valueOf(getMessage()));
  }
}
