package io.millrace.cli.table;

import io.millrace.cli.text.Summary;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `millrace table`
@Command(name = "table", description = Summary.TABLE, mixinStandardHelpOptions = true)
public final class TableCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// Adds the subcommands. In the annotation they would slow down `millrace --help`.
  public static void addSubcommands(CommandLine table) {
    List.of(new TableList(), new TableStatus(), new TableDrop()).forEach(table::addSubcommand);
  }

  @Override
  public Integer call() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "Name a subcommand: " + String.join(", ", spec.subcommands().keySet()));
  }
}
