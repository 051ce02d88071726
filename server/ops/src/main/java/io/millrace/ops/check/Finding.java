package io.millrace.ops.check;

/// The result of one check.
///
/// @param found what was seen, or why it could not be seen. It may contain text from the cluster
public record Finding(Check check, Status status, String found) {
  /// A check passes only if everything that it is about was seen.
  public enum Status {
    PASSED,
    FAILED,
    NOT_CHECKED
  }

  /// Whether the cluster cannot be called ready: a critical check has failed or could not be made.
  public boolean isBlocking() {
    return check.severity() == Check.Severity.CRITICAL && status != Status.PASSED;
  }
}
