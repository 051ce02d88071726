package io.millrace.rest;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.client.record.Header;
import io.millrace.ops.text.Times;
import io.millrace.schema.SchemaParser;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import io.millrace.schema.model.SchemaType;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A record in a request of version 3 of Confluent's REST Proxy.
final class RecordV3 {
  final Data key = new Data("key");
  final Data value = new Data("value");
  final List<Header> headers = new ArrayList<>();
  @Nullable Integer partition;
  Instant time = Instant.ofEpochMilli(System.currentTimeMillis());

  private RecordV3() {}

  static RecordV3 read(JsonParser json) throws IOException {
    RecordV3 record = new RecordV3();
    JsonInput.fields(json, "a record", name -> record.read(json, name));
    return record;
  }

  private void read(JsonParser json, String name) throws IOException {
    if (json.currentToken() == JsonToken.VALUE_NULL) {
      return;
    }
    switch (name) {
      case "partition_id" -> partition = JsonInput.number(json, name);
      case "key" -> JsonInput.fields(json, "\"key\"", field -> key.read(json, field));
      case "value" -> JsonInput.fields(json, "\"value\"", field -> value.read(json, field));
      case "timestamp" ->
          time =
              Times.parse(json.getText(), time, Times.WEB_ZONE)
                  .orElseThrow(
                      () ->
                          JsonInput.invalid(
                              "\"timestamp\" must be a time such as 2026-12-24T18:00:00Z"));
      case "headers" -> {
        for (JsonInput.array(json, "\"headers\""); JsonInput.nextItem(json); ) {
          Sending.collect(headers, header(json));
        }
      }
      default -> throw JsonInput.unknown(name, "partition_id, headers, key, value and timestamp");
    }
  }

  private static Header header(JsonParser json) throws IOException {
    Map<String, @Nullable String> fields = new HashMap<>();
    JsonInput.fields(json, "a header", name -> fields.put(name, JsonInput.text(json, name)));
    String name = fields.remove("name");
    String value = fields.remove("value");
    if (name == null || !fields.isEmpty()) {
      throw JsonInput.invalid("a header has a \"name\", and a \"value\" in base64");
    }
    return new Header(name, value == null ? null : JsonInput.base64(value, "value"));
  }

  /// A key or a value. Without a type and a schema, it has the latest schema of its subject.
  static final class Data {
    final String name;
    byte @Nullable [] json;
    @Nullable Embedding type;
    @Nullable String schema;
    @Nullable Integer id;
    @Nullable Integer version;
    private @Nullable String subject;
    private @Nullable String strategy;

    Data(String name) {
      this.name = name;
    }

    private void read(JsonParser in, String field) throws IOException {
      switch (field) {
        case "data" -> json = JsonInput.raw(in);
        case "schema" -> schema = JsonInput.text(in, field);
        case "schema_id" -> id = JsonInput.number(in, field);
        case "schema_version" -> version = JsonInput.number(in, field);
        case "subject" -> subject = JsonInput.text(in, field);
        case "subject_name_strategy" -> strategy = JsonInput.text(in, field);
        case "type" -> type = embedding(JsonInput.text(in, field));
        default ->
            throw JsonInput.unknown(
                field,
                "type, data, subject, subject_name_strategy, schema, schema_id and schema_version");
      }
    }

    private static @Nullable Embedding embedding(@Nullable String text) {
      return text == null
          ? null
          : Stream.of(Embedding.values())
              .filter(each -> each.name().equalsIgnoreCase(text))
              .findFirst()
              .orElseThrow(
                  () ->
                      JsonInput.invalid("\"type\" must be one of " + List.of(Embedding.values())));
    }

    boolean namesSchema() {
      return Stream.of(schema, id, version, subject, strategy).anyMatch(Objects::nonNull);
    }

    SchemaType schemaType() {
      return Optional.ofNullable(type)
          .flatMap(Embedding::schemaType)
          .orElseThrow(() -> JsonInput.invalid("a \"schema\" needs a \"type\""));
    }

    String subject(String topic) throws SchemaException {
      if (Stream.of(schema, id, version).filter(Objects::nonNull).count() > 1) {
        throw JsonInput.invalid("only one of schema, schema_id and schema_version may be given");
      } else if (subject != null || strategy == null || strategy.equals("TOPIC_NAME")) {
        return subject == null ? topic + "-" + name : subject;
      } else if (schema == null
          || !List.of("RECORD_NAME", "TOPIC_RECORD_NAME").contains(strategy)) {
        throw JsonInput.invalid(
            "\"subject_name_strategy\" must be TOPIC_NAME, or with a \"schema\" RECORD_NAME or TOPIC_RECORD_NAME. Otherwise name the \"subject\"");
      }
      String record =
          SchemaParser.parseStored(SchemaSource.of(schemaType(), schema)).select("").name();
      return strategy.equals("RECORD_NAME") ? record : topic + "-" + record;
    }
  }
}
