package io.millrace.cli.record;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.RegistryOptions;
import io.millrace.client.Client;
import io.millrace.client.record.StoredRecord;
import io.millrace.ops.record.RecordPrinter.Decoding;
import io.millrace.ops.record.SchemaCoding;
import io.millrace.schema.Decoded;
import io.millrace.schema.Registry;
import io.millrace.schema.SchemaId;
import io.millrace.schema.Schemas;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Implements `--decode auto` and `--decode avro`, and handles bytes that cannot be decoded. With
/// `avro`, such a value ends the command. Keys never do, since topics of Avro often have keys of
/// text or numbers, and a number may look like the wire format.
final class RecordDecoder {
  /// The maximum number of warnings.
  private static final int MAX_WARNINGS = 10;

  private final @Nullable Decoding decoding;
  private final @Nullable Schemas schemas;
  private final RegistryOptions registry;
  private final Consumer<String> warnings;
  private final Set<Optional<SchemaId>> warnedOf = ConcurrentHashMap.newKeySet();

  /// Returns the decoder for the options of a command. On a terminal, the schemas of the cluster's
  /// own registry are used without being asked for.
  static RecordDecoder of(
      ClientCommand command, Client client, RegistryOptions registry, @Nullable Decoding given) {
    Decoding decoding =
        given == null && command.isShownOnTerminal() && registry.usesBuiltIn(command, client)
            ? Decoding.auto
            : given;
    if (decoding == null || !decoding.usesSchemas()) {
      if (registry.isGiven()) {
        throw command.usageError(
            registry.given() + " is for --decode auto or avro: add one of them");
      }
      return new RecordDecoder(decoding, null, registry, command::say);
    }
    Optional<Registry> found =
        decoding == Decoding.avro
            ? Optional.of(registry.required(command, client, "--decode avro"))
            : registry.inUse(command, client);
    return new RecordDecoder(
        decoding, found.map(Schemas::new).orElse(null), registry, command::say);
  }

  /// @param schemas null if there is no registry
  private RecordDecoder(
      @Nullable Decoding decoding,
      @Nullable Schemas schemas,
      RegistryOptions registry,
      Consumer<String> warnings) {
    this.decoding = decoding;
    this.schemas = schemas;
    this.registry = registry;
    this.warnings = warnings;
  }

  @Nullable Decoded key(StoredRecord<byte[], byte[]> record) throws IOException {
    return part(record, false);
  }

  @Nullable Decoded part(StoredRecord<byte[], byte[]> record, boolean isValue) throws IOException {
    byte[] bytes = isValue ? record.value() : record.key();
    if (bytes == null || decoding == null || !decoding.usesSchemas()) {
      return null;
    }
    Optional<SchemaId> id = SchemaCoding.idOf(record, isValue);
    boolean isRequired = isValue && decoding == Decoding.avro;
    if (id.isEmpty() && !isRequired) {
      return null;
    }
    String what = (isValue ? "the value of " : "the key of ") + record.place();
    if (schemas == null) {
      warn(Optional.empty(), what + " seems to have a schema. " + RegistryOptions.MISSING);
      return null;
    }
    try {
      return SchemaCoding.decode(
          schemas,
          SchemaCoding.subject(registry.inContext(record.topic()), isValue),
          record,
          isValue);
    } catch (SchemaException e) {
      String problem = what + " cannot be decoded: " + e.getMessage();
      if (isValue && e instanceof SchemaException.Unsupported) {
        throw new IOException(problem + ". --decode hex or base64 shows its bytes", e);
      }
      if (isRequired) {
        throw new IOException(problem + ". --decode auto shows such values as they are", e);
      }
      warn(id, problem + ". It is shown as it is, as are others like it");
      return null;
    }
  }

  private void warn(Optional<SchemaId> schemaId, String what) {
    if (warnedOf.size() < MAX_WARNINGS && warnedOf.add(schemaId)) {
      warnings.accept(what);
    }
  }
}
