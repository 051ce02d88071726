package io.millrace.cli.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// The options that name the cluster of a command.
public final class ClusterOptions {
  private static final String LOCAL = "127.0.0.1:9092";

  @Option(
      names = "--bootstrap",
      paramLabel = "HOST:PORT",
      description =
          "Some nodes of the cluster. Default: MILLRACE_BOOTSTRAP, else the profile in use, else "
              + LOCAL
              + ".")
  private @Nullable String bootstrap;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Settings for TLS and logins, as Kafka's tools take them. Default: those of the profile;"
              + " without one, MILLRACE_CONFIG.")
  private @Nullable String config;

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description = "A cluster that 'millrace profile add' has named.")
  private @Nullable String profile;

  /// The cluster that `command` works with.
  public Profile choose(CommandLine command) {
    try {
      return choose(System.getenv());
    } catch (IllegalArgumentException e) {
      throw new CommandLine.ParameterException(command, String.valueOf(e.getMessage()), e);
    }
  }

  Profile choose(Map<String, String> environment) {
    Profile base = base(environment);
    return new Profile(
        bootstrap == null ? base.bootstrap() : bootstrap, config == null ? base.config() : config);
  }

  /// An address from elsewhere sets the profile in use aside, so that its login does not go to
  /// another cluster.
  private Profile base(Map<String, String> environment) {
    if (profile != null) {
      return new Profiles(environment).get(profile);
    }
    String address = environment.get("MILLRACE_BOOTSTRAP");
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
