package io.millrace.cli.backup;

import io.millrace.cli.cluster.AdminCommand;
import io.millrace.cli.cluster.StoreReport;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeArchiveResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import picocli.CommandLine.Command;

/// `millrace backup status`
@Command(
    name = "status",
    description =
        "Shows the age of a running cluster's backup, and what keeps records from the store. Exits with 1 if anything does, or there is no store.",
    mixinStandardHelpOptions = true)
final class BackupStatus extends AdminCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private boolean hasProblems;

  @Override
  protected void run(ClusterOperations client, PrintWriter out) throws IOException {
    DescribeArchiveResponse store =
        client
            .backup()
            .describe(TIMEOUT)
            .orElseThrow(
                () ->
                    new IOException(
                        "this node has no object store, or runs a version without one. Set remote.storage.url on all nodes"));
    StoreReport.print(store, out);
    hasProblems = !store.problems().isEmpty();
  }

  @Override
  protected int exitCode() {
    return hasProblems ? BackupCommand.FAILED : 0;
  }
}
