package io.millrace.cli.access;

import io.millrace.cli.text.Summary;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `millrace user`: manages SCRAM users.
@Command(name = "user", description = Summary.USER, mixinStandardHelpOptions = true)
public final class UserCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// Adds the subcommands. In the annotation they would slow down `millrace --help`.
  public static void addSubcommands(CommandLine user) {
    user.addSubcommand(new UserList()).addSubcommand(new UserAdd()).addSubcommand(new UserDelete());
  }

  @Override
  public Integer call() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "Name a subcommand: list, add or delete");
  }
}
