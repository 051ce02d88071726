package io.millrace.ops.record;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.millrace.client.record.Header;
import io.millrace.client.record.NewRecord;
import io.millrace.ops.text.Times;
import io.millrace.schema.SchemaId;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Reads records from lines of JSON, as `consume -o jsonl` writes them. Takes what other tools
/// write, too: `payload` for the value, `ts` for the time, headers as an object.
public final class JsonRecords {
  /// A value may be as long as a record, which Jackson would limit to 20 million characters.
  private static final JsonFactory JSON =
      JsonFactory.builder()
          // The table of names would keep those of all records.
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .build();

  /// A header takes twenty times its JSON on the heap.
  private static final int MAX_HEADERS = 50_000;

  private JsonRecords() {}

  private static void addHeader(List<Header> headers, Header header) throws IOException {
    if (headers.size() == MAX_HEADERS) {
      throw new IOException("it has more than " + MAX_HEADERS + " headers");
    }
    headers.add(header);
  }

  /// Fields of other tools that do not apply to a new record.
  private static final Set<String> NOT_NEEDED =
      Set.of("topic", "offset", "leaderEpoch", "tstype", "timestampType", "broker");

  /// A record with the schema IDs that its line names, or null for none. A key or value with a
  /// schema is still the JSON of the line, and has yet to be encoded.
  ///
  /// @param wasStored whether the line has fields, such as the offset, that only a consumed record
  ///   has
  public record Line(
      NewRecord<byte[], byte[]> record,
      SchemaCoding.@Nullable Choice keySchema,
      SchemaCoding.@Nullable Choice valueSchema,
      boolean wasStored) {}

  /// Throws `IOException` if the line is invalid.
  ///
  /// @param zone for a time that names none
  public static Line parse(String line, ZoneId zone) throws IOException {
    try (JsonParser json = JSON.createParser(line)) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        throw new IOException("it is not an object of JSON");
      }
      Line record = parse(json, line, zone);
      if (json.nextToken() != null) {
        throw new IOException("there is more after the object");
      }
      return record;
    } catch (JsonProcessingException e) {
      throw new IOException(e.getOriginalMessage(), e);
    }
  }

  private static Line parse(JsonParser json, String line, ZoneId zone) throws IOException {
    byte[] key = null;
    byte[] value = null;
    CharBuffer keyJson = null;
    CharBuffer valueJson = null;
    SchemaId keySchema = null;
    SchemaId valueSchema = null;
    String keyMessage = "";
    String valueMessage = "";
    boolean wasStored = false;
    List<Header> headers = List.of();
    Integer partition = null;
    Instant time = null;
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      json.nextToken();
      int start = (int) json.currentTokenLocation().getCharOffset();
      switch (name) {
        case "key" -> {
          key = bytes(json);
          keyJson = CharBuffer.wrap(line, start, (int) json.currentLocation().getCharOffset());
        }
        case "value", "payload" -> {
          value = bytes(json);
          valueJson = CharBuffer.wrap(line, start, (int) json.currentLocation().getCharOffset());
        }
        case "keySchema" -> keySchema = schema(json);
        case "valueSchema" -> valueSchema = schema(json);
        case "keyMessage" -> keyMessage = json.getText();
        case "valueMessage" -> valueMessage = json.getText();
        case "headers" -> headers = headers(json);
        case "partition" -> partition = partition(json);
        case "time", "ts", "timestamp" -> time = time(json, zone);
        default -> {
          if (!NOT_NEEDED.contains(name)) {
            throw new IOException(
                "'" + name + "' is none of key, value, headers, partition and time");
          }
          wasStored = true;
          json.skipChildren();
        }
      }
    }
    if (valueJson == null) {
      throw new IOException("it has no value; \"value\": null deletes a key");
    }
    if (keySchema != null && keyJson != null) {
      key = keyJson.toString().getBytes(StandardCharsets.UTF_8);
    }
    if (valueSchema != null) {
      value = valueJson.toString().getBytes(StandardCharsets.UTF_8);
    }
    return new Line(
        new NewRecord<>(key, value, headers, partition, time),
        keySchema == null ? null : new SchemaCoding.Choice(keySchema, keyMessage),
        valueSchema == null ? null : new SchemaCoding.Choice(valueSchema, valueMessage),
        wasStored);
  }

  private static SchemaId schema(JsonParser json) throws IOException {
    if (json.getText().matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")) {
      return new SchemaId(0, UUID.fromString(json.getText()));
    }
    if (json.currentToken() != JsonToken.VALUE_NUMBER_INT || json.getIntValue() < 1) {
      throw new IOException("'" + json.getText() + "' is not the ID of a schema");
    }
    return SchemaId.of(json.getIntValue());
  }

  /// Text, `{"base64": "..."}`, or any other JSON as it is.
  private static byte @Nullable [] bytes(JsonParser json) throws IOException {
    if (json.currentToken() == JsonToken.VALUE_NULL) {
      return null;
    }
    if (json.currentToken() == JsonToken.VALUE_STRING) {
      return json.getText().getBytes(StandardCharsets.UTF_8);
    }
    StringWriter copy = new StringWriter();
    try (JsonGenerator generator = JSON.createGenerator(copy)) {
      // Others would go through a double, and lose digits.
      generator.copyCurrentStructureExact(json);
    }
    String text = copy.toString();
    try (JsonParser again = JSON.createParser(text)) {
      if (again.nextToken() == JsonToken.START_OBJECT
          && "base64".equals(again.nextFieldName())
          && again.nextToken() == JsonToken.VALUE_STRING) {
        byte[] decoded = again.getBinaryValue();
        if (again.nextToken() == JsonToken.END_OBJECT) {
          return decoded;
        }
      }
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /// `[["name", "value"]]`, `["name", "value"]`, `[{"key": "name", "value": "value"}]` or `{"name":
  /// "value"}`.
  private static List<Header> headers(JsonParser json) throws IOException {
    List<Header> headers = new ArrayList<>();
    switch (json.currentToken()) {
      case VALUE_NULL -> {}
      case START_OBJECT -> {
        while (json.nextToken() == JsonToken.FIELD_NAME) {
          String name = json.currentName();
          json.nextToken();
          addHeader(headers, new Header(name, bytes(json)));
        }
      }
      case START_ARRAY -> {
        while (json.nextToken() != JsonToken.END_ARRAY) {
          addHeader(headers, header(json));
        }
      }
      default -> throw notHeaders();
    }
    return headers;
  }

  private static Header header(JsonParser json) throws IOException {
    JsonToken first = json.currentToken();
    if (first == JsonToken.START_OBJECT) {
      return named(json);
    }
    if (first == JsonToken.START_ARRAY) {
      json.nextToken();
    }
    if (json.currentToken() != JsonToken.VALUE_STRING) {
      throw notHeaders();
    }
    String name = json.getText();
    if (json.nextToken() == JsonToken.END_ARRAY) {
      throw notHeaders();
    }
    Header header = new Header(name, bytes(json));
    if (first == JsonToken.START_ARRAY && json.nextToken() != JsonToken.END_ARRAY) {
      throw notHeaders();
    }
    return header;
  }

  private static Header named(JsonParser json) throws IOException {
    String name = null;
    byte[] value = null;
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String field = json.currentName();
      json.nextToken();
      switch (field) {
        case "key", "name" -> name = json.getText();
        case "value" -> value = bytes(json);
        default -> throw notHeaders();
      }
    }
    if (name == null) {
      throw notHeaders();
    }
    return new Header(name, value);
  }

  private static IOException notHeaders() {
    return new IOException("headers are like [[\"name\", \"value\"]]");
  }

  /// Null leaves it to the key.
  private static @Nullable Integer partition(JsonParser json) throws IOException {
    if (json.currentToken() == JsonToken.VALUE_NULL) {
      return null;
    }
    int index = json.getValueAsInt(-1);
    if (index < 0) {
      throw new IOException("'" + json.getText() + "' is not a partition");
    }
    return index;
  }

  private static @Nullable Instant time(JsonParser json, ZoneId zone) throws IOException {
    if (json.currentToken() == JsonToken.VALUE_NULL) {
      return null;
    }
    String text = json.getText();
    Optional<Instant> time = Times.parse(text.strip(), Instant.now(), zone);
    if (time.isEmpty() && json.currentToken() == JsonToken.VALUE_NUMBER_INT) {
      return Instant.ofEpochMilli(json.getLongValue());
    }
    return time.orElseThrow(
        () ->
            new IOException(
                "'"
                    + text
                    + "' is not a time, such as 2026-12-24T18:00:00Z or milliseconds since 1970"));
  }
}
