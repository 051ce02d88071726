package io.millrace.interop.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.bench.Tool;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.ConfluentClient;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.KafkaJs;
import io.millrace.interop.OrderSchemas;
import io.millrace.interop.TestCluster;
import io.millrace.nodes.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.exceptions.RestClientException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Confluent's Java client and two npm clients use the schema registry of three nodes, and read
/// each other's records, while nodes are killed.
@Timeout(600)
@Tag("interop")
final class RegistryClientsTest {
  private static final List<String> WRITERS = List.of("java", "confluent", "kafkajs");

  /// A node's HTTP port is this number followed by its id.
  private static final int PORTS = threeFreePorts();

  @RegisterExtension
  static final TestCluster CLUSTER =
      TestCluster.with(
          "http.listeners",
          "http://127.0.0.1:" + PORTS + "{id}",
          "group.initial.rebalance.delay.ms",
          "0");

  private static int threeFreePorts() {
    while (true) {
      int first = FreePorts.next();
      if (first % 10 == 1 && FreePorts.next() == first + 1 && FreePorts.next() == first + 2) {
        return first / 10;
      }
    }
  }

  /// One test for all steps, since restarting the nodes between them would take as long again.
  @Test
  void allFormatsAreWrittenAndReadThroughTheLossOfNodes() throws Exception {
    assumeTrue(BrokerProcessExtension.kind().isMillrace(), "Kafka has no schema registry");
    Path program = KafkaJs.install("registry-clients", "formats.js");
    for (String format : OrderSchemas.FORMATS) {
      // Full validation refuses the Protobuf records of the client of KafkaJS.
      String validation = format.equals("protobuf") ? "id" : "full";
      CLUSTER.createTopic(
          format, List.of(List.of(1, 2, 3)), Map.of("value.schema.validation", validation));
    }
    assertThat(ConfluentClient.retrying(url(1)).register(":.test:json-value", "json", 2))
        .isEqualTo(1);
    int leader = CLUSTER.view().leader("_schemas", 0);
    // The leader comes first, so that the clients have to turn to another node after the kill.
    String urls =
        IntStream.range(0, 3)
            .mapToObj(i -> url((leader - 1 + i) % 3 + 1))
            .collect(Collectors.joining(","));
    writeAndRead(program, urls, 1);
    CLUSTER.awaitWhole("_schemas", "__consumer_offsets");

    try {
      CLUSTER.node(leader).kill();
      writeAndRead(program, urls, 2);
      assertContextHasItsOwnIds(ConfluentClient.retrying(urls));

      int successor = CLUSTER.view().leader("_schemas", 0);
      int last = 1 + 2 + 3 - leader - successor;
      assertServesOnlyKnownIdsWithout(successor, new ConfluentClient(url(last)));
    } finally {
      for (int id = 1; id <= 3; id++) {
        CLUSTER.node(id).launch();
      }
      for (int id = 1; id <= 3; id++) {
        CLUSTER.node(id).awaitReady();
      }
    }
    assertThat(ConfluentClient.retrying(url(leader)).register(":.test:late", "avro", 2))
        .isEqualTo(3);
  }

  private static String url(int node) {
    return "http://127.0.0.1:" + PORTS + node;
  }

  /// Each client registers a version of each schema and writes with it. Then each reads all
  /// records.
  private static void writeAndRead(Path program, String urls, int version) throws Exception {
    var java = ConfluentClient.retrying(urls);
    write(java, version);
    var command =
        new ArrayList<>(
            List.of(
                "node", program.toString(), CLUSTER.bootstrap(), urls, String.valueOf(version)));
    OrderSchemas.FORMATS.forEach(format -> command.add(OrderSchemas.text(format, version)));
    var read = new ArrayList<>(Tool.run(command).orFail().output().lines().toList());
    for (String format : OrderSchemas.FORMATS) {
      for (ConsumerRecord<String, byte[]> record : readAll(format)) {
        String order = java.decode(format, record.value());
        read.add("java %s %s %s".formatted(format, record.key(), order));
      }
      // The clients send a schema in different forms, which must not become different versions.
      assertThat(java.rest().getAllVersions(format + "-value")).as(format).hasSize(version);
    }
    // A set, since KafkaJS may write a record twice when it retries.
    assertThat(read).hasSameElementsAs(expected(version));
  }

  private static void write(ConfluentClient java, int version) throws Exception {
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", CLUSTER.bootstrap()),
            new StringSerializer(),
            new ByteArraySerializer())) {
      String key = "java-" + version;
      for (String format : OrderSchemas.FORMATS) {
        producer.send(new ProducerRecord<>(format, key, java.encode(format, version, key))).get();
      }
    }
  }

  private static List<ConsumerRecord<String, byte[]>> readAll(String topic) {
    try (var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of(
                "bootstrap.servers", CLUSTER.bootstrap(), "fetch.max.wait.ms", 10),
            new StringDeserializer(),
            new ByteArrayDeserializer())) {
      var partitions = KafkaClients.partitions(topic, 1);
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      return KafkaClients.readToEnd(consumer, partitions);
    }
  }

  private static List<String> expected(int latest) {
    var lines = new ArrayList<String>();
    for (int version = 1; version <= latest; version++) {
      for (String format : OrderSchemas.FORMATS) {
        for (String writer : WRITERS) {
          String key = writer + "-" + version;
          for (String reader : WRITERS) {
            lines.add(String.join(" ", reader, format, key, key, version == 1 ? "0" : "7"));
          }
        }
      }
    }
    // Confluent's deserializer needs the message indexes that the client of KafkaJS omits.
    lines.removeIf(line -> line.startsWith("confluent protobuf kafkajs"));
    return lines;
  }

  private static void assertContextHasItsOwnIds(ConfluentClient java) throws Exception {
    assertThat(java.register(":.test:protobuf-value", "protobuf", 2)).isEqualTo(2);
    assertThat(java.rest().getId(1, ":.test:json-value").getSchemaType()).isEqualTo("JSON");
    assertThat(java.rest().getId(1).getSchemaType()).isEqualTo("AVRO");
    assertThat(java.rest().getAllContexts()).containsExactlyInAnyOrder(".", ".test");
  }

  private static void assertServesOnlyKnownIdsWithout(int node, ConfluentClient java)
      throws Exception {
    String known = java.rest().getId(6).getSchemaString();
    CLUSTER.node(node).kill();

    assertThatExceptionOfType(RestClientException.class)
        .isThrownBy(() -> java.register(":.test:late", "avro", 2))
        .withMessageContainingAll("not available", "_schemas", "majority")
        .returns(503, RestClientException::getStatus);
    assertThat(java.rest().getId(6).getSchemaString()).isEqualTo(known);
  }
}
