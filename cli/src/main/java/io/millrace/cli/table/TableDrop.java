package io.millrace.cli.table;

import io.millrace.cli.cluster.AdminCommand;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace table drop`
@Command(
    name = "drop",
    description =
        "Deletes a table with its files. If its topic has table.enable=true, a new table begins from the records that the topic has.",
    mixinStandardHelpOptions = true)
final class TableDrop extends AdminCommand {
  @Parameters(paramLabel = "NAME", description = "The table, as 'millrace table list' names it.")
  private String name = "";

  @Option(names = "--yes", description = "Gives up its rows for good.")
  private boolean isConfirmed;

  @Override
  protected void run(ClusterOperations client, PrintWriter out) throws IOException {
    DescribedTable table =
        client.tables().describe(name).stream()
            .filter(each -> each.name().equals(name) && !each.tableId().isZero())
            .filter(each -> !each.state().equals("dropping"))
            .findFirst()
            .orElseThrow(
                () ->
                    new IOException(
                        "there is no table '" + name + "'. 'millrace table list' has all"));
    if (!isConfirmed) {
      throw new IOException(
          "this would delete the %d rows of table '%s' for good. Add --yes"
              .formatted(table.rows(), name));
    }
    client.tables().drop(table);
    out.println("dropped table " + name);
    if (table.state().equals("active")) {
      out.println("Its topic has table.enable=true, so a new table begins.");
    }
  }
}
