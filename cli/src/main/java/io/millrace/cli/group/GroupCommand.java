package io.millrace.cli.group;

import io.millrace.cli.text.Summary;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `millrace group`: inspects and changes consumer groups and share groups.
@Command(name = "group", description = Summary.GROUP, mixinStandardHelpOptions = true)
public final class GroupCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// Adds the subcommands. In the annotation they would slow down `millrace --help`.
  public static void addSubcommands(CommandLine group) {
    group
        .addSubcommand(new GroupList())
        .addSubcommand(new GroupDescribe())
        .addSubcommand(new GroupLag())
        .addSubcommand(new GroupSeek())
        .addSubcommand(new GroupExport())
        .addSubcommand(new GroupSet())
        .addSubcommand(new GroupUnset())
        .addSubcommand(new GroupRedrive())
        .addSubcommand(new GroupDelete());
  }

  @Override
  public Integer call() {
    throw new CommandLine.ParameterException(
        spec.commandLine(),
        "Name a subcommand: list, describe, lag, seek, export, set, unset, redrive or delete");
  }
}
