package io.millrace.cli.stored;

import io.millrace.cli.text.Summary;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `millrace log`: inspects the files of a stopped broker.
@Command(name = "log", description = Summary.LOG, mixinStandardHelpOptions = true)
public final class LogCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// Adds `verify` and `dump` to this command. Not by its annotation, or `millrace --help` would
  /// take longer.
  public static void addSubcommands(CommandLine log) {
    log.addSubcommand(new LogVerify()).addSubcommand(new LogDump());
  }

  @Override
  public Integer call() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "Name a subcommand: verify or dump");
  }
}
