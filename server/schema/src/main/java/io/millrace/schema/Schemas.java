package io.millrace.schema;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Http;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.avro.Schema;
import org.apache.avro.io.EncoderFactory;

/// Decodes and encodes keys and values in the wire format of Confluent's schema registry: a zero,
/// the ID of a schema in four bytes, and then Avro or JSON. The ID may be in a header instead.
/// Several threads may use it.
public final class Schemas {
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(15);

  /// A schema with more references, or with more text in all of them, is refused.
  private static final int MAX_REFERENCES = 200;

  private static final int MAX_SCHEMA_CHARS = 4 << 20;

  /// The cache is cleared at this many IDs, or this much schema text.
  private static final int MAX_CACHED = 10_000;

  private static final int MAX_CACHED_CHARS = 8 << 20;

  /// What an ID stands for.
  private sealed interface Known {}

  private record Avro(Schema schema) implements Known {
    /// Whether the whole key or value is `bytes`, which serializers write without Avro's length.
    boolean isBare() {
      return schema.getType() == Schema.Type.BYTES;
    }
  }

  private record JsonSchema() implements Known {}

  /// Remembered too: a binary key may look like the wire format, and each would cost a request.
  private record Unusable(SchemaException reason) implements Known {}

  /// Each context of a registry has numbers of its own, and the subject says which context is
  /// meant.
  ///
  /// @param subject empty if it is not known
  private record Name(SchemaId id, String subject) {}

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Registry registry;

  @GuardedBy("lock")
  private final Map<Name, Known> cache = new HashMap<>();

  @GuardedBy("lock")
  private long cachedChars;

  public Schemas(Http http, RegistrySettings settings) {
    this(http, settings, REQUEST_LIMIT);
  }

  Schemas(Http http, RegistrySettings settings, Duration requestLimit) {
    this.registry = new Registry(http, settings, requestLimit);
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
    return decodeBody(subject, id, Arrays.copyOfRange(bytes, id.bytes().length, bytes.length));
  }

  /// The same for a key or value whose ID is elsewhere.
  public Decoded decodeBody(String subject, SchemaId id, byte[] body) throws IOException {
    Known known = usable(new Name(id, subject));
    try {
      return new Decoded(
          id,
          known instanceof Avro avro
              ? AvroReader.json(avro.schema, avro.isBare() ? withLength(body) : body, 0)
              : Json.compact(Json.utf8(ByteBuffer.wrap(body))));
    } catch (SchemaException e) {
      throw misfit(id, e);
    }
  }

  /// Returns the ID and then the encoded JSON. With a JSON Schema, any JSON is taken: it is not
  /// checked against the schema.
  ///
  /// @throws SchemaException if this JSON cannot be encoded
  /// @throws IOException if the registry fails
  public byte[] encode(String subject, SchemaId id, byte[] json) throws IOException {
    byte[] front = id.bytes();
    byte[] body = encodeBody(subject, id, json);
    return ByteBuffer.allocate(front.length + body.length).put(front).put(body).array();
  }

  /// The same without the ID.
  public byte[] encodeBody(String subject, SchemaId id, byte[] json) throws IOException {
    Known known = usable(new Name(id, subject));
    try {
      String text = Json.utf8(ByteBuffer.wrap(json));
      if (known instanceof Avro avro) {
        byte[] body = AvroWriter.bytes(avro.schema, Json.tree(text));
        return avro.isBare() ? withoutLength(body) : body;
      }
      return Json.compact(text).getBytes(StandardCharsets.UTF_8);
    } catch (SchemaException e) {
      throw misfit(id, e);
    }
  }

  private static byte[] withLength(byte[] bytes) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    EncoderFactory.get().directBinaryEncoder(out, null).writeBytes(bytes);
    return out.toByteArray();
  }

  /// The length is a varint, whose last byte is the first without the high bit.
  private static byte[] withoutLength(byte[] bytes) {
    int last = 0;
    while (bytes[last] < 0) {
      last++;
    }
    return Arrays.copyOfRange(bytes, last + 1, bytes.length);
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
  public void check(String subject, SchemaId id) throws IOException {
    var _ = usable(new Name(id, subject));
  }

  private static SchemaException misfit(SchemaId id, SchemaException reason) {
    return new SchemaException("it does not fit schema " + id + ": " + reason.getMessage(), reason);
  }

  private Known usable(Name name) throws IOException {
    lock.lock();
    try {
      Known known = cache.get(name);
      if (known == null) {
        if (cache.size() >= MAX_CACHED || cachedChars >= MAX_CACHED_CHARS) {
          cache.clear();
          cachedChars = 0;
        }
        try {
          known = fetch(name.id, name.subject);
        } catch (SchemaException e) {
          known = new Unusable(e);
        }
        cache.put(name, known);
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
  private Known fetch(SchemaId id, String subject) throws IOException {
    Registry.Entry entry = registry.byId(id, subject);
    if (entry.type().equals("JSON")) {
      return new JsonSchema();
    }
    if (!entry.type().equals("AVRO")) {
      throw new SchemaException.Unsupported(
          "schema %s is %s, and only Avro and JSON Schema are supported"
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

  /// Appends the text of a schema after all schemas that it refers to, each once. Returns the
  /// number of characters fetched so far.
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
