package io.millrace.cli.client;

import io.millrace.client.Client;
import io.millrace.formats.ClusterRegistry;
import io.millrace.schema.Registry;
import io.millrace.schema.RegistrySettings;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that name a schema registry. Without them, commands use that of the cluster. Nothing
/// is read or loaded until a command asks.
public final class RegistryOptions {
  public static final String MISSING =
      "Name a schema registry with --registry URL, "
          + RegistrySettings.VARIABLE
          + ", or schema.registry.url in the file of --config";

  @Option(
      names = "--registry",
      paramLabel = "URL",
      description =
          "The schema registry. Default: "
              + RegistrySettings.VARIABLE
              + ", else schema.registry.url in the file of --config, which also has the credentials, else the cluster's own.")
  private @Nullable String url;

  @Option(
      names = "--schema-context",
      paramLabel = "NAME",
      description =
          "The context of the schemas in the registry. Default: the registry looks for it.")
  private @Nullable String context;

  /// Puts a subject, or a topic that stands for its subjects, into the chosen context.
  public String inContext(String subject) {
    String name = context == null ? "" : context.replaceAll("^:?\\.?|:$", "");
    return (name.isEmpty() || subject.startsWith(":.") ? "" : ":." + name + ":") + subject;
  }

  public boolean isGiven() {
    return url != null || context != null;
  }

  /// The name of an option that was given.
  public String given() {
    return url != null ? "--registry" : "--schema-context";
  }

  /// Returns the registry that the user has named, if any.
  public Optional<Registry> named(ClientCommand command) {
    try {
      return RegistrySettings.of(url, System.getenv(), command.config())
          .map(settings -> new Registry(command.host().http(), settings));
    } catch (IllegalArgumentException e) {
      throw command.usageError(String.valueOf(e.getMessage()));
    }
  }

  /// Returns the named registry, or else the cluster's own if it is in use.
  public Optional<Registry> inUse(ClientCommand command, Client client) {
    return named(command)
        .or(
            () ->
                ClusterRegistry.isInUse(client)
                    ? Optional.of(ClusterRegistry.of(client))
                    : Optional.empty());
  }

  /// Whether the cluster's own registry is in use, and the user has named no other.
  public boolean usesBuiltIn(ClientCommand command, Client client) {
    boolean isNamed =
        url != null
            || !System.getenv().getOrDefault(RegistrySettings.VARIABLE, "").isBlank()
            || !command.config().getOrDefault("schema.registry.url", "").isBlank();
    return !isNamed && ClusterRegistry.isInUse(client);
  }

  /// Returns the named registry, or else the cluster's own even if it is empty.
  public Registry any(ClientCommand command, Client client) {
    return named(command).orElseGet(() -> ClusterRegistry.of(client));
  }

  /// Like [#inUse], for an option that cannot do without.
  ///
  /// @param need the option that needs schemas, for the error message if there are none
  public Registry required(ClientCommand command, Client client, String need) {
    return inUse(command, client)
        .orElseThrow(
            () ->
                command.usageError(need + " needs schemas, and the cluster has none. " + MISSING));
  }
}
