package io.millrace.cli.client;

import io.millrace.cli.text.Summary;
import io.millrace.security.ClientSecurity;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `millrace profile`: names for clusters.
@Command(name = "profile", description = Summary.PROFILE, mixinStandardHelpOptions = true)
public final class ProfileCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// Adds the subcommands. In the annotation they would slow down `millrace --help`.
  ///
  /// @param environment names the directory of the profiles
  public static void addSubcommands(CommandLine profile, Map<String, String> environment) {
    for (Action action : List.of(new Listing(), new Add(), new Use(), new Delete())) {
      action.environment = environment;
      profile.addSubcommand(action);
    }
  }

  @Override
  public Integer call() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "Name a subcommand: list, add, use or delete");
  }

  /// A subcommand. None of them connects to a cluster.
  abstract static class Action implements Callable<Integer> {
    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    private Map<String, String> environment = Map.of();

    abstract void run(Profiles profiles, PrintWriter out);

    @Override
    public final Integer call() {
      try {
        run(new Profiles(environment), spec.commandLine().getOut());
        return ClientCommand.OK;
      } catch (IllegalArgumentException e) {
        throw new CommandLine.ParameterException(
            spec.commandLine(), String.valueOf(e.getMessage()), e);
      }
    }
  }

  @Command(
      name = "list",
      aliases = "ls",
      description = "Lists profiles.",
      mixinStandardHelpOptions = true)
  static final class Listing extends Action {
    @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
    private ClientCommand.Output output = ClientCommand.Output.table;

    @Override
    void run(Profiles profiles, PrintWriter out) {
      var rows = new ClientCommand.Rows("profile", "in use", "bootstrap", "config");
      for (String name : profiles.names()) {
        Profile profile = profiles.get(name);
        rows.add(
            name,
            name.equals(profiles.inUse()) ? "yes" : "no",
            profile.bootstrap(),
            Objects.requireNonNullElse(profile.config(), ""));
      }
      rows.print(out, output);
    }
  }

  @Command(
      name = "add",
      description = "Saves a cluster's address and client file under a name.",
      mixinStandardHelpOptions = true)
  static final class Add extends Action {
    @Parameters(paramLabel = "NAME")
    private String name = "";

    @Option(
        names = {"-b", "--bootstrap"},
        paramLabel = "HOST:PORT",
        description = "Some nodes of the cluster. Default: bootstrap.servers of --config.")
    private @Nullable String bootstrap;

    @Option(
        names = "--config",
        paramLabel = "FILE",
        description =
            "Settings for TLS and authentication. The profile keeps the path, not the content.")
    private @Nullable Path config;

    @Override
    void run(Profiles profiles, PrintWriter out) {
      String path = config == null ? null : config.toAbsolutePath().toString();
      // Report an invalid file now rather than in every later command.
      Map<String, String> settings = SecurityFile.settings(path);
      var _ = ClientSecurity.of(settings);
      String addresses = bootstrap == null ? settings.get(SecurityFile.BOOTSTRAP) : bootstrap;
      if (addresses == null) {
        throw new IllegalArgumentException(
            "Name the cluster with --bootstrap, or with bootstrap.servers in the file of --config");
      }
      var _ = ClusterAccess.withoutListeners(addresses, settings);
      profiles.add(name, new Profile(addresses.strip(), path));
      out.println("added " + name);
    }
  }

  @Command(
      name = "use",
      description = "Makes a profile the default, unless MILLRACE_BOOTSTRAP is set.",
      mixinStandardHelpOptions = true)
  static final class Use extends Action {
    @Parameters(paramLabel = "NAME")
    private String name = "";

    @Override
    void run(Profiles profiles, PrintWriter out) {
      profiles.use(name);
      out.println("using " + name);
    }
  }

  @Command(
      name = "delete",
      aliases = "rm",
      description = "Deletes a profile, but not its client file.",
      mixinStandardHelpOptions = true)
  static final class Delete extends Action {
    @Parameters(paramLabel = "NAME")
    private String name = "";

    @Override
    void run(Profiles profiles, PrintWriter out) {
      profiles.delete(name);
      out.println("deleted " + name);
    }
  }
}
