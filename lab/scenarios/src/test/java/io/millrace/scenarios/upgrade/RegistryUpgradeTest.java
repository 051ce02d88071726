package io.millrace.scenarios.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.host.Net;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsRequest;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.BrokerRegistrationRequest;
import io.millrace.protocol.message.BrokerRegistrationResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.SchemaRegistryRequest;
import io.millrace.protocol.message.SchemaRegistryResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A rolling upgrade from a version without the schema registry and without undelete.
@Timeout(300)
final class RegistryUpgradeTest {
  @TempDir Path directory;

  private InProcessBroker broker;
  private Net.Endpoint controller;
  private Client own;
  private Admin admin;

  @BeforeEach
  void start() throws Exception {
    List<String> settings = EarlierVersionTest.quorum("PLAINTEXT://127.0.0.1:0");
    int controllerPort = Integer.parseInt(settings.getLast().replaceAll(".*:", ""));
    controller = new Net.Endpoint("127.0.0.1", controllerPort);
    broker = InProcessBroker.start(directory, settings.toArray(String[]::new));
    String address = "127.0.0.1:" + broker.endpoint().port();
    own = Client.connect(address);
    admin = Admin.create(Map.of("bootstrap.servers", address));
  }

  @AfterEach
  void stop() throws Exception {
    admin.close();
    own.close();
    broker.close();
  }

  @Test
  void changesAreRefusedWhileAnOlderBrokerIsRegistered() throws Exception {
    try (BrokerClient client = broker.connect()) {
      assertThat(joinOlderBroker()).isEqualTo(ErrorCode.NONE);

      assertThat(register(client)).startsWith("503").contains("node 2 runs an older version");
      assertThat(own.admin().topics().whyDeletionIsFinal())
          .get()
          .asString()
          .contains("node 2 runs an earlier version");

      admin.unregisterBroker(2).all().get();
      assertThat(own.admin().topics().whyDeletionIsFinal()).isEmpty();
      assertThat(register(client)).startsWith("200").contains("\"id\":1");
    }
  }

  @Test
  void anOlderBrokerIsRefusedBesideARenamedTopic() throws Exception {
    own.admin().topics().create(NewTopic.of("orders"));
    own.admin().topics().delete("orders");
    own.admin().topics().undelete("orders", "rescued");
    assertThat(joinOlderBroker()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
  }

  private ErrorCode joinOlderBroker() throws Exception {
    try (BrokerClient client = broker.connect();
        var toController = new BrokerClient(broker.host(), controller)) {
      BrokerRegistrationRequest older =
          olderBroker(client, admin.describeCluster().clusterId().get(), broker.endpoint());
      return ErrorCode.forCode(
          toController
              .call(BrokerRegistrationResponse.class, ApiKey.BROKER_REGISTRATION, 4, older)
              .errorCode());
    }
  }

  /// Registers with Kafka's features alone, which are those that `ApiVersions` lists.
  private static BrokerRegistrationRequest olderBroker(
      BrokerClient client, String clusterId, Net.Endpoint address) throws IOException {
    var request =
        ApiVersionsRequest.builder().clientSoftwareName("test").clientSoftwareVersion("1").build();
    List<BrokerRegistrationRequest.Feature> features =
        client
            .call(ApiVersionsResponse.class, ApiKey.API_VERSIONS, 4, request)
            .supportedFeatures()
            .stream()
            .map(
                each ->
                    BrokerRegistrationRequest.Feature.builder()
                        .name(each.name())
                        .minSupportedVersion(each.minVersion())
                        .maxSupportedVersion(each.maxVersion())
                        .build())
            .toList();
    return BrokerRegistrationRequest.builder()
        .brokerId(2)
        .clusterId(clusterId)
        .incarnationId(new Uuid(2, 2))
        .listeners(
            List.of(
                BrokerRegistrationRequest.Listener.builder()
                    .name("PLAINTEXT")
                    .host(address.host())
                    .port(address.port())
                    .build()))
        .features(features)
        .logDirs(List.of(new Uuid(3, 3)))
        .build();
  }

  /// Returns the status, a space and the body.
  private static String register(BrokerClient client) throws IOException {
    var request =
        SchemaRegistryRequest.builder()
            .method("POST")
            .target("/subjects/s/versions")
            .body(ByteBuffer.wrap("{\"schema\":\"\\\"int\\\"\"}".getBytes(UTF_8)))
            .build();
    SchemaRegistryResponse response =
        client.call(SchemaRegistryResponse.class, ApiKey.SCHEMA_REGISTRY, 0, request);
    return response.status() + " " + UTF_8.decode(response.body());
  }
}
