package io.millrace.cli.access;

import io.millrace.cli.text.Summary;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `millrace acl`: manages ACLs.
@Command(name = "acl", description = Summary.ACL, mixinStandardHelpOptions = true)
public final class AclCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// Adds the subcommands. In the annotation they would slow down `millrace --help`.
  public static void addSubcommands(CommandLine acl) {
    acl.addSubcommand(new AclList())
        .addSubcommand(new AclAdd())
        .addSubcommand(new AclDelete())
        .addSubcommand(new AclCheck());
  }

  @Override
  public Integer call() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "Name a subcommand: list, add, delete or check");
  }
}
