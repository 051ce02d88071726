package io.millrace.cli.backup;

import io.millrace.cli.text.Summary;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `millrace backup`
@Command(name = "backup", description = Summary.BACKUP, mixinStandardHelpOptions = true)
public final class BackupCommand implements Callable<Integer> {
  static final int FAILED = 1;

  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// Adds the subcommands. In the annotation they would slow down `millrace --help`.
  public static void addSubcommands(CommandLine backup) {
    backup
        .addSubcommand(new BackupStatus())
        .addSubcommand(new BackupVerify())
        .addSubcommand(new BackupSkipLost());
  }

  @Override
  public Integer call() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "Name a subcommand: " + String.join(", ", spec.subcommands().keySet()));
  }
}
