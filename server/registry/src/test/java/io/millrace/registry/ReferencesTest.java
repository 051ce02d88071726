package io.millrace.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.millrace.schema.model.RecordType;
import io.millrace.schema.model.SchemaException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Schemas that refer to others, and schemas that come in several forms.
final class ReferencesTest {
  private final MemoryRegistry registry = new MemoryRegistry();

  /// @param references names and subjects, whose first versions are meant
  private static ObjectNode body(String type, String text, String... references) {
    ObjectNode body = MemoryRegistry.schema(text).put("schemaType", type);
    for (int i = 0; i < references.length; i += 2) {
      body.withArrayProperty("references")
          .addObject()
          .put("name", references[i])
          .put("subject", references[i + 1])
          .put("version", 1);
    }
    return body;
  }

  @Test
  void eachJsonSchemaHasItsOwnNames() throws SchemaException {
    String part = "{'properties':{'id':{'$ref':'id.json#/definitions/id'}}}";
    String id = "{'definitions':{'id':{'$ref':'#/definitions/t'},'t':{'type':'TYPE'}}}";
    registry.register("text", body("JSON", id.replace("TYPE", "string")));
    registry.register("number", body("JSON", id.replace("TYPE", "integer")));
    registry.register("customer", body("JSON", part, "id.json", "text"));
    registry.register("invoice", body("JSON", part, "id.json", "number"));
    RecordType bill =
        registry
            .parsed(
                registry.register(
                    "bill",
                    body(
                        "JSON",
                        "{'items':[{'$ref':'c.json'},{'$ref':'i.json'}]}",
                        "c.json",
                        "customer",
                        "i.json",
                        "invoice")))
            .select("");

    byte[] good = "[{\"id\":\"a\"},{\"id\":1}]".getBytes(UTF_8);
    byte[] bad = "[{\"id\":\"a\"},{\"id\":\"b\"}]".getBytes(UTF_8);
    bill.validate(good, good.length);
    assertThatThrownBy(() -> bill.validate(bad, bad.length)).hasMessageContaining("$[1].id");
    registry.refuses(
        42201,
        "POST /subjects/both/versions",
        body("JSON", part, "id.json", "text", "id.json", "number"));
  }

  @Test
  void anAvroNameStandsForOneType() throws SchemaException {
    registry.register("short", body("AVRO", "{'type':'fixed','name':'Id','size':4}"));
    registry.register("same", body("AVRO", "{'type':'fixed','name':'Id','size':4}"));
    registry.register("long", body("AVRO", "{'type':'fixed','name':'Id','size':8}"));
    String record = "{'type':'record','name':'A','fields':[{'name':'id','type':'Id'}]}";
    registry.register("a", body("AVRO", record, "Id", "short"));
    ObjectNode ambiguous = body("AVRO", "['A','Id']", "A", "a", "Id", "long");

    registry.refuses(42201, "POST /subjects/b/versions", ambiguous);
    registry.register("b", body("AVRO", "['A','Id']", "A", "a", "Id", "same"));
    registry.call("PUT /mode/imported", "{'mode':'IMPORT'}");
    assertThat(registry.parsed(registry.register("imported", ambiguous.put("id", 50)))).isNotNull();
  }

  @Test
  void resolvedWritesAvroReferencesOut() throws SchemaException {
    registry.register("id", body("AVRO", "{'type':'fixed','name':'Id','size':4}"));
    int id = registry.register("ids", body("AVRO", "{'type':'array','items':'Id'}", "Id", "id"));
    assertThat(registry.get("/schemas/ids/" + id + "/schema"))
        .isEqualTo("{'type':'array','items':'Id'}");
    for (String path : List.of("/schemas/ids/" + id, "/subjects/ids/versions/1")) {
      assertThat(registry.get(path + "/schema?format=resolved"))
          .isEqualTo("{'type':'array','items':{'type':'fixed','name':'Id','size':4}}");
    }
  }

  @Test
  void anAvroDefaultOfAnotherTypeBlocksNoVersion() throws SchemaException {
    String person =
        "{'type':'record','name':'P','fields':[{'name':'title','type':'string','default':null}%s]}";
    registry.register("p", body("AVRO", person.formatted("")));
    assertThat(
            registry.register(
                "p", body("AVRO", person.formatted(",{'name':'n','type':'int','default':0}"))))
        .isEqualTo(2);
  }

  /// protoc puts the entry type of a map where the map stands.
  @Test
  void protobufSourceIsFoundByItsDescriptor() throws SchemaException {
    int id =
        registry.register(
            "m",
            body(
                "PROTOBUF",
                "syntax='proto3'; message M {map<string,string> tags=1; message N {}}"));
    FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder().setSyntax("proto3");
    DescriptorProto.Builder message = file.addMessageTypeBuilder().setName("M");
    message
        .addFieldBuilder()
        .setName("tags")
        .setNumber(1)
        .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED)
        .setTypeName(".M.TagsEntry");
    DescriptorProto.Builder entry = message.addNestedTypeBuilder().setName("TagsEntry");
    entry.getOptionsBuilder().setMapEntry(true);
    entry
        .addFieldBuilder()
        .setName("key")
        .setNumber(1)
        .setType(FieldDescriptorProto.Type.TYPE_STRING);
    entry
        .addFieldBuilder()
        .setName("value")
        .setNumber(2)
        .setType(FieldDescriptorProto.Type.TYPE_STRING);
    message.addNestedTypeBuilder().setName("N");

    assertThat(registry.call("POST /subjects/m", descriptor(file)).path("id").asInt())
        .isEqualTo(id);
    message.addNestedTypeBuilder().setName("Other");
    registry.refuses(40403, "POST /subjects/m", descriptor(file));
  }

  private static ObjectNode descriptor(FileDescriptorProto.Builder file) {
    return body("PROTOBUF", Base64.getEncoder().encodeToString(file.build().toByteArray()));
  }
}
