package io.millrace.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.client.Client;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.record.Format;
import io.millrace.formats.ClusterRegistry;
import io.millrace.formats.SchemaFormats;
import io.millrace.schema.Registry;
import io.millrace.schema.SchemaId;
import io.millrace.schema.model.SchemaType;
import io.millrace.test.TestBroker;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The registry of a cluster, through the formats of the Java client.
@Timeout(300)
final class ClusterRegistryTest {
  @Test
  void allFormatsWorkThroughTheLossOfTheLeader() throws IOException {
    Schema schema =
        new Schema.Parser()
            .parse(
                "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"a\",\"type\":\"int\"}]}");
    GenericRecord record = new GenericRecordBuilder(schema).set("a", 7).build();
    com.google.protobuf.Duration message =
        com.google.protobuf.Duration.newBuilder().setSeconds(3).build();
    try (TestBroker cluster = TestBroker.start(3, Map.of())) {
      SchemaFormats before = SchemaFormats.of(cluster.client());
      byte[] avro = before.avro("a-value", schema).encode(record);
      byte[] protobuf = before.protobuf("p-value", message).encode(message);
      cluster.kill(cluster.leader("_schemas", 0));

      SchemaFormats after = SchemaFormats.of(cluster.client());
      assertThat(after.avro("a-value", schema).decode(avro)).isEqualTo(record);
      assertThat(after.protobuf("p-value", message).decode(protobuf)).isEqualTo(message);
      Format<Integer> json =
          after.jsonSchema(
              "j-value", "{\"type\":\"integer\",\"minimum\":1}", new ObjectMapper(), Integer.class);
      assertThat(SchemaId.inFrontOf(json.encode(5))).contains(SchemaId.of(3));
      assertThat(after.json("j-value").decode(json.encode(5))).isEqualTo("5");
      assertThatThrownBy(() -> json.encode(0)).isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void theTopicOfAnotherRegistryIsUsedOnlyWhenAskedFor() throws IOException {
    try (TestBroker broker = TestBroker.start()) {
      Client client = broker.client();
      client
          .topic("_schemas")
          .send(
              "{\"keytype\":\"SCHEMA\",\"subject\":\"s\",\"version\":1,\"magic\":1}",
              "{\"subject\":\"s\",\"version\":1,\"id\":41,\"schema\":\"\\\"int\\\"\",\"deleted\":false}");
      Registry registry = ClusterRegistry.of(client);
      ObjectNode request = Registry.request(SchemaType.AVRO, "\"long\"", List.of());
      assertThatThrownBy(() -> registry.register("s", request))
          .hasMessageContaining("may belong to another schema registry");

      client
          .admin()
          .settings()
          .change(
              SettingsOf.TOPIC,
              "_schemas",
              Map.of(
                  "cleanup.policy",
                  Optional.of("compact"),
                  "schema.registry.enable",
                  Optional.of("true")));
      assertThat(registry.register("s", request)).isEqualTo(42);
      assertThat(registry.version("s", "1").id()).isEqualTo(41);
    }
  }
}
