package io.millrace.cli.config;

import io.millrace.cli.text.Summary;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `millrace config`: the settings of brokers.
@Command(name = "config", description = Summary.CONFIG, mixinStandardHelpOptions = true)
public final class ConfigCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// Adds the subcommands. In the annotation they would slow down `millrace --help`.
  public static void addSubcommands(CommandLine config) {
    config.addSubcommand(new ConfigGet()).addSubcommand(new ConfigSet());
  }

  @Override
  public Integer call() {
    throw new CommandLine.ParameterException(spec.commandLine(), "Name a subcommand: get or set");
  }
}
