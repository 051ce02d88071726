package io.millrace.cli.backup;

import io.millrace.cli.cluster.AdminCommand;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace backup skip-lost`
@Command(
    name = "skip-lost",
    description =
        "Gives up the records that the store has lost and no disk has, so that consumers go on after them. Without --yes it only lists them.",
    mixinStandardHelpOptions = true)
final class BackupSkipLost extends AdminCommand {
  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description = "Only this topic. May be repeated.")
  private List<String> topics = new ArrayList<>();

  @Option(names = "--yes", description = "Skips the records.")
  private boolean isConfirmed;

  @Override
  protected void run(ClusterOperations client, PrintWriter out) throws IOException {
    List<String> ranges = client.backup().skipLost(topics, !isConfirmed);
    ranges.forEach(
        each -> out.println((isConfirmed ? "skipped " : "would skip ") + Printable.message(each)));
    if (ranges.isEmpty()) {
      out.println(
          "no records are known to be lost. 'millrace backup verify --data' reads them all");
    } else if (!isConfirmed) {
      out.println("If the objects cannot be put back, run this again with --yes.");
    }
  }
}
