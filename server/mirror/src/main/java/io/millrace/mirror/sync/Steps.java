package io.millrace.mirror.sync;

import io.millrace.host.Tasks;
import java.io.IOException;

/// Runs steps that do not depend on each other.
final class Steps {
  private Steps() {}

  /// Runs the second step even if the first fails. In a `finally` block, its failure would replace
  /// an interruption, and the task would never end.
  static void both(Tasks.Body first, Tasks.Body second) throws IOException, InterruptedException {
    try {
      first.run();
    } catch (IOException | RuntimeException e) {
      second.run();
      throw e;
    }
    second.run();
  }
}
