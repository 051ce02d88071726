package io.millrace.cli.schema;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.avro.Schema;

/// Decodes and encodes keys and values in the wire format of Confluent's schema registry: a zero,
/// the ID of a schema in four bytes, and then Avro or JSON. Several threads may use it.
public final class Schemas {
  private static final int HEADER_BYTES = 5;
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(15);

  /// A schema with more references, or with more text in all of them, is refused.
  private static final int MAX_REFERENCES = 200;

  private static final int MAX_SCHEMA_CHARS = 4 << 20;

  /// At so many IDs, or so much text of schemas, the cache is emptied.
  private static final int MAX_CACHED = 10_000;

  private static final int MAX_CACHED_CHARS = 8 << 20;

  /// What an ID stands for.
  private sealed interface Known {}

  private record Avro(Schema schema) implements Known {}

  private record JsonSchema() implements Known {}

  /// Remembered too: a binary key may look like the wire format, and each would cost a request.
  private record Unusable(SchemaException reason) implements Known {}

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Registry registry;

  @GuardedBy("lock")
  private final Map<Integer, Known> cache = new HashMap<>();

  @GuardedBy("lock")
  private long cachedChars;

  public Schemas(RegistrySettings settings) {
    this(settings, REQUEST_LIMIT);
  }

  Schemas(RegistrySettings settings, Duration requestLimit) {
    this.registry = new Registry(settings, requestLimit);
  }

  /// The ID that a key or value begins with; 0, which no schema has, if it is not in the wire
  /// format.
  public static int idOf(byte[] bytes) {
    return bytes.length < HEADER_BYTES || bytes[0] != 0
        ? 0
        : Math.max(0, ByteBuffer.wrap(bytes).getInt(1));
  }

  /// Makes JSON of a key or value, with the schema that it names.
  ///
  /// @throws SchemaException if these bytes cannot be decoded
  /// @throws IOException if the registry fails
  public Decoded decode(byte[] bytes) throws IOException {
    int id = idOf(bytes);
    if (id == 0) {
      throw new SchemaException("it does not begin with a zero and the ID of a schema");
    }
    Known known = usable(id);
    try {
      return new Decoded(
          id,
          known instanceof Avro avro
              ? AvroReader.json(avro.schema, bytes, HEADER_BYTES)
              : Json.compact(Json.utf8(ByteBuffer.wrap(bytes).position(HEADER_BYTES))));
    } catch (SchemaException e) {
      throw misfit(id, e);
    }
  }

  /// With a JSON Schema, any JSON is taken: it is not checked against the schema.
  ///
  /// @throws SchemaException if this JSON cannot be encoded
  /// @throws IOException if the registry fails
  public byte[] encode(int id, byte[] json) throws IOException {
    Known known = usable(id);
    try {
      String text = Json.utf8(ByteBuffer.wrap(json));
      byte[] body =
          known instanceof Avro avro
              ? AvroWriter.bytes(avro.schema, Json.tree(text))
              : Json.compact(text).getBytes(StandardCharsets.UTF_8);
      return ByteBuffer.allocate(HEADER_BYTES + body.length)
          .put((byte) 0)
          .putInt(id)
          .put(body)
          .array();
    } catch (SchemaException e) {
      throw misfit(id, e);
    }
  }

  /// The ID of the newest schema of a subject.
  public int latest(String subject) throws IOException {
    lock.lock();
    try {
      return registry.latest(subject).id();
    } finally {
      lock.unlock();
    }
  }

  /// Throws if nothing can be encoded with this schema.
  public void check(int id) throws IOException {
    var _ = usable(id);
  }

  private static SchemaException misfit(int id, SchemaException reason) {
    return new SchemaException("it does not fit schema " + id + ": " + reason.getMessage(), reason);
  }

  private Known usable(int id) throws IOException {
    lock.lock();
    try {
      Known known = cache.get(id);
      if (known == null) {
        if (cache.size() >= MAX_CACHED || cachedChars >= MAX_CACHED_CHARS) {
          cache.clear();
          cachedChars = 0;
        }
        try {
          known = fetch(id);
        } catch (SchemaException e) {
          known = new Unusable(e);
        }
        cache.put(id, known);
      }
      if (known instanceof Unusable unusable) {
        throw unusable.reason;
      }
      return known;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private Known fetch(int id) throws IOException {
    Registry.Entry entry = registry.byId(id);
    if (entry.type().equals("JSON")) {
      return new JsonSchema();
    }
    if (!entry.type().equals("AVRO")) {
      throw new SchemaException.Unsupported(
          "schema %d is %s, and only Avro and JSON Schema are supported"
              .formatted(
                  id, entry.type().equals("PROTOBUF") ? "Protobuf" : Json.excerpt(entry.type())));
    }
    try {
      List<String> texts = new ArrayList<>();
      cachedChars += gather(entry, new HashSet<>(), texts, 0);
      return new Avro(AvroTypes.parse(texts));
    } catch (SchemaException e) {
      throw new SchemaException("schema " + id + " cannot be used: " + e.getMessage(), e);
    }
  }

  /// Adds the text of a schema behind those of all that it refers to, each once. Returns how many
  /// characters have been fetched by then.
  @GuardedBy("lock")
  private int gather(
      Registry.Entry entry, Set<Registry.Reference> seen, List<String> texts, int charsBefore)
      throws IOException {
    int chars = charsBefore + entry.text().length();
    if (chars > MAX_SCHEMA_CHARS
        || Math.max(seen.size(), entry.references().size()) > MAX_REFERENCES) {
      throw new SchemaException(
          "it has more than %d references or %d characters"
              .formatted(MAX_REFERENCES, MAX_SCHEMA_CHARS));
    }
    for (Registry.Reference reference : entry.references()) {
      if (seen.add(reference)) {
        chars = gather(registry.referenced(reference), seen, texts, chars);
      }
    }
    texts.add(entry.text());
    return chars;
  }
}
