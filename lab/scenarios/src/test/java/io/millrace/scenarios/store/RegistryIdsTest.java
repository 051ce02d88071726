package io.millrace.scenarios.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.StoreCluster;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.SchemaRegistryRequest;
import io.millrace.protocol.message.SchemaRegistryResponse;
import io.millrace.schema.model.Json;
import io.millrace.simulator.SimulatedDisk;
import io.millrace.storage.log.PartitionLog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// No deed of an operator makes the schema registry give an ID twice.
final class RegistryIdsTest {
  private static final String TOPIC = "_schemas";
  private static final String ENABLE = "schema.registry.enable";

  @Test
  @Tag("slow")
  void everyWayToLoseTheSchemasIsRefused() {
    try (StoreCluster site = new StoreCluster(3)) {
      assertThat(register(site, "a")).isEqualTo(1);
      refuses(site, ENABLE + "=false", client -> client.admin().topics().delete(TOPIC));
      refuses(site, ENABLE + "=false", client -> client.admin().topics().purge(TOPIC));
      refuses(site, "reads only one", client -> client.admin().topics().grow(TOPIC, 2));
      refuses(
          site,
          "POLICY_VIOLATION",
          client -> client.admin().topics().trim(Map.of(new TopicPartition(TOPIC, 0), 1L)));
      for (String policy : List.of("delete", "compact,delete")) {
        refuses(site, "compact", change(Map.of("cleanup.policy", Optional.of(policy))));
      }
      // What AlterConfigs does with settings that it does not name.
      refuses(
          site,
          "must keep",
          change(Map.of("cleanup.policy", Optional.empty(), ENABLE, Optional.empty())));

      site.set(TOPIC, "retention.ms", "1", "retention.bytes", "1", "segment.ms", "1");
      assertThat(register(site, "b")).isEqualTo(2);
      site.pass(Duration.ofMinutes(6));
      site.restart();
      site.await(site.cluster::isWhole);
      assertThat(register(site, "c")).isEqualTo(3);
      assertThat(register(site, "a")).isEqualTo(1);
    }
  }

  @Test
  void anInheritedPolicyOutlastsItsDefault() {
    try (StoreCluster site = new StoreCluster(3, "log.cleanup.policy", "compact")) {
      site.create(TOPIC, 1, 3, Map.of(ENABLE, "true"));
      assertThat(register(site, "a")).isEqualTo(1);

      site.cluster.set("log.cleanup.policy", "delete");
      site.restart();
      site.await(site.cluster::isWhole);

      refuses(
          site,
          "POLICY_VIOLATION",
          client -> client.admin().topics().trim(Map.of(new TopicPartition(TOPIC, 0), 1L)));
    }
  }

  @Test
  void aTopicWithSeveralPartitionsIsNotTakenOver() {
    try (StoreCluster site = new StoreCluster(1)) {
      Map<String, String> owned = Map.of("cleanup.policy", "compact", ENABLE, "true");
      refuses(
          site,
          "reads only one",
          client -> client.admin().topics().create(new NewTopic(TOPIC, 2, 1, owned)));
      site.create(TOPIC, 2, 1, Map.of("cleanup.policy", "compact"));
      refuses(site, "reads only one", change(Map.of(ENABLE, Optional.of("true"))));
    }
  }

  @Test
  void anOperatorStartsAfresh() {
    try (StoreCluster site = new StoreCluster(1)) {
      assertThat(register(site, "a")).isEqualTo(1);
      site.set(TOPIC, ENABLE, "false");
      site.run(client -> client.admin().topics().delete(TOPIC));
      assertThat(register(site, "b")).isEqualTo(1);
    }
  }

  @Test
  void theIdOfADamagedRecordIsNotGivenAgain() {
    try (StoreCluster site = new StoreCluster(1)) {
      assertThat(register(site, "a")).isEqualTo(1);
      damage(site, "/data0");

      assertThat(register(site, "b")).isEqualTo(2_000_001);
      site.restart();
      assertThat(register(site, "c")).isEqualTo(2_000_002);
    }
  }

  @Test
  void aRestoreToATimeBeforeDamageGivesOtherIdsThanTheDamagedCluster() {
    try (StoreCluster site = new StoreCluster(1)) {
      assertThat(register(site, "a")).isEqualTo(1);
      site.awaitBackup();
      long untilMs = site.host.clock().wallMs();
      damage(site, "/data0");
      assertThat(register(site, "b")).isEqualTo(2_000_001);

      restore(site, untilMs);
      assertThat(register(site, "c")).isEqualTo(2_100_001);
    }
  }

  @Test
  void damageThatTakesTheSkipOfARestoreSkipsAgain() {
    try (StoreCluster site = new StoreCluster(1)) {
      assertThat(register(site, "a")).isEqualTo(1);
      restore(site, -1);
      assertThat(register(site, "b")).isEqualTo(2_100_001);
      // Until the next checkpoint, the journal would restore the batch.
      site.pass(Duration.ofSeconds(70));
      damage(site, "/data1");

      assertThat(register(site, "c")).isEqualTo(3_100_001);
    }
  }

  @Test
  void eachRestoreSkipsIds() {
    try (StoreCluster site = new StoreCluster(3)) {
      assertThat(register(site, "a")).isEqualTo(1);
      restore(site, -1);
      assertThat(register(site, "a")).isEqualTo(1);
      assertThat(register(site, "b")).isEqualTo(2_100_001);
      site.restart();
      site.await(site.cluster::isWhole);
      assertThat(register(site, "c")).isEqualTo(2_100_002);
      assertThat(register(site, ":.new:d")).isEqualTo(2_100_001);

      restore(site, -1);
      assertThat(register(site, "b")).isEqualTo(2_100_001);
      assertThat(register(site, "e")).isEqualTo(5_200_001);
    }
  }

  @Test
  void aRestoreToATimeBeforeTheLastSkipGoesBeyondIt() {
    try (StoreCluster site = new StoreCluster(1)) {
      assertThat(register(site, "a")).isEqualTo(1);
      restore(site, -1);
      site.awaitBackup();
      long untilMs = site.host.clock().wallMs();
      site.pass(Duration.ofSeconds(1));
      assertThat(register(site, "b")).isEqualTo(2_100_001);

      restore(site, untilMs);
      assertThat(register(site, "c")).isEqualTo(3_200_001);
    }
  }

  @Test
  void aBackupFromBeforeTheFirstSchemaSkipsIdsToo() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      restore(site, -1);
      assertThat(register(site, "a")).isEqualTo(2_900_001);
      assertThat(register(site, "b")).isEqualTo(2_900_002);
    }
  }

  /// Damages the last batch of the topic, and restarts the only node.
  private static void damage(StoreCluster site, String directory) {
    site.pass(Duration.ofSeconds(2));
    var node = site.cluster.node(1);
    PartitionLog log = site.log(node, TOPIC);
    long base = log.view().segments().active().baseOffset();
    SimulatedDisk disk = node.host().disk();
    Path segment = Path.of(directory, TOPIC + "-0", "%020d.log".formatted(base));
    byte[] bytes = disk.content(segment).orElseThrow();
    bytes[bytes.length - 20] ^= 1;
    disk.tamper(segment, Optional.of(bytes));
    site.restart();
  }

  private static void restore(StoreCluster site, long untilMs) {
    site.awaitBackup();
    site.replace(site.cluster.nodes().size());
    site.restore(untilMs);
  }

  private static ClusterFixture.Action change(Map<String, Optional<String>> settings) {
    return client -> client.admin().settings().change(SettingsOf.TOPIC, TOPIC, settings);
  }

  private static void refuses(StoreCluster site, String message, ClusterFixture.Action deed) {
    assertThatThrownBy(() -> site.run(deed))
        .hasCauseInstanceOf(ClientException.Refused.class)
        .hasMessageContaining(message);
  }

  /// Registers a schema that only this subject has, and returns its ID.
  private static int register(StoreCluster site, String subject) {
    String schema =
        "{'type':'fixed','name':'F','size':%d}"
            .formatted((int) subject.charAt(subject.length() - 1));
    String body = "{\"schema\":\"" + schema.replace("'", "\\\"") + "\"}";
    var request =
        SchemaRegistryRequest.builder()
            .method("POST")
            .target("/subjects/" + subject + "/versions")
            .body(ByteBuffer.wrap(body.getBytes(UTF_8)))
            .build();
    return site.ask(
        client -> {
          SchemaRegistryResponse response =
              Machinery.of(client)
                  .atAny(
                      "registering",
                      VersionedRequest.of(ApiKey.SCHEMA_REGISTRY, 0, request),
                      SchemaRegistryResponse.class,
                      each -> ErrorCode.forCode(each.errorCode()));
          String text = UTF_8.decode(response.body()).toString();
          assertThat(response.status()).as(text).isEqualTo((short) 200);
          return Json.parse(text).path("id").asInt();
        });
  }
}
