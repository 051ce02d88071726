package io.millrace.registry;

import static io.millrace.registry.MemoryRegistry.avro;
import static io.millrace.registry.MemoryRegistry.schema;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schema.model.SchemaException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RegistryApiTest {
  private static final String REGISTER = "POST /subjects/s/versions";
  private final MemoryRegistry registry = new MemoryRegistry();

  @Test
  void givesEachSchemaOneId() throws SchemaException {
    assertThat(registry.register("s", avro("a"))).isEqualTo(1);
    assertThat(registry.register("s", avro("a", "b?"))).isEqualTo(2);
    assertThat(registry.register("t", avro("a", "b?"))).isEqualTo(2);
    assertThat(registry.register("s", avro("a"))).isEqualTo(1);
    assertThat(registry.log).hasSize(3);
    assertThat(registry.get("/subjects")).isEqualTo("['s','t']");
    assertThat(registry.get("/subjects/s/versions")).isEqualTo("[1,2]");
    assertThat(registry.get("/schemas/ids/2/versions"))
        .isEqualTo("[{'subject':'s','version':2},{'subject':'t','version':1}]");
    assertThat(registry.get("/schemas/ids/1/schema"))
        .isEqualTo("{'type':'record','name':'R','fields':[{'name':'a','type':'int'}]}");
    JsonNode latest = registry.call("GET /subjects/s/versions/latest");
    assertThat(registry.call("POST /subjects/s", avro("a", "b?"))).isEqualTo(latest);
    assertThat(registry.call("GET /schemas/guids/" + latest.path("guid").asText()))
        .isEqualTo(latest);
  }

  @Test
  void refusesWithTheCodesThatClientsKnow() throws SchemaException {
    registry.register("s", avro("a"));
    registry.refuses(40401, "GET /subjects/t/versions");
    registry.refuses(40402, "GET /subjects/s/versions/2");
    registry.refuses(40403, "GET /schemas/ids/2");
    registry.refuses(40403, "POST /subjects/s", avro("b"));
    registry.refuses(40408, "GET /config/s");
    registry.refuses(40409, "GET /mode/s");
    registry.refuses(404, "GET /associations/resources/-/s");
    registry.refuses(400, REGISTER, "[");
    registry.refuses(40901, REGISTER, schema("{}").put("schemaType", "JSON"));
    registry.refuses(42201, REGISTER, schema("{'type':'nothing'}"));
    registry.refuses(42201, REGISTER, avro("a").put("schemaType", "XML"));
    registry.refuses(42202, "GET /subjects/s/versions/0");
    registry.refuses(42203, "PUT /config", "{'compatibility':'SIDEWAYS'}");
    registry.refuses(42204, "PUT /mode", "{'mode':'OFF'}");
    registry.refuses(42208, "POST /subjects/a%0Ab/versions", avro("a"));
  }

  /// The subject has the versions `a` and `b?`.
  @ParameterizedTest
  @CsvSource({
    "NONE, c, true",
    "BACKWARD, c, false",
    "BACKWARD, b, true",
    "BACKWARD_TRANSITIVE, b, false",
    "BACKWARD_TRANSITIVE, c?, true",
    "FORWARD, c, true",
    "FORWARD_TRANSITIVE, c, false",
    "FORWARD_TRANSITIVE, a?, true",
    "FULL, c, false",
    "FULL, c?, true",
    "FULL_TRANSITIVE, c?, false",
    "FULL_TRANSITIVE, a?, true"
  })
  void checksAtTheLevelOfTheSubject(String level, String field, boolean isCompatible)
      throws SchemaException {
    registry.register("s", avro("a"));
    registry.register("s", avro("b?"));
    registry.call("PUT /config/s", "{'compatibility':'" + level + "'}");
    assertThat(registry.call("POST /compatibility/subjects/s/versions", avro(field)))
        .hasToString("{\"is_compatible\":" + isCompatible + "}");
    if (isCompatible) {
      assertThat(registry.register("s", avro(field))).isEqualTo(3);
    } else {
      registry.refuses(40901, REGISTER, avro(field));
    }
  }

  @Test
  void aSubjectInheritsTheGlobalLevel() throws SchemaException {
    assertThat(registry.get("/config")).isEqualTo("{'compatibilityLevel':'BACKWARD'}");
    registry.call("PUT /config", "{'compatibility':'NONE'}");
    registry.call("PUT /config/s", "{'compatibility':'FULL'}");
    registry.register("s", avro("a"));
    registry.refuses(40901, REGISTER, avro("b"));
    registry.call("DELETE /config/s");
    assertThat(registry.get("/config/s?defaultToGlobal=true"))
        .isEqualTo("{'compatibilityLevel':'NONE'}");
    assertThat(registry.register("s", avro("b"))).isEqualTo(2);
  }

  @Test
  void keepsWhatIsReferenced() throws SchemaException {
    ObjectNode outer = schema("{'type':'record','name':'O','fields':[{'name':'r','type':'R'}]}");
    registry.refuses(42201, REGISTER, outer);
    outer.putArray("references").addObject().put("name", "R").put("subject", "r").put("version", 1);
    registry.refuses(42201, REGISTER, outer);
    registry.register("r", avro("a"));
    registry.register("s", outer);
    JsonNode stored = registry.call("GET /schemas/ids/2");
    assertThat(stored.path("schema")).isEqualTo(outer.path("schema"));
    assertThat(stored.path("references")).hasToString(outer.path("references").toString());
    assertThat(registry.get("/subjects/r/versions/1/referencedby")).isEqualTo("[2]");
    registry.refuses(42206, "DELETE /subjects/r");
    registry.call("DELETE /subjects/s");
    registry.call("DELETE /subjects/r");
    registry.refuses(42206, "DELETE /subjects/r?permanent=true");
    registry.call("DELETE /subjects/s?permanent=true");
    assertThat(registry.call("DELETE /subjects/r?permanent=true")).hasToString("[1]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "AVRO|{'type':'int','a':1,'b':2}|{'type':'int','b':2,'a':1}",
        "JSON|{'type':'string','minLength':1}|{'minLength':1,'type':'string'}",
        "PROTOBUF|syntax='proto3'; message M {bool b=2; bool a=1;}|syntax='proto3'; message M {bool a=1; bool b=2;}"
      })
  void ignoresOrderOnlyWhenNormalizing(String type, String text, String reordered)
      throws SchemaException {
    ObjectNode other = schema(reordered).put("schemaType", type);
    registry.register("s", schema(text).put("schemaType", type));
    registry.refuses(40403, "POST /subjects/s", other);
    assertThat(registry.call("POST /subjects/s?normalize=true", other).path("id").asInt())
        .isEqualTo(1);
    registry.call("PUT /config/s", "{'normalize':true}");
    assertThat(registry.register("s", other)).isEqualTo(1);
  }

  @Test
  void givesProtobufTextAndDescriptorOneId() throws SchemaException {
    registry.register(
        "s",
        schema("syntax='proto3'; message M {map<string,M> m=1;}").put("schemaType", "PROTOBUF"));
    String descriptor =
        registry.call("GET /schemas/ids/1?format=serialized").path("schema").asText();
    assertThat(descriptor).isBase64();
    assertThat(registry.register("t", schema(descriptor).put("schemaType", "PROTOBUF")))
        .isEqualTo(1);
  }

  @Test
  void readOnlyStillReturnsKnownSchemas() throws SchemaException {
    registry.register("s", avro("a"));
    registry.call("PUT /mode", "{'mode':'READONLY'}");
    assertThat(registry.register("s", avro("a"))).isEqualTo(1);
    registry.refuses(42205, REGISTER, avro("a?"));
    registry.refuses(42205, "DELETE /subjects/s");
    registry.refuses(42205, "PUT /config/s", "{'compatibility':'NONE'}");
    registry.call("PUT /mode/s", "{'mode':'READWRITE'}");
    assertThat(registry.register("s", avro("a?"))).isEqualTo(2);
  }

  @Test
  void importsIdsAndVersionsUnchecked() throws SchemaException {
    registry.register("s", avro("a"));
    registry.refuses(42205, REGISTER, avro("a?").put("id", 50));
    registry.refuses(42205, "PUT /mode", "{'mode':'IMPORT'}");
    registry.call("PUT /mode?force=true", "{'mode':'IMPORT'}");
    registry.refuses(42205, REGISTER, avro("b"));
    assertThat(registry.register("s", avro("b").put("id", 50).put("version", 7))).isEqualTo(50);
    registry.refuses(42205, REGISTER, avro("c").put("id", 50));
    registry.refuses(42207, REGISTER, avro("c").put("id", 51).put("version", 7));
    registry.refuses(42205, REGISTER, avro("c").put("id", Integer.MAX_VALUE));
    registry.call("DELETE /mode");
    assertThat(registry.register("s", avro("b"))).isEqualTo(50);
    assertThat(registry.register("s", avro("b?"))).isEqualTo(51);
    assertThat(registry.get("/subjects/s/versions")).isEqualTo("[1,7,8]");
  }

  @Test
  void aContextHasItsOwnIds() throws SchemaException {
    registry.register("s", schema("'int'"));
    assertThat(registry.register(":.c:t", schema("'long'"))).isEqualTo(1);
    assertThat(registry.get("/contexts")).isEqualTo("['.','.c']");
    assertThat(registry.get("/subjects")).isEqualTo("['s',':.c:t']");
    assertThat(registry.get("/contexts/.c/subjects/t/versions")).isEqualTo("[1]");
    assertThat(registry.get("/schemas/ids/1/schema")).isEqualTo("'int'");
    assertThat(registry.get("/schemas/ids/1/schema?subject=t")).isEqualTo("'long'");
    assertThat(registry.get("/contexts/.c/schemas/ids/1/schema")).isEqualTo("'long'");
    registry.refuses(40401, "GET /subjects/t/versions");
  }

  @Test
  void deletesSoftlyBeforePermanently() throws SchemaException {
    registry.register("s", avro("a"));
    registry.register("s", avro("a?"));
    registry.refuses(40407, "DELETE /subjects/s/versions/2?permanent=true");
    assertThat(registry.call("DELETE /subjects/s/versions/latest")).hasToString("2");
    registry.refuses(40406, "DELETE /subjects/s/versions/2");
    assertThat(registry.get("/subjects/s/versions")).isEqualTo("[1]");
    assertThat(registry.get("/schemas/ids/2")).contains("default");
    assertThat(registry.register("s", avro("a?"))).isEqualTo(2);
    assertThat(registry.get("/subjects/s/versions?deleted=true")).isEqualTo("[1,2,3]");
    registry.refuses(40405, "DELETE /subjects/s?permanent=true");
    assertThat(registry.call("DELETE /subjects/s")).hasToString("[1,3]");
    registry.refuses(40404, "DELETE /subjects/s");
    assertThat(registry.get("/subjects")).isEqualTo("[]");
    assertThat(registry.get("/subjects?deleted=true")).isEqualTo("['s']");
    assertThat(registry.call("DELETE /subjects/s?permanent=true")).hasToString("[1,2,3]");
    registry.refuses(40403, "GET /schemas/ids/2");
  }
}
