package io.millrace.cli.mirror;

import io.millrace.cli.cluster.AdminCommand;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.AlterMirrorRequest;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The subcommands of `millrace mirror` that a broker carries out. They differ only in their
/// options.
abstract class MirrorChange extends AdminCommand {
  boolean hasWarnings;

  abstract AlterMirrorRequest.Builder request() throws IOException;

  @Override
  protected final void run(ClusterOperations client, PrintWriter out) throws IOException {
    client
        .mirrors()
        .alter(
            request().build(),
            response -> {
              response.lines().forEach(line -> out.println(Printable.text(line)));
              response.warnings().forEach(line -> out.println("warning: " + Printable.text(line)));
              hasWarnings = !response.warnings().isEmpty();
              out.flush();
            });
  }

  @Command(
      name = "check",
      description =
          "Reads a cluster, and says what a mirror would copy and what not. Changes nothing. Exits with 1 if there are warnings.",
      mixinStandardHelpOptions = true)
  static final class Check extends MirrorChange {
    @Mixin private final SourceOptions source = new SourceOptions();

    @Override
    AlterMirrorRequest.Builder request() throws IOException {
      return source.request().name("check").action("check");
    }

    @Override
    protected int exitCode() {
      return hasWarnings ? MirrorCommand.FAILED : 0;
    }
  }

  /// A subcommand that stores a mirror with its source.
  abstract static class WithSource extends MirrorChange {
    private final String action;

    @Parameters(paramLabel = "NAME", description = "The name of the mirror.")
    private String name = "";

    @Mixin private final SourceOptions source = new SourceOptions();

    WithSource(String action) {
      this.action = action;
    }

    @Override
    AlterMirrorRequest.Builder request() throws IOException {
      return source.request().name(name).action(action);
    }
  }

  @Command(
      name = "add",
      description = "Begins to copy a cluster. For a mirror that exists, replaces all its options.",
      mixinStandardHelpOptions = true)
  static final class Add extends WithSource {
    Add() {
      super("add");
    }
  }

  @Command(name = "pause", description = "Stops copying for now.", mixinStandardHelpOptions = true)
  static final class Pause extends MirrorChange {
    @Mixin private final TopicChoice choice = new TopicChoice();

    @Override
    AlterMirrorRequest.Builder request() {
      return choice.request().action("pause");
    }
  }

  @Command(
      name = "resume",
      description = "Continues paused and halted topics.",
      mixinStandardHelpOptions = true)
  static final class Resume extends MirrorChange {
    @Mixin private final TopicChoice choice = new TopicChoice();

    @Option(
        names = "--truncate",
        description = "Sets aside the records of halted topics that the source no longer has.")
    private boolean truncates;

    @Override
    AlterMirrorRequest.Builder request() {
      return choice.request().truncates(truncates).action("resume");
    }
  }

  @Command(
      name = "promote",
      description =
          "Makes the topics this cluster's own. Loses and repeats nothing, or refuses and says why.",
      mixinStandardHelpOptions = true)
  static final class Promote extends MirrorChange {
    @Mixin private final TopicChoice choice = new TopicChoice();

    @Option(
        names = "--quiet-time",
        paramLabel = "SECONDS",
        description =
            "For how long no client may have written to the source directly. Default: 10.")
    private int quietSeconds = 10;

    @Override
    AlterMirrorRequest.Builder request() {
      return choice
          .request()
          .quietMs(Math.clamp(quietSeconds * 1000L, -1000, Integer.MAX_VALUE))
          .action("promote");
    }
  }

  @Command(
      name = "failover",
      description =
          "Makes the topics this cluster's own when the source is lost, and reports where each ends.",
      mixinStandardHelpOptions = true)
  static final class Failover extends MirrorChange {
    @Mixin private final TopicChoice choice = new TopicChoice();

    @Option(names = "--yes", description = "Gives up the records that are not copied yet.")
    private boolean isConfirmed;

    @Option(
        names = "--keep-all",
        description = "Cuts off nothing, even if transactions are then incomplete.")
    private boolean keepsAll;

    @Option(
        names = "--truncate",
        description = "Cuts off more than a minute, if whole transactions need that.")
    private boolean truncates;

    @Override
    AlterMirrorRequest.Builder request() throws IOException {
      if (keepsAll && truncates) {
        throw new IOException("--keep-all and --truncate exclude each other");
      } else if (!isConfirmed) {
        throw new IOException(
            "a failover gives up the records that are not copied yet. If the source still runs, use 'promote'; otherwise add --yes");
      }
      return choice.request().keepsAll(keepsAll).truncates(truncates).action("failover");
    }
  }

  @Command(
      name = "reverse",
      description =
          "Makes this cluster the mirror of one that has taken over its topics. Sets aside the records that only this one has.",
      mixinStandardHelpOptions = true)
  static final class Reverse extends WithSource {
    @Option(
        names = "--truncate",
        description =
            "Cuts off records even if they were written after the takeover, or are only in the object store.")
    private boolean truncates;

    Reverse() {
      super("reverse");
    }

    @Override
    AlterMirrorRequest.Builder request() throws IOException {
      return super.request().truncates(truncates);
    }
  }

  @Command(
      name = "remove",
      description = "Removes a mirror that has no mirrored topics left, and its credentials.",
      mixinStandardHelpOptions = true)
  static final class Remove extends MirrorChange {
    @Parameters(paramLabel = "NAME", description = "The name of the mirror.")
    private String name = "";

    @Override
    AlterMirrorRequest.Builder request() {
      return AlterMirrorRequest.builder().name(name).action("remove");
    }
  }
}
