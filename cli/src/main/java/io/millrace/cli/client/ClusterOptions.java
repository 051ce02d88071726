package io.millrace.cli.client;

import io.millrace.schema.text.Printable;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// The options that name the cluster of a command.
public final class ClusterOptions {
  private static final String VARIABLE = "MILLRACE_BOOTSTRAP";
  private static final String LOCAL = "127.0.0.1:9092";

  @Option(
      names = {"-b", "--bootstrap"},
      paramLabel = "HOST:PORT",
      description =
          "Some nodes of the cluster. Default: MILLRACE_BOOTSTRAP, else bootstrap.servers of --config, else the profile in use, else "
              + LOCAL
              + ".")
  private @Nullable String bootstrap;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Settings for TLS and authentication, as Kafka's tools take them. Default: those of the profile;"
              + " without one, MILLRACE_CONFIG.")
  private @Nullable String config;

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description = "A profile created with 'millrace profile add'.")
  private @Nullable String profile;

  /// The names that Kafka's tools have for the two options above.
  @Option(names = "--bootstrap-server", paramLabel = "HOST:PORT", hidden = true)
  void setBootstrap(String addresses) {
    bootstrap = addresses;
  }

  @Option(names = "--command-config", paramLabel = "FILE", hidden = true)
  void setConfig(String file) {
    config = file;
  }

  /// The cluster that `command` works with.
  public ClusterAccess access(CommandLine command) {
    try {
      return access(
          System.getenv(),
          notice -> command.getErr().println("millrace: " + Printable.message(notice)));
    } catch (IllegalArgumentException e) {
      throw new CommandLine.ParameterException(command, String.valueOf(e.getMessage()), e);
    }
  }

  ClusterAccess access(Map<String, String> environment, Consumer<String> notices) {
    Profile chosen = choose(environment);
    Map<String, String> settings;
    try {
      settings = SecurityFile.settings(chosen.config());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("--config: " + e.getMessage(), e);
    }
    String inFile = settings.getOrDefault(SecurityFile.BOOTSTRAP, "").strip();
    if (!inFile.isEmpty() && bootstrap == null && profile == null) {
      if (environment.containsKey(VARIABLE)) {
        if (config != null && !inFile.equals(chosen.bootstrap())) {
          notices.accept(
              "using %s of %s, not %s of --config".formatted(chosen.bootstrap(), VARIABLE, inFile));
        }
      } else if (config != null || new Profiles(environment).inUse() == null) {
        return ClusterAccess.of(SecurityFile.BOOTSTRAP, inFile, "--config", settings);
      }
    }
    return ClusterAccess.of("--bootstrap", chosen.bootstrap(), "--config", settings);
  }

  Profile choose(Map<String, String> environment) {
    Profile base = base(environment);
    return new Profile(
        bootstrap == null ? base.bootstrap() : bootstrap, config == null ? base.config() : config);
  }

  /// An explicit address overrides the active profile, so that its credentials are not sent to
  /// another cluster.
  private Profile base(Map<String, String> environment) {
    if (profile != null) {
      return new Profiles(environment).get(profile);
    }
    String address = environment.get(VARIABLE);
    if (bootstrap == null && address == null) {
      Profiles profiles = new Profiles(environment);
      String inUse = profiles.inUse();
      if (inUse != null) {
        return profiles.get(inUse);
      }
    }
    return new Profile(address == null ? LOCAL : address, environment.get("MILLRACE_CONFIG"));
  }
}
