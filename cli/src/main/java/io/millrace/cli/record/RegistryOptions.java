package io.millrace.cli.record;

import io.millrace.cli.client.ClientCommand;
import io.millrace.ops.record.RecordPrinter.Decoding;
import io.millrace.schema.RegistrySettings;
import io.millrace.schema.Schemas;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option that names a schema registry. Nothing is read or loaded until a command asks.
final class RegistryOptions {
  static final String MISSING =
      "Name a schema registry with --registry URL, "
          + RegistrySettings.VARIABLE
          + ", or schema.registry.url in the file of --config";

  @Option(
      names = "--registry",
      paramLabel = "URL",
      description =
          "The schema registry. Default: "
              + RegistrySettings.VARIABLE
              + ", else schema.registry.url in the file of --config, which also has the credentials.")
  private @Nullable String url;

  @Option(
      names = "--schema-context",
      paramLabel = "NAME",
      description =
          "The context of the schemas in the registry. Default: the registry looks for it.")
  private @Nullable String context;

  /// The subject of the keys or values of a topic.
  String subject(String topic, boolean isValue) {
    String name = context == null ? "" : context.replaceAll("^:?\\.?|:$", "");
    return (name.isEmpty() ? "" : ":." + name + ":") + topic + (isValue ? "-value" : "-key");
  }

  /// @param need the option that needs the registry, for the error message if none is configured
  Schemas required(ClientCommand command, String need) {
    Schemas schemas = find(command);
    if (schemas == null) {
      throw command.usageError(need + " needs schemas. " + MISSING);
    }
    return schemas;
  }

  RecordDecoder decoder(ClientCommand command, @Nullable Decoding decoding) {
    if (decoding == null || !decoding.usesSchemas()) {
      if (isGiven()) {
        throw command.usageError(given() + " is for --decode auto or avro: add one of them");
      }
      return new RecordDecoder(decoding, null, this, command::say);
    }
    return new RecordDecoder(
        decoding,
        decoding == Decoding.avro ? required(command, "--decode avro") : find(command),
        this,
        command::say);
  }

  boolean isGiven() {
    return url != null || context != null;
  }

  /// The name of an option that was given.
  String given() {
    return url != null ? "--registry" : "--schema-context";
  }

  private @Nullable Schemas find(ClientCommand command) {
    try {
      return RegistrySettings.of(url, System.getenv(), command.config())
          .map(settings -> new Schemas(command.host().http(), settings))
          .orElse(null);
    } catch (IllegalArgumentException e) {
      throw command.usageError(String.valueOf(e.getMessage()));
    }
  }
}
