package io.millrace.cli.mirror;

import io.millrace.cli.text.Summary;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `millrace mirror`
@Command(name = "mirror", description = Summary.MIRROR, mixinStandardHelpOptions = true)
public final class MirrorCommand implements Callable<Integer> {
  static final int FAILED = 1;

  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// Adds the subcommands. In the annotation they would slow down `millrace --help`.
  public static void addSubcommands(CommandLine mirror) {
    List.of(
            new MirrorChange.Check(),
            new MirrorChange.Add(),
            new MirrorStatus(),
            new MirrorVerify(),
            new MirrorChange.Pause(),
            new MirrorChange.Resume(),
            new MirrorChange.Promote(),
            new MirrorChange.Failover(),
            new MirrorChange.Reverse(),
            new MirrorChange.Remove())
        .forEach(mirror::addSubcommand);
  }

  @Override
  public Integer call() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "Name a subcommand: " + String.join(", ", spec.subcommands().keySet()));
  }
}
