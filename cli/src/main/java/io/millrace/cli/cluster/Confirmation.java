package io.millrace.cli.cluster;

import io.millrace.cli.text.Terminal;
import io.millrace.ops.cluster.ClusterOperations;
import java.io.IOException;
import picocli.CommandLine.Option;

/// The question before a node is drained or removed. It is asked only if the command was typed,
/// because scripts run these commands without `--yes`, also at a terminal.
final class Confirmation {
  @Option(
      names = "--yes",
      description = "Skips the confirmation, which is asked at a terminal, but not in a script.")
  private boolean isSure;

  private boolean hasAsked;
  private boolean isDeclined;

  /// Describes what the command will do. Scripts do not pay for the requests that this takes.
  interface Plan {
    String describe() throws IOException, InterruptedException;
  }

  /// Returns whether the command may go on.
  boolean confirm(ClusterOperations client, Plan plan) throws IOException, InterruptedException {
    hasAsked = !isSure && Terminal.isCommandTyped();
    isDeclined = hasAsked && !Terminal.confirms("This will " + plan.describe() + ". Continue?");
    if (hasAsked) {
      client.closeIdleConnections();
    }
    return !isDeclined;
  }

  /// A question can stay open for hours, so what a command has checked before it may no longer
  /// hold.
  boolean hasAsked() {
    return hasAsked;
  }

  int exitCode() {
    return isDeclined ? ClusterCommand.FAILED : 0;
  }
}
