package io.millrace.cli.client;

import io.millrace.cli.text.Summary;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `millrace user`: manages the users that can log in.
@Command(name = "user", description = Summary.USER, mixinStandardHelpOptions = true)
public final class UserCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// Adds what this command can do. Not by its annotation, or `millrace --help` would take longer.
  public static void addSubcommands(CommandLine user) {
    user.addSubcommand(new UserList()).addSubcommand(new UserAdd()).addSubcommand(new UserDelete());
  }

  @Override
  public Integer call() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "Say what to do: list, add or delete");
  }
}
