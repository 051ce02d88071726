package io.millrace.cli;

import io.millrace.cli.access.AclCommand;
import io.millrace.cli.access.UserCommand;
import io.millrace.cli.access.WhoAmI;
import io.millrace.cli.backup.BackupCommand;
import io.millrace.cli.backup.RestoreCommand;
import io.millrace.cli.client.ProfileCommand;
import io.millrace.cli.cluster.ClusterCommand;
import io.millrace.cli.completion.Completion;
import io.millrace.cli.config.ConfigCommand;
import io.millrace.cli.console.ConsoleCommand;
import io.millrace.cli.group.GroupCommand;
import io.millrace.cli.mirror.MirrorCommand;
import io.millrace.cli.record.Consume;
import io.millrace.cli.record.Copy;
import io.millrace.cli.record.Find;
import io.millrace.cli.record.Produce;
import io.millrace.cli.record.Tail;
import io.millrace.cli.schema.SchemaCommand;
import io.millrace.cli.stored.ExportCommand;
import io.millrace.cli.stored.ImportCommand;
import io.millrace.cli.stored.LogCommand;
import io.millrace.cli.table.TableCommand;
import io.millrace.cli.text.Summary;
import io.millrace.cli.topic.TopicCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/// `millrace` itself: lists the commands. Its picocli model is built without annotations, because
/// reading them takes longer than the rest of a start.
final class MillraceCommand implements Callable<Integer> {
  private static final String[] FOOTER = {
    "",
    "Environment:",
    "  MILLRACE_HEAP       maximum heap of the server, as --heap (default: 1/4 of memory)",
    "  MILLRACE_DATA       data directory when neither --data nor log.dirs names one",
    "  MILLRACE_<SETTING>  any setting of the server, such as MILLRACE_NUM_PARTITIONS",
    "  MILLRACE_JAVA_OPTS  more JVM flags; they come last and win",
    "  MILLRACE_BOOTSTRAP  the cluster that commands work with (default 127.0.0.1:9092)",
    "  MILLRACE_CONFIG     their TLS and authentication settings, as --config",
    "  MILLRACE_LOG_LEVEL  error, warn, info (default), debug or trace",
    "  JAVA_HOME           the JDK to try first; 25 or newer is needed"
  };

  /// Set by `bin/millrace` outside a checkout, where the tools of `lab/` are missing.
  private static final boolean IS_INSTALLED = System.getenv("MILLRACE_INSTALLED") != null;

  /// A command as the help lists it.
  record Listed(String name, String summary, Class<?> command) {}

  static final List<Listed> COMMANDS =
      List.of(
          new Listed("server", Summary.SERVER, ServerCommand.class),
          new Listed("topic", Summary.TOPIC, TopicCommand.class),
          new Listed("produce", Summary.PRODUCE, Produce.class),
          new Listed("consume", Summary.CONSUME, Consume.class),
          new Listed("tail", Summary.TAIL, Tail.class),
          new Listed("group", Summary.GROUP, GroupCommand.class),
          new Listed("find", Summary.FIND, Find.class),
          new Listed("copy", Summary.COPY, Copy.class),
          new Listed("schema", Summary.SCHEMA, SchemaCommand.class),
          new Listed("config", Summary.CONFIG, ConfigCommand.class),
          new Listed("user", Summary.USER, UserCommand.class),
          new Listed("acl", Summary.ACL, AclCommand.class),
          new Listed("whoami", Summary.WHOAMI, WhoAmI.class),
          new Listed("profile", Summary.PROFILE, ProfileCommand.class),
          new Listed("console", Summary.CONSOLE, ConsoleCommand.class),
          new Listed("completion", Summary.COMPLETION, Completion.class),
          new Listed("cluster", Summary.CLUSTER, ClusterCommand.class),
          new Listed("mirror", Summary.MIRROR, MirrorCommand.class),
          new Listed("table", Summary.TABLE, TableCommand.class),
          new Listed("backup", Summary.BACKUP, BackupCommand.class),
          new Listed("restore", Summary.RESTORE, RestoreCommand.class),
          new Listed("log", Summary.LOG, LogCommand.class),
          new Listed("import", Summary.IMPORT, ImportCommand.class),
          new Listed("export", Summary.EXPORT, ExportCommand.class),
          new Listed("bench", Summary.BENCH, Bench.class),
          new Listed("chaos", Summary.CHAOS, Chaos.class));

  private final CommandSpec spec;

  private MillraceCommand() {
    spec =
        CommandSpec.wrapWithoutInspection(this)
            .name("millrace")
            .versionProvider(new Version())
            .exitCodeOnInvalidInput(Millrace.FAILED)
            .exitCodeOnExecutionException(Millrace.BUG)
            .addOption(
                OptionSpec.builder("-h", "--help")
                    .usageHelp(true)
                    .description("Show this help message and exit.")
                    .build())
            .addOption(
                OptionSpec.builder("-V", "--version")
                    .versionHelp(true)
                    .description("Print version information and exit.")
                    .build());
    spec.usageMessage()
        .description("A streaming log that speaks the Kafka protocol.")
        .footer(FOOTER);
  }

  /// Returns the picocli model. Only the command `used` gets its options and subcommands, or all
  /// commands if it is null: loading all of them takes longer than the rest of a start.
  static CommandLine commandLine(@Nullable String used) {
    CommandLine all = new CommandLine(new MillraceCommand().spec);
    for (Listed each : COMMANDS) {
      if (IS_INSTALLED && (each.command() == Bench.class || each.command() == Chaos.class)) {
        continue;
      }
      if (used == null || used.equals(each.name())) {
        CommandLine command = new CommandLine(each.command());
        addSubcommands(command);
        all.addSubcommand(command);
      } else {
        CommandSpec listed = CommandSpec.create().name(each.name());
        listed.usageMessage().description(each.summary());
        all.addSubcommand(each.name(), listed);
      }
    }
    return all;
  }

  private static void addSubcommands(CommandLine to) {
    switch (to.getCommand()) {
      case ClusterCommand _ -> ClusterCommand.addSubcommands(to);
      case MirrorCommand _ -> MirrorCommand.addSubcommands(to);
      case TableCommand _ -> TableCommand.addSubcommands(to);
      case BackupCommand _ -> BackupCommand.addSubcommands(to);
      case LogCommand _ -> LogCommand.addSubcommands(to);
      case TopicCommand _ -> TopicCommand.addSubcommands(to);
      case GroupCommand _ -> GroupCommand.addSubcommands(to);
      case ConfigCommand _ -> ConfigCommand.addSubcommands(to);
      case UserCommand _ -> UserCommand.addSubcommands(to);
      case SchemaCommand _ -> SchemaCommand.addSubcommands(to);
      case AclCommand _ -> AclCommand.addSubcommands(to);
      case ProfileCommand _ -> ProfileCommand.addSubcommands(to, System.getenv());
      default -> {} // the others have none
    }
  }

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getErr());
    return Millrace.FAILED;
  }

  /// Listed for the help text only: `bin/millrace` starts the benchmarks, which are not part of the
  /// server's distribution.
  @Command(name = "bench", description = Summary.BENCH)
  static final class Bench implements Callable<Integer> {
    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "The benchmarks are started by bin/millrace bench");
    }
  }

  /// Listed for the same reason.
  @Command(name = "chaos", description = Summary.CHAOS)
  static final class Chaos implements Callable<Integer> {
    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "Fault tests are started by bin/millrace chaos");
    }
  }

  /// The versions of this build, the Kafka protocol and Java.
  static final class Version implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {line()};
    }

    static String line() {
      Properties build = new Properties();
      try (InputStream in = Version.class.getResourceAsStream("build.properties")) {
        build.load(in);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return "millrace %s (Kafka protocol %s, Java %s)"
          .formatted(
              build.getProperty("version"), build.getProperty("kafka.version"), Runtime.version());
    }
  }
}
