package io.millrace.schema;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.schema.json.JsonSchema;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.RecordType;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import io.millrace.schema.model.SchemaType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Decodes and encodes keys and values in the wire format of Confluent's schema registry: a zero,
/// the ID of a schema in four bytes, the message indexes if it is Protobuf, and the payload. All
/// but the payload may be in a header instead. Several threads may use it.
public final class Schemas {
  /// The cache is cleared at this many IDs, or this much schema text.
  private static final int MAX_CACHED = 10_000;

  private static final int MAX_CACHED_CHARS = 8 << 20;

  /// How long an ID that cannot be used is remembered. It may be registered later.
  private static final Duration FAILURE_LIFETIME = Duration.ofSeconds(10);

  /// What an ID stands for.
  private sealed interface Known {}

  private record Usable(ParsedSchema schema) implements Known {}

  /// Remembered too: a binary key may look like the wire format, and each would cost a request.
  private record Unusable(SchemaException reason, long sinceNanos) implements Known {}

  /// Each context of a registry has numbers of its own, and the subject says which context is
  /// meant.
  ///
  /// @param subject empty if it is not known
  private record Name(SchemaId id, String subject) {}

  /// An encoded key or value.
  ///
  /// @param prefix the schema ID and the message indexes, for a header or for [#joined]
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Encoded(byte[] prefix, byte[] payload) {
    public byte[] joined() {
      return concat(prefix, payload);
    }
  }

  private final Registry registry;
  private final Map<Name, Known> cache = new ConcurrentHashMap<>();

  /// Held while a schema is fetched, so that each is fetched once.
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private long cachedChars;

  public Schemas(Registry registry) {
    this.registry = registry;
  }

  public Registry registry() {
    return registry;
  }

  /// Decodes a key or value that begins with the ID of its schema.
  ///
  /// @param subject such as `TOPIC-value`, or `:.CONTEXT:TOPIC-value`; empty if it is not known
  /// @throws SchemaException if these bytes cannot be decoded
  /// @throws IOException if the registry fails
  public Decoded decode(String subject, byte[] bytes) throws IOException {
    SchemaId id =
        SchemaId.inFrontOf(bytes)
            .orElseThrow(
                () -> new SchemaException("it does not begin with a zero and the ID of a schema"));
    return decode(subject, id, bytes);
  }

  /// Decodes a key or value whose schema ID is in a header, for which [SchemaId#inHeader] is
  /// present.
  public Decoded decode(String subject, byte[] header, byte[] payload) throws IOException {
    return decode(subject, SchemaId.inHeader(header).orElseThrow(), concat(header, payload));
  }

  private Decoded decode(String subject, SchemaId id, byte[] bytes) throws IOException {
    ParsedSchema schema = schema(subject, id);
    try {
      ByteBuffer rest = ByteBuffer.wrap(bytes).position(id.bytes().length);
      RecordType type = schema.select(rest);
      return new Decoded(
          id,
          type.selector().length > 1 ? type.name() : "",
          type.toJson(Arrays.copyOfRange(bytes, rest.position(), bytes.length)));
    } catch (SchemaException e) {
      throw misfit(id, e);
    }
  }

  /// Encodes JSON.
  ///
  /// @param message the full name of a Protobuf message; empty for the first of the schema
  /// @throws SchemaException if this JSON cannot be encoded
  /// @throws IOException if the registry fails
  public Encoded encode(String subject, SchemaId id, String message, byte[] json)
      throws IOException {
    ParsedSchema schema = schema(subject, id);
    try {
      RecordType type = schema.select(message);
      String text = Json.utf8(ByteBuffer.wrap(json));
      // Scripts that use another registry rely on any JSON being taken.
      byte[] payload =
          schema instanceof JsonSchema && !registry.isBuiltIn()
              ? Json.compact(text).getBytes(StandardCharsets.UTF_8)
              : type.fromJson(text);
      return new Encoded(concat(id.bytes(), type.selector()), payload);
    } catch (SchemaException e) {
      throw misfit(id, e);
    }
  }

  private static byte[] concat(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  private static SchemaException misfit(SchemaId id, SchemaException reason) {
    return new SchemaException("it does not fit schema " + id + ": " + reason.getMessage(), reason);
  }

  /// Returns the schema with this ID.
  @CanIgnoreReturnValue
  public ParsedSchema schema(String subject, SchemaId id) throws IOException {
    Name name = new Name(id, subject);
    Known known = cache.get(name);
    return switch (isCurrent(known) ? Objects.requireNonNull(known) : load(name)) {
      case Usable usable -> usable.schema;
      case Unusable unusable -> throw unusable.reason;
    };
  }

  private static boolean isCurrent(@Nullable Known known) {
    return known instanceof Unusable unusable
        ? System.nanoTime() - unusable.sinceNanos < FAILURE_LIFETIME.toNanos()
        : known != null;
  }

  private Known load(Name name) throws IOException {
    lock.lock();
    try {
      Known known = cache.get(name);
      if (known != null && isCurrent(known)) {
        return known;
      }
      if (cache.size() >= MAX_CACHED || cachedChars >= MAX_CACHED_CHARS) {
        cache.clear();
        cachedChars = 0;
      }
      try {
        known = new Usable(fetch(name));
      } catch (SchemaException e) {
        known = new Unusable(e, System.nanoTime());
      }
      cache.put(name, known);
      return known;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private ParsedSchema fetch(Name name) throws IOException {
    Registry.Entry entry = registry.byId(name.id, name.subject);
    Optional<SchemaType> type = SchemaType.named(entry.type());
    if (type.isEmpty()) {
      throw new SchemaException.Unsupported(
          "schema %s is %s, and only Avro, Protobuf and JSON Schema are supported"
              .formatted(name.id, Json.excerpt(entry.type())));
    }
    try {
      SchemaSource source =
          SchemaSource.gather(
              type.get(),
              new SchemaSource.Linked(entry.text(), entry.references()),
              false,
              reference -> {
                Registry.Entry other = registry.referenced(reference);
                return new SchemaSource.Linked(other.text(), other.references());
              });
      cachedChars += source.chars();
      return SchemaParser.parseStored(source);
    } catch (SchemaException e) {
      throw new SchemaException("schema " + name.id + " cannot be used: " + e.getMessage(), e);
    }
  }
}
