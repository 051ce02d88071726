package io.millrace.cli.access;

import io.millrace.cli.text.Summary;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `millrace user`: manages SCRAM users and groups.
@Command(name = "user", description = Summary.USER, mixinStandardHelpOptions = true)
public final class UserCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// Adds the subcommands. In the annotation they would slow down `millrace --help`.
  public static void addSubcommands(CommandLine user) {
    user.addSubcommand(new UserList())
        .addSubcommand(new UserAdd())
        .addSubcommand(new UserDelete())
        .addSubcommand(new UserGroups.Show())
        .addSubcommand(new UserGroups.Join())
        .addSubcommand(new UserGroups.Leave());
  }

  @Override
  public Integer call() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "Name a subcommand: list, add, delete, groups, join or leave");
  }
}
