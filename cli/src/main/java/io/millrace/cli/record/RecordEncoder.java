package io.millrace.cli.record;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.record.Header;
import io.millrace.client.record.NewRecord;
import io.millrace.schema.SchemaException;
import io.millrace.schema.SchemaId;
import io.millrace.schema.Schemas;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Encodes the JSON that `produce` reads with the schema that `--schema` or a line names. Opens the
/// registry on first need.
final class RecordEncoder {
  private final ClientCommand command;
  private final RegistryOptions registry;
  private final String topic;
  private @Nullable Schemas schemas;

  /// The schema of all values.
  private @Nullable SchemaId chosen;

  RecordEncoder(ClientCommand command, RegistryOptions registry, String topic) {
    this.command = command;
    this.registry = registry;
    this.topic = topic;
  }

  /// Fetches the schema of `--schema`, so that a wrong one is reported before any input is read.
  void choose(String schema) throws IOException {
    Schemas known = schemas("--schema");
    String subject = registry.subject(topic, true);
    try {
      SchemaId id =
          SchemaId.of(schema.equals("latest") ? known.latest(subject) : Integer.parseInt(schema));
      known.check(subject, id);
      chosen = id;
    } catch (SchemaException e) {
      throw new IOException(
          "--schema " + schema + ": " + e.getMessage() + ". Register a schema, or name another ID",
          e);
    }
  }

  /// Returns the record with its key and value encoded, where they have a schema.
  NewRecord<byte[], byte[]> encode(
      NewRecord<byte[], byte[]> record,
      @Nullable SchemaId keySchema,
      @Nullable SchemaId valueSchema)
      throws IOException {
    if (keySchema == null && valueSchema == null && chosen == null) {
      return record;
    }
    List<Header> headers = new ArrayList<>(record.headers());
    byte[] key = encode(false, record.key(), keySchema, headers);
    byte[] value = encode(true, record.value(), chosen == null ? valueSchema : chosen, headers);
    return new NewRecord<>(key, value, headers, record.partition(), record.time());
  }

  /// The ID is prefixed, unless a header has it or it is a GUID. A header with a different ID is
  /// removed, because consumers would use it.
  private byte @Nullable [] encode(
      boolean isValue, byte @Nullable [] json, @Nullable SchemaId id, List<Header> headers)
      throws IOException {
    if (json == null || id == null) {
      return json;
    }
    boolean isInHeader = RecordDecoder.inHeaders(headers, isValue).equals(Optional.of(id));
    if (!isInHeader) {
      headers.removeIf(header -> header.name().equals(SchemaId.header(isValue)));
      if (id.guid() != null) {
        headers.add(new Header(SchemaId.header(isValue), id.bytes()));
        isInHeader = true;
      }
    }
    String part = isValue ? "value" : "key";
    Schemas known = schemas("a line with " + part + "Schema");
    String subject = registry.subject(topic, isValue);
    try {
      return isInHeader ? known.encodeBody(subject, id, json) : known.encode(subject, id, json);
    } catch (SchemaException e) {
      throw new IOException("the " + part + " cannot be encoded: " + e.getMessage(), e);
    }
  }

  private Schemas schemas(String need) {
    if (schemas == null) {
      schemas = registry.required(command, need);
    }
    return schemas;
  }
}
