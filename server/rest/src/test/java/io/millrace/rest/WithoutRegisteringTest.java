package io.millrace.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.millrace.client.record.Format;
import io.millrace.formats.ClusterRegistry;
import io.millrace.formats.SchemaFormats;
import io.millrace.schema.Registry;
import io.millrace.test.TestBroker;
import java.io.IOException;
import java.util.function.Function;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// [SchemaFormats#withoutRegistering], against the registry of a broker.
@Timeout(300)
@Tag("slow")
final class WithoutRegisteringTest {
  private static final TestBroker BROKER = TestBroker.start();

  private final SchemaFormats registering = SchemaFormats.of(BROKER.client());
  private final Registry registry = ClusterRegistry.of(BROKER.client());

  @AfterAll
  static void stop() {
    BROKER.close();
  }

  @Test
  void avroIsOnlyLookedUp() throws IOException {
    Schema schema = SchemaBuilder.record("R").fields().requiredInt("a").endRecord();
    GenericRecord record = new GenericRecordBuilder(schema).set("a", 7).build();
    assertOnlyLooksUp("avro", formats -> formats.avro("avro", schema), record);
  }

  @Test
  void protobufAndItsImportsAreOnlyLookedUp() throws Exception {
    FileDescriptor imported = file("name: 'part.proto' message_type { name: 'Part' }");
    FileDescriptor file =
        file(
            """
            name: 'whole.proto' dependency: 'part.proto'
            message_type { name: 'Whole' field { name: 'part' number: 1 label: LABEL_OPTIONAL type_name: '.Part' type: TYPE_MESSAGE } }
            """,
            imported);
    Message message = DynamicMessage.getDefaultInstance(file.findMessageTypeByName("Whole"));
    assertOnlyLooksUp("part.proto", formats -> formats.protobuf("protobuf", message), message);
  }

  private static FileDescriptor file(String text, FileDescriptor... imports) throws Exception {
    return FileDescriptor.buildFrom(TextFormat.parse(text, FileDescriptorProto.class), imports);
  }

  @Test
  void jsonSchemaIsOnlyLookedUp() throws IOException {
    assertOnlyLooksUp("json", formats -> json(formats, "json", "integer"), 5);
  }

  @Test
  void anOlderVersionIsFoundAndACompatibleOneIsNotAdded() throws IOException {
    SchemaFormats lookingUp = registering.withoutRegistering();
    byte[] first = json(registering, "versions", "integer").encode(5);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> json(lookingUp, "versions", "number").encode(5))
        .withMessageContaining("subject 'versions'");
    assertThat(registry.version("versions", "latest").version()).isEqualTo(1);

    assertThat(json(registering, "versions", "number").encode(5)).isNotEqualTo(first);
    assertThat(json(lookingUp, "versions", "integer").encode(5)).isEqualTo(first);
  }

  private static Format<Integer> json(SchemaFormats formats, String subject, String type) {
    return formats.jsonSchema(
        subject, "{\"type\":\"" + type + "\"}", new ObjectMapper(), Integer.class);
  }

  /// @param missing the first subject that the format needs
  private <T> void assertOnlyLooksUp(
      String missing, Function<SchemaFormats, Format<T>> create, T value) throws IOException {
    Format<T> lookingUp = create.apply(registering.withoutRegistering());
    JsonNode subjects = registry.call("GET", "/subjects", null);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> lookingUp.encode(value))
        .withMessageContaining("subject '" + missing + "'");
    assertThat(registry.call("GET", "/subjects", null)).isEqualTo(subjects);

    // The refusal is not cached, and the formats that it was derived from still register.
    byte[] bytes = create.apply(registering).encode(value);
    assertThat(lookingUp.encode(value)).isEqualTo(bytes);
    assertThat(lookingUp.decode(bytes)).isEqualTo(value);
  }
}
