package io.millrace.tables.source;

import io.millrace.protocol.record.RecordCursor;
import io.millrace.schema.SchemaId;
import io.millrace.schema.Schemas;
import io.millrace.schema.model.FieldReader;
import io.millrace.schema.model.FieldType;
import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.RecordType;
import io.millrace.schema.model.SchemaException;
import io.millrace.tables.column.Binding;
import io.millrace.tables.column.KafkaColumns;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Turns the records of one round into rows. A value that cannot be decoded keeps its row, with its
/// bytes and the reason. A failure of the registry is an `IOException`, and no bad record.
public final class Rows {
  private static final int MAX_CACHED = 1_000;

  /// The end of the year 9999. Engines fail on later times.
  private static final long MAX_TIMESTAMP_MS = 253_402_300_799_999L;

  private static final String ID_HEADER = SchemaId.header(true);

  /// What rows need from their table.
  public interface Table {
    /// Whether values are decoded at all.
    boolean decodes();

    /// Whether any value has had a schema. Until then, one without is not bad.
    boolean hasSchemas();

    /// Makes the table hold a struct, and returns the way into its rows.
    Binding adapt(FieldType struct, int schemaId) throws IOException, InterruptedException;

    /// Throws `IOException` if a schema that the registry lacks may still arrive.
    void requireFinal(SchemaId missing) throws IOException;
  }

  /// A result, or why there is none. Both are remembered for the round.
  private record Known<T>(@Nullable T value, @Nullable SchemaException failure) {
    T get() throws SchemaException {
      if (value == null) {
        throw Objects.requireNonNull(failure);
      }
      return value;
    }
  }

  private record Decoder(FieldReader reader, Binding binding, String schemaId) {}

  private final Table table;
  private final Schemas registry;
  private final String subject;
  private final long maxRowBytes;
  private final Map<SchemaId, Known<ParsedSchema>> schemas = new HashMap<>();
  private final IdentityHashMap<RecordType, Known<Decoder>> decoders = new IdentityHashMap<>();

  public Rows(Table table, Schemas registry, String subject, long maxRowBytes) {
    this.table = table;
    this.registry = registry;
    this.subject = subject;
    this.maxRowBytes = maxRowBytes;
  }

  public @Nullable Object[] of(int partition, int leaderEpoch, RecordCursor record)
      throws IOException, InterruptedException {
    @Nullable Object[] kafka = new Object[KafkaColumns.STRUCT.children().size()];
    kafka[KafkaColumns.PARTITION] = partition;
    kafka[KafkaColumns.OFFSET] = record.offset();
    kafka[KafkaColumns.LEADER_EPOCH] = leaderEpoch;
    long timeMs = record.timestamp();
    kafka[KafkaColumns.TIMESTAMP] = timeMs < 0 || timeMs > MAX_TIMESTAMP_MS ? null : timeMs * 1000;
    kafka[KafkaColumns.KEY] = bytes(record.key());
    List<@Nullable Object[]> headers = new ArrayList<>();
    byte[] idHeader = null;
    while (record.nextHeader()) {
      String name = record.headerKey();
      byte[] value = bytes(record.headerValue());
      headers.add(new @Nullable Object[] {name, value});
      idHeader = name.equals(ID_HEADER) ? value : idHeader;
    }
    kafka[KafkaColumns.HEADERS] = headers;
    byte[] value = bytes(record.value());
    @Nullable Object[] row = null;
    try {
      row = value == null || !table.decodes() ? null : decode(idHeader, value, kafka);
    } catch (SchemaException e) {
      kafka[KafkaColumns.ERROR] = String.valueOf(e.getMessage());
    }
    if (row == null) {
      kafka[KafkaColumns.VALUE] = value;
      row = new Object[1];
    }
    row[0] = kafka;
    return row;
  }

  private static byte @Nullable [] bytes(@Nullable ByteBuffer buffer) {
    if (buffer == null) {
      return null;
    }
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }

  /// Returns null for a value of a topic without schemas.
  private @Nullable Object @Nullable [] decode(
      byte @Nullable [] header, byte[] value, @Nullable Object[] kafka)
      throws IOException, InterruptedException {
    Optional<SchemaId> found =
        header == null ? SchemaId.inFrontOf(value) : SchemaId.inHeader(header);
    if (found.isEmpty()) {
      if (table.hasSchemas()) {
        throw new SchemaException("it does not begin with a zero and the ID of a schema");
      }
      return null;
    }
    SchemaId id = found.get();
    ByteBuffer prefix =
        ByteBuffer.wrap(header == null ? value : header).position(id.bytes().length);
    Decoder decoder = decoder(id, schema(id).select(prefix));
    kafka[KafkaColumns.SCHEMA_ID] = decoder.schemaId;
    byte[] payload =
        header == null ? Arrays.copyOfRange(value, prefix.position(), value.length) : value;
    RecordMemory memory = new RecordMemory(maxRowBytes);
    Object decoded;
    try {
      decoded = decoder.reader.values().read(payload, memory);
    } catch (IOException | RuntimeException | StackOverflowError e) {
      // Whatever a library makes of these bytes, they must not stop the table.
      throw e instanceof SchemaException known ? known : new SchemaException(e.toString(), e);
    }
    return decoder.binding.struct(
        decoded instanceof Object[] fields
            ? fields
            : decoded == null ? new Object[0] : new Object[] {decoded},
        memory);
  }

  private ParsedSchema schema(SchemaId id) throws IOException {
    Known<ParsedSchema> known = schemas.get(id);
    if (known == null) {
      if (schemas.size() >= MAX_CACHED || decoders.size() >= MAX_CACHED) {
        schemas.clear();
        decoders.clear();
      }
      try {
        known = new Known<>(registry.schema(subject, id), null);
      } catch (SchemaException e) {
        table.requireFinal(id);
        known = new Known<>(null, e);
      }
      schemas.put(id, known);
    }
    return known.get();
  }

  private Decoder decoder(SchemaId id, RecordType type) throws IOException, InterruptedException {
    Known<Decoder> known = decoders.get(type);
    if (known == null) {
      try {
        FieldReader reader = type.fields();
        FieldType struct =
            reader.type().kind() == FieldType.Kind.STRUCT
                ? reader.type()
                : FieldType.struct(List.of(new FieldType.Field("value", reader.type())));
        known =
            new Known<>(new Decoder(reader, table.adapt(struct, id.number()), id.toString()), null);
      } catch (SchemaException e) {
        known = new Known<>(null, e);
      }
      decoders.put(type, known);
    }
    return known.get();
  }
}
