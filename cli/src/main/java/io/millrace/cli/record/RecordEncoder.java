package io.millrace.cli.record;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.RegistryOptions;
import io.millrace.client.Client;
import io.millrace.client.record.NewRecord;
import io.millrace.ops.record.SchemaCoding;
import io.millrace.schema.Registry;
import io.millrace.schema.SchemaId;
import io.millrace.schema.Schemas;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Encodes the JSON that `produce` reads with the schema that `--schema` or a line names. Opens the
/// registry on first need.
final class RecordEncoder {
  private final ClientCommand command;
  private final Client client;
  private final RegistryOptions registry;

  /// With its context.
  private final String topic;

  private @Nullable Schemas schemas;

  /// The schemas of all keys and of all values.
  private SchemaCoding.@Nullable Choice keys;

  private SchemaCoding.@Nullable Choice values;

  /// Whether the user has not asked for `values`.
  private boolean isAutomatic;

  RecordEncoder(ClientCommand command, Client client, RegistryOptions registry, String topic) {
    this.command = command;
    this.client = client;
    this.registry = registry;
    this.topic = registry.inContext(topic);
  }

  /// Fetches the schema of `--schema` or `--key-schema`, so that a wrong one is reported before any
  /// input is read.
  void choose(boolean isValue, String schema, String message) throws IOException {
    String option = isValue ? "--schema" : "--key-schema";
    try {
      SchemaCoding.Choice choice = fetch(schemas(option), isValue, schema, message);
      keys = isValue ? keys : choice;
      values = isValue ? choice : values;
    } catch (SchemaException e) {
      throw new IOException(
          option + " " + schema + ": " + e.getMessage() + ". Register a schema, or name another ID",
          e);
    }
  }

  /// Takes the latest schema of the topic's values, if the cluster's own registry has one.
  void chooseAutomatically(String message) throws IOException {
    if (registry.usesBuiltIn(command, client)) {
      try {
        values = fetch(schemas("produce"), true, "latest", message);
        isAutomatic = true;
      } catch (Registry.Refused e) {
        // The topic has no schema.
      }
    }
  }

  boolean encodesValues() {
    return values != null;
  }

  private SchemaCoding.Choice fetch(Schemas known, boolean isValue, String schema, String message)
      throws IOException {
    String subject = SchemaCoding.subject(topic, isValue);
    SchemaId id =
        SchemaId.of(
            schema.equals("latest")
                ? known.registry().version(subject, schema).id()
                : Integer.parseInt(schema));
    var _ = known.schema(subject, id).select(message);
    return new SchemaCoding.Choice(id, message);
  }

  /// Returns the record with its key and value encoded, where they have a schema.
  NewRecord<byte[], byte[]> encode(
      NewRecord<byte[], byte[]> record,
      SchemaCoding.@Nullable Choice keySchema,
      SchemaCoding.@Nullable Choice valueSchema)
      throws IOException {
    SchemaCoding.Choice key = keys == null ? keySchema : keys;
    SchemaCoding.Choice value = values == null ? valueSchema : values;
    if (key == null && value == null) {
      return record;
    }
    try {
      return SchemaCoding.encode(
          schemas("a line with " + (key == null ? "valueSchema" : "keySchema")),
          topic,
          record,
          key,
          value);
    } catch (SchemaException e) {
      throw isAutomatic
          ? new IOException(
              e.getMessage()
                  + ". The topic has this schema; --schema none sends values as they are",
              e)
          : e;
    }
  }

  private Schemas schemas(String need) {
    if (schemas == null) {
      schemas = new Schemas(registry.required(command, client, need));
    }
    return schemas;
  }
}
