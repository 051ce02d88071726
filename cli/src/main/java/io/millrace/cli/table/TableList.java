package io.millrace.cli.table;

import io.millrace.cli.cluster.AdminCommand;
import io.millrace.cli.stored.VerifyTable;
import io.millrace.cli.text.Table;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/// `millrace table list`
@Command(
    name = "list",
    description = "Lists the tables, with their sizes and their metadata files.",
    mixinStandardHelpOptions = true)
final class TableList extends AdminCommand {
  @Override
  protected void run(ClusterOperations client, PrintWriter out) throws IOException {
    List<List<String>> rows =
        new ArrayList<>(List.of(List.of("TABLE", "STATE", "ROWS", "FILES", "SIZE", "METADATA")));
    for (DescribedTable table : client.tables().describe("")) {
      rows.add(
          List.of(
              table.name(),
              table.state(),
              Long.toString(table.rows()),
              Long.toString(table.files()),
              VerifyTable.size(table.bytes()),
              table.metadata().isEmpty() ? "-" : Printable.text(table.metadata())));
    }
    Table.print(out, rows);
  }
}
