package io.millrace.cli.schema;

import io.millrace.cli.text.Summary;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `millrace schema`: manages the schemas of a registry.
@Command(name = "schema", description = Summary.SCHEMA, mixinStandardHelpOptions = true)
public final class SchemaCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// Adds the subcommands. In the annotation they would slow down `millrace --help`.
  public static void addSubcommands(CommandLine schema) {
    schema
        .addSubcommand(new SchemaList())
        .addSubcommand(new SchemaGet())
        .addSubcommand(new SchemaAdd())
        .addSubcommand(new SchemaCheck())
        .addSubcommand(new SchemaSet())
        .addSubcommand(new SchemaDelete());
  }

  @Override
  public Integer call() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "Name a subcommand: list, get, add, check, set or delete");
  }
}
