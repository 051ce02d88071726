package io.millrace.interop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.RestService;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.entities.SchemaString;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.exceptions.RestClientException;
import org.apache.flink.avro.shaded.com.fasterxml.jackson.core.type.TypeReference;
import org.apache.flink.avro.shaded.org.apache.avro.Schema;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericData;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericDatumReader;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericDatumWriter;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericRecord;
import org.apache.flink.avro.shaded.org.apache.avro.io.DecoderFactory;
import org.apache.flink.avro.shaded.org.apache.avro.io.EncoderFactory;
import org.apache.flink.formats.avro.registry.confluent.ConfluentSchemaRegistryCoder;

/// Writes and reads records of [OrderSchemas] with Confluent's Java client, as Flink ships it. That
/// jar serializes only Avro. For the other formats the client registers and fetches the schema, and
/// this class writes the few bytes of the payload.
public final class ConfluentClient {
  private final RestService rest;

  /// @param urls separated by commas
  public ConfluentClient(String urls) {
    this(new RestService(urls));
  }

  private ConfluentClient(RestService rest) {
    this.rest = rest;
  }

  /// A client that repeats a call after status 503, so that the speed of the machine decides
  /// nothing.
  public static ConfluentClient retrying(String urls) {
    return new ConfluentClient(
        new RestService(urls) {
          @Override
          public <T> T httpRequest(
              String path,
              String method,
              byte[] body,
              Map<String, String> headers,
              TypeReference<T> type)
              throws IOException, RestClientException {
            while (true) {
              try {
                return super.httpRequest(path, method, body, headers, type);
              } catch (RestClientException e) {
                if (e.getStatus() != 503 || Thread.currentThread().isInterrupted()) {
                  throw e;
                }
                System.out.printf("Repeating %s %s: %s%n", method, path, e.getMessage());
              }
            }
          }
        });
  }

  public RestService rest() {
    return rest;
  }

  /// Registers a version of a schema, and returns its ID.
  public int register(String subject, String format, int version) throws Exception {
    String type = format.toUpperCase(Locale.ROOT);
    return rest.registerSchema(OrderSchemas.text(format, version), type, List.of(), subject)
        .getId();
  }

  /// Returns a record with this name, and in version 2 with the count 7.
  public byte[] encode(String format, int version, String name) throws Exception {
    var bytes = new ByteArrayOutputStream();
    if (format.equals("avro")) {
      Schema schema = new Schema.Parser().parse(OrderSchemas.text(format, version));
      var order = new GenericData.Record(schema);
      order.put("name", name);
      if (version == 2) {
        order.put("count", 7);
      }
      avroCoder().writeSchema(schema, bytes);
      new GenericDatumWriter<GenericRecord>(schema)
          .write(order, EncoderFactory.get().directBinaryEncoder(bytes, null));
      return bytes.toByteArray();
    }
    int id = register(format + "-value", format, version);
    bytes.writeBytes(ByteBuffer.allocate(5).put((byte) 0).putInt(id).array());
    String payload =
        format.equals("json")
            ? "{\"name\":\"%s\"%s}".formatted(name, version == 2 ? ",\"count\":7" : "")
            // The index of the message, then each field's tag and value.
            : "\0\012" + (char) name.length() + name + (version == 2 ? "\020\007" : "");
    bytes.writeBytes(payload.getBytes(UTF_8));
    return bytes.toByteArray();
  }

  /// Returns the name and the count of a record, with a space between them.
  public String decode(String format, byte[] bytes) throws Exception {
    if (format.equals("avro")) {
      var input = new ByteArrayInputStream(bytes);
      Schema reader = new Schema.Parser().parse(OrderSchemas.text(format, 2));
      GenericRecord order =
          new GenericDatumReader<GenericRecord>(avroCoder().readSchema(input), reader)
              .read(null, DecoderFactory.get().binaryDecoder(input, null));
      return order.get("name") + " " + order.get("count");
    }
    SchemaString schema = rest.getId(ByteBuffer.wrap(bytes).getInt(1));
    assertThat(schema.getSchemaType()).isEqualToIgnoringCase(format);
    boolean hasCount = schema.getSchemaString().contains("count");
    if (format.equals("json")) {
      JsonNode order = new ObjectMapper().readTree(bytes, 5, bytes.length - 5);
      return order.path("name").asText() + " " + (hasCount ? order.path("count").asInt() : 0);
    }
    assertThat(schema.getSchemaString()).contains("string name = 1;");
    // The client of KafkaJS omits the index of the message.
    int tag = bytes[5] == 0 ? 6 : 5;
    return new String(bytes, tag + 2, bytes[tag + 1], UTF_8)
        + " "
        + (hasCount ? bytes[bytes.length - 1] : 0);
  }

  /// Has an empty cache, so that it asks the registry.
  private ConfluentSchemaRegistryCoder avroCoder() {
    return new ConfluentSchemaRegistryCoder("avro-value", new CachedSchemaRegistryClient(rest, 10));
  }
}
