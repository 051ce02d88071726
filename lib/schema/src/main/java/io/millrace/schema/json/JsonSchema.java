package io.millrace.schema.json;

import io.millrace.schema.model.FieldReader;
import io.millrace.schema.model.Incompatibility;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.RecordType;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A JSON Schema: of draft 7, unless its `$schema` names another.
public final class JsonSchema implements ParsedSchema, RecordType {
  private final Documents documents;
  private volatile @Nullable JsonValidator validator;

  private JsonSchema(Documents documents) {
    this.documents = documents;
  }

  /// Parses a schema.
  ///
  /// @param isNew whether it is checked against its draft, and refused if it could not validate
  ///   data
  public static JsonSchema parse(SchemaSource source, boolean isNew) throws SchemaException {
    Documents documents = new Documents(source, isNew);
    if (isNew) {
      JsonValidator.checkAgainstDraft(documents.root());
      documents.checkReferences();
      new Linker(documents.root()).checkUsable();
    }
    return new JsonSchema(documents);
  }

  @Override
  public String canonical() {
    return documents.root().json().toString();
  }

  @Override
  public String normalized() {
    return Json.sorted(documents.root().json(), parent -> List.of()).toString();
  }

  @Override
  public List<Incompatibility> problemsReading(ParsedSchema writer, boolean isLenient)
      throws SchemaException {
    return JsonCompatibility.problems(
        documents.root(), ((JsonSchema) writer).documents.root(), isLenient);
  }

  @Override
  public RecordType select(ByteBuffer afterId) {
    return this;
  }

  @Override
  public String name() {
    return documents.root().get("title").asText();
  }

  @Override
  public void validate(byte[] payload, int length, RecordMemory memory) throws SchemaException {
    JsonValidator compiled = validator;
    if (compiled == null) {
      compiled = new JsonValidator(documents);
      validator = compiled;
    }
    compiled.validate(payload, length, memory);
  }

  @Override
  public FieldReader fields() throws SchemaException {
    return JsonFields.of(documents.root());
  }

  @Override
  public String toJson(byte[] payload, RecordMemory memory) throws IOException {
    memory.take(4L * payload.length);
    return Json.compact(Json.utf8(ByteBuffer.wrap(payload)), memory);
  }

  @Override
  public byte[] fromJson(String json, RecordMemory memory) throws IOException {
    byte[] payload = Json.compact(json, memory).getBytes(StandardCharsets.UTF_8);
    try {
      validate(payload, payload.length, memory);
    } catch (SchemaException.Unsupported e) {
      // Such a schema is valid, and other serializers write with it.
    }
    return payload;
  }
}
