package io.millrace.cli.topic;

import io.millrace.cli.text.Summary;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `millrace topic`: inspects and changes topics.
@Command(name = "topic", description = Summary.TOPIC, mixinStandardHelpOptions = true)
public final class TopicCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// Adds the subcommands. In the annotation they would slow down `millrace --help`.
  public static void addSubcommands(CommandLine topic) {
    topic
        .addSubcommand(new TopicList())
        .addSubcommand(new TopicCreate())
        .addSubcommand(new TopicDescribe())
        .addSubcommand(new TopicSet())
        .addSubcommand(new TopicUnset())
        .addSubcommand(new TopicTrim())
        .addSubcommand(new TopicDelete())
        .addSubcommand(new TopicUndelete());
  }

  @Override
  public Integer call() {
    throw new CommandLine.ParameterException(
        spec.commandLine(),
        "Name a subcommand: list, create, describe, set, unset, trim, delete or undelete");
  }
}
