package io.millrace.formats;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Message;
import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.record.Format;
import io.millrace.schema.Registry;
import io.millrace.schema.RegistrySettings;
import io.millrace.schema.SchemaId;
import io.millrace.schema.Schemas;
import io.millrace.schema.model.SchemaType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.specific.SpecificData;
import org.apache.avro.specific.SpecificRecord;

/// Creates formats that write and read the wire format of Confluent's serializers.
///
/// ```java
/// SchemaFormats formats = SchemaFormats.of(client);
/// Topic<String, Order> orders =
///     client.topic("orders", Format.text(), formats.protobuf("orders-value", Order.getDefaultInstance()));
/// ```
///
/// A format registers its schema when it first encodes. It throws `IllegalArgumentException` for
/// data that does not fit and for a schema that the registry refuses, and `UncheckedIOException` or
/// a `ClientException` if the registry cannot be reached.
public final class SchemaFormats {
  private final Schemas schemas;
  private final boolean registers;

  private SchemaFormats(Schemas schemas, boolean registers) {
    this.schemas = schemas;
    this.registers = registers;
  }

  /// Uses the registry of the client's cluster.
  public static SchemaFormats of(Client client) {
    return new SchemaFormats(new Schemas(ClusterRegistry.of(client)), true);
  }

  /// Uses any registry with Confluent's REST API.
  ///
  /// @param settings `schema.registry.url`, and credentials such as `basic.auth.user.info`
  public static SchemaFormats of(Client client, Map<String, String> settings) {
    RegistrySettings registry =
        RegistrySettings.of(null, Map.of(), settings)
            .orElseThrow(
                () -> new IllegalArgumentException("the settings lack schema.registry.url"));
    return new SchemaFormats(
        new Schemas(new Registry(Machinery.of(client).host().http(), registry)), true);
  }

  /// Returns formats that only look their schemas up, and fail if the subject lacks them.
  public SchemaFormats withoutRegistering() {
    return new SchemaFormats(schemas, false);
  }

  /// Returns a format for generic Avro records. Each is written with its own schema, and read with
  /// `reader`, by Avro's rules of schema resolution.
  public Format<GenericRecord> avro(String subject, Schema reader) {
    return new AvroFormat<>(subject(subject), GenericData.get(), reader);
  }

  /// Returns a format for a class that Avro has generated.
  public <T extends SpecificRecord> Format<T> avro(String subject, Class<T> type) {
    SpecificData data = SpecificData.getForClass(type);
    return new AvroFormat<>(subject(subject), data, data.getSchema(type));
  }

  /// Returns a format for the Protobuf messages of one type. The files that its file imports are
  /// registered under their paths.
  ///
  /// @param prototype the default instance of a generated class, or of a dynamic message
  public <T extends Message> Format<T> protobuf(String subject, T prototype) {
    return new ProtobufFormat<>(subject(subject), prototype);
  }

  /// Returns a format that maps objects to JSON with Jackson, and validates them against a JSON
  /// Schema when it writes.
  public <T> Format<T> jsonSchema(
      String subject, String schema, ObjectMapper mapper, Class<T> type) {
    Subject target = subject(subject);
    return Format.of(
        value ->
            Subject.unchecked(
                () -> {
                  SchemaId id =
                      target.idOf(
                          schema, () -> Registry.request(SchemaType.JSON, schema, List.of()));
                  byte[] payload = mapper.writeValueAsBytes(value);
                  target.schema(id).select("").validate(payload, payload.length);
                  return new Schemas.Encoded(id.bytes(), payload).joined();
                }),
        bytes ->
            Subject.unchecked(
                () -> {
                  int start = Subject.idOf(bytes).bytes().length;
                  return mapper.readValue(bytes, start, bytes.length - start, type);
                }));
  }

  /// Returns a format that shows data of any schema type as JSON text, and writes JSON text with
  /// the version that is the subject's latest when it first encodes.
  public Format<String> json(String subject) {
    Subject target = subject(subject);
    return Format.of(
        text ->
            Subject.unchecked(
                () ->
                    schemas
                        .encode(subject, target.latest(), "", text.getBytes(StandardCharsets.UTF_8))
                        .joined()),
        bytes -> Subject.unchecked(() -> schemas.decode(subject, bytes).json()));
  }

  private Subject subject(String name) {
    return new Subject(schemas, name, registers);
  }
}
