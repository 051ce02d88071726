package io.millrace.schema.avro;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.schema.model.FieldReader;
import io.millrace.schema.model.Incompatibility;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.RecordType;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;

/// An Avro schema.
public final class AvroSchema implements ParsedSchema, RecordType {
  /// The order of the attributes in a normalized schema. Others follow alphabetically.
  private static final List<String> ATTRIBUTES =
      List.of("type", "name", "namespace", "doc", "fields", "symbols", "items", "values", "size");

  private static final List<String> FIELD_ATTRIBUTES =
      List.of("name", "type", "doc", "default", "order");

  private final Schema schema;
  private final List<Schema> referenced;
  private volatile @Nullable AvroValidator validator;

  private AvroSchema(Schema schema, List<Schema> referenced) {
    this.schema = schema;
    this.referenced = referenced;
  }

  /// Parses a schema.
  ///
  /// @param isNew whether names are checked. A stored schema is taken as it is, because records
  ///   were written with it. As in Confluent's registry, a default need not match its type
  public static AvroSchema parse(SchemaSource source, boolean isNew) throws SchemaException {
    try {
      Schema.Parser lenient =
          new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
      source.dependencies().forEach(each -> lenient.parse(each.text()));
      List<Schema> referenced = List.copyOf(lenient.getTypes().values());
      Schema.Parser parser =
          isNew
              ? new Schema.Parser(NameValidator.STRICT_VALIDATOR)
                  .setValidateDefaults(false)
                  .addTypes(referenced)
              : lenient;
      return new AvroSchema(parser.parse(source.text()), referenced);
    } catch (RuntimeException | StackOverflowError e) {
      if (e.getCause() instanceof JsonProcessingException) {
        var unused = Json.parse(source.text()); // says where, without Jackson's class names
      }
      // Avro has no single exception for a bad schema.
      throw new SchemaException(Json.excerpt(String.valueOf(e.getMessage())), e);
    }
  }

  public Schema avro() {
    return schema;
  }

  @Override
  @SuppressWarnings("deprecation") // its replacement cannot leave out referenced types
  public String canonical() {
    return schema.toString(referenced, false);
  }

  /// The text with the types of all references written out.
  public String resolved() {
    return schema.toString();
  }

  @Override
  public String normalized() {
    try {
      return Json.sorted(new ObjectMapper().readTree(canonical()), AvroSchema::order).toString();
    } catch (IOException e) {
      throw new UncheckedIOException("Avro has printed invalid JSON", e);
    }
  }

  private static List<String> order(String parent) {
    return parent.equals("fields") ? FIELD_ATTRIBUTES : ATTRIBUTES;
  }

  @Override
  public List<Incompatibility> problemsReading(ParsedSchema writer, boolean isLenient)
      throws SchemaException {
    return AvroCompatibility.problems(schema, ((AvroSchema) writer).schema);
  }

  @Override
  public RecordType select(ByteBuffer afterId) {
    return this;
  }

  @Override
  public String name() {
    return schema.getFullName();
  }

  /// Whether the whole key or value is `bytes`, which serializers write without Avro's length.
  public boolean isBare() {
    return schema.getType() == Schema.Type.BYTES;
  }

  @Override
  public void validate(byte[] payload, int length, RecordMemory memory) throws SchemaException {
    AvroValidator compiled = validator;
    if (compiled == null) {
      compiled = new AvroValidator(schema);
      validator = compiled;
    }
    if (!isBare()) {
      compiled.validate(payload, length);
    }
  }

  @Override
  public FieldReader fields() throws SchemaException {
    return AvroFields.of(this);
  }

  @Override
  public String toJson(byte[] payload, RecordMemory memory) throws IOException {
    return AvroReader.json(schema, isBare() ? withLength(payload) : payload, memory);
  }

  @Override
  public byte[] fromJson(String json, RecordMemory memory) throws IOException {
    byte[] payload = AvroWriter.bytes(schema, Json.tree(json, memory), memory);
    return isBare() ? withoutLength(payload) : payload;
  }

  static byte[] withLength(byte[] bytes) throws IOException {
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
}
