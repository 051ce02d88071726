package io.millrace.formats;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.InvalidProtocolBufferException;
import io.millrace.schema.Registry;
import io.millrace.schema.SchemaId;
import io.millrace.schema.Schemas;
import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.SchemaException;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The subject of a format, with the IDs of the schemas that the format has written with.
final class Subject {
  /// A program has few schemas, unless it builds one for each record.
  private static final int MAX_IDS = 1000;

  private final Schemas schemas;
  private final String name;
  private final boolean registers;
  private final Map<Object, SchemaId> ids = new ConcurrentHashMap<>();

  /// Work that may need the registry.
  interface Work<T> {
    T get() throws IOException;
  }

  Subject(Schemas schemas, String name, boolean registers) {
    this.schemas = schemas;
    this.name = name;
    this.registers = registers;
  }

  static <T> T unchecked(Work<T> work) {
    try {
      return work.get();
    } catch (SchemaException | JacksonException | InvalidProtocolBufferException | EOFException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  /// Returns the ID in front of a key or value.
  static SchemaId idOf(byte[] bytes) throws SchemaException {
    return SchemaId.inFrontOf(bytes)
        .orElseThrow(
            () -> new SchemaException("it does not begin with a zero and the ID of a schema"));
  }

  /// Returns the ID of a schema in this subject.
  ///
  /// @param key stands for the schema
  /// @param request builds the request for the registry, the first time
  SchemaId idOf(Object key, Work<ObjectNode> request) throws IOException {
    return cached(key, () -> find(name, request.get()).id());
  }

  SchemaId latest() throws IOException {
    return cached("latest", () -> schemas.registry().version(name, "latest").id());
  }

  private SchemaId cached(Object key, Work<Integer> lookUp) throws IOException {
    SchemaId id = ids.get(key);
    if (id == null) {
      id = SchemaId.of(lookUp.get());
      if (ids.size() >= MAX_IDS) {
        ids.clear();
      }
      ids.put(key, id);
    }
    return id;
  }

  /// Returns the version of any subject that has a schema, after registering it if that is allowed.
  Registry.Entry find(String subject, ObjectNode request) throws IOException {
    try {
      if (registers) {
        schemas.registry().register(subject, request);
      }
      return schemas.registry().lookUp(subject, request);
    } catch (Registry.Refused e) {
      throw new SchemaException("subject '" + subject + "': " + e.getMessage(), e);
    }
  }

  ParsedSchema schema(SchemaId id) throws IOException {
    return schemas.schema(name, id);
  }
}
