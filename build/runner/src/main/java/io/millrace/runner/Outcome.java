package io.millrace.runner;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/// The result of a [Job].
///
/// @param exitCode empty if the time limit has stopped the job
record Outcome(Job job, OptionalInt exitCode, Duration time, List<TestEvent> events) {
  List<TestEvent> events(TestEvent.Kind kind) {
    return events.stream().filter(each -> each.kind() == kind).toList();
  }

  /// Whether the process has failed, or has exited before its last test, even with code 0.
  boolean hasProcessFailed() {
    int expected = events(TestEvent.Kind.FAILED).isEmpty() ? 0 : TestJvm.TEST_FAILED;
    return exitCode.isPresent()
        && (exitCode.getAsInt() != expected
            || (job.hasTests() && events(TestEvent.Kind.END).isEmpty()));
  }

  boolean hasFailed() {
    return hasProcessFailed() || !events(TestEvent.Kind.FAILED).isEmpty();
  }
}
