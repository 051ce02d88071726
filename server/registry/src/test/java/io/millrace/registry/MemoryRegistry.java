package io.millrace.registry;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.http.HttpError;
import io.millrace.http.Target;
import io.millrace.registry.state.ParsedSchemas;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.StoreRecord;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.SchemaException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A registry whose topic is a list. A route is a method and a target, as in `GET /subjects`.
final class MemoryRegistry {
  final List<StoreRecord> log = new ArrayList<>();
  private final RegistryApi api = new RegistryApi(new ParsedSchemas(100_000));
  private RegistryState state = RegistryState.EMPTY;

  static ObjectNode schema(String text) {
    return JsonNodeFactory.instance.objectNode().put("schema", text.replace('\'', '"'));
  }

  /// An Avro record with these fields of type int. A name that ends in `?` has a default.
  static ObjectNode avro(String... fields) {
    List<String> all = new ArrayList<>();
    for (String field : fields) {
      all.add(
          "{'name':'%s','type':'int'%s}"
              .formatted(field.replace("?", ""), field.endsWith("?") ? ",'default':0" : ""));
    }
    return schema("{'type':'record','name':'R','fields':" + all + "}");
  }

  @CanIgnoreReturnValue
  JsonNode call(String route, Object body) throws SchemaException {
    String[] parts = route.split(" ", 2);
    RegistryApi.Request request =
        new RegistryApi.Request(
            parts[0], Target.parse(parts[1]), body.toString().replace('\'', '"'));
    Outcome outcome = api.decide(request, state, SubjectAccess.ALL, 1000);
    for (StoreRecord record : outcome.records()) {
      append(record);
    }
    return Json.parse(outcome.response());
  }

  @CanIgnoreReturnValue
  JsonNode call(String route) throws SchemaException {
    return call(route, "");
  }

  /// The response to a GET, with single quotes.
  String get(String target) throws SchemaException {
    return call("GET " + target).toString().replace('"', '\'');
  }

  /// Returns the ID.
  @CanIgnoreReturnValue
  int register(String subject, ObjectNode schema) throws SchemaException {
    return call("POST /subjects/" + subject + "/versions", schema).path("id").asInt();
  }

  ParsedSchema parsed(int id) throws SchemaException {
    return new ParsedSchemas(100_000).of(state.catalog(), state.catalog().withId(id).getFirst());
  }

  RegistryState state() {
    return state;
  }

  void refuses(int code, String route, Object body) {
    assertThatExceptionOfType(HttpError.class)
        .as(route)
        .isThrownBy(() -> call(route, body))
        .extracting(HttpError::code)
        .isEqualTo(code);
  }

  void refuses(int code, String route) {
    refuses(code, route, "");
  }

  void append(StoreRecord record) throws SchemaException {
    state = record.applyTo(state);
    log.add(record);
  }

  /// Returns a registry that has replayed the last record of each key, without tombstones.
  MemoryRegistry compacted() throws SchemaException {
    Map<String, StoreRecord> last = new LinkedHashMap<>();
    for (StoreRecord record : log) {
      last.remove(record.key());
      if (record.value() != null) {
        last.put(record.key(), record);
      }
    }
    MemoryRegistry copy = new MemoryRegistry();
    for (StoreRecord record : last.values()) {
      copy.append(record);
    }
    return copy;
  }
}
