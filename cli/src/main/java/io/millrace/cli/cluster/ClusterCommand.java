package io.millrace.cli.cluster;

import io.millrace.cli.text.Summary;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `millrace cluster`: works with clusters.
@Command(name = "cluster", description = Summary.CLUSTER, mixinStandardHelpOptions = true)
public final class ClusterCommand implements Callable<Integer> {
  /// The exit code for a user error or an unreachable cluster.
  static final int FAILED = 1;

  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// Adds the subcommands. In the annotation they would slow down `millrace --help`.
  public static void addSubcommands(CommandLine cluster) {
    cluster
        .addSubcommand(new ClusterUp())
        .addSubcommand(new ClusterStatus())
        .addSubcommand(new ClusterCheck())
        .addSubcommand(new Balance())
        .addSubcommand(new MovePartition())
        .addSubcommand(new Replicate())
        .addSubcommand(new CanStop())
        .addSubcommand(new Maintenance())
        .addSubcommand(new Drain())
        .addSubcommand(new Remove())
        .addSubcommand(new AddVoter())
        .addSubcommand(new RemoveVoter());
  }

  @Override
  public Integer call() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "Name a subcommand: " + String.join(", ", spec.subcommands().keySet()));
  }
}
