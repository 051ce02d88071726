package io.millrace.cli.table;

import io.millrace.cli.cluster.AdminCommand;
import io.millrace.cli.text.Table;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace table status`
@Command(
    name = "status",
    description =
        "Shows the lag and the bad records of tables. Exits with 1 if there is a problem.",
    mixinStandardHelpOptions = true)
final class TableStatus extends AdminCommand {
  @Parameters(
      paramLabel = "NAME",
      arity = "0..1",
      description = "A table or its topic. Default: all.")
  private String name = "";

  private boolean hasProblems;

  @Override
  protected void run(ClusterOperations client, PrintWriter out) throws IOException {
    List<DescribedTable> tables = client.tables().describe(name);
    if (tables.isEmpty() && !name.isEmpty()) {
      throw new IOException("there is no table '" + name + "'. Set table.enable=true on the topic");
    } else if (tables.isEmpty()) {
      out.println("No topic has a table. Set table.enable=true on one.");
      return;
    }
    List<List<String>> rows =
        new ArrayList<>(List.of(List.of("TABLE", "STATE", "ROWS", "LAG", "BEHIND", "BAD RECORDS")));
    for (DescribedTable table : tables) {
      rows.add(
          List.of(
              table.name(),
              table.state(),
              Long.toString(table.rows()),
              Long.toString(table.lagOffsets()),
              table.lagMs() / 1000 + " s",
              Long.toString(table.badRecords())));
    }
    Table.print(out, rows);
    tables.forEach(table -> printFindings(table, out));
  }

  private void printFindings(DescribedTable table, PrintWriter out) {
    if (table.missedOffsets() > 0) {
      out.printf(
          "note: Table '%s' lacks %d offsets, which its topic had deleted before they were read.%n",
          table.name(), table.missedOffsets());
    }
    if (table.lostOffsets() > 0) {
      out.printf(
          "note: Table '%s' has %d offsets that its topic has lost since.%n",
          table.name(), table.lostOffsets());
    }
    if (!table.problem().isEmpty()) {
      out.printf("problem: Table '%s': %s%n", table.name(), Printable.message(table.problem()));
      hasProblems = true;
    }
  }

  @Override
  protected int exitCode() {
    return hasProblems ? 1 : 0;
  }
}
