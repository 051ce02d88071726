package io.millrace.cli.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.ServerProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class VariablesTest {
  @TempDir private Path root;

  private final ServerProperties.Builder settings = ServerProperties.builder();

  private void inImage(Map<String, String> environment) {
    ImageVariables image = new ImageVariables(environment, new ImageFiles(root), settings);
    image.apply();
    OwnVariables.apply(environment, settings);
    image.addDefaults();
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  @Test
  void ownVariablesOverrideTheFileAndOthersAreLeftAlone() {
    settings.addFile(
        "file", "num.partitions=2\nssl.key.password=${env:MILLRACE_SSL_KEY_PASSWORDS}");

    OwnVariables.apply(
        Map.of(
            "MILLRACE_NUM_PARTITIONS",
            "6",
            "MILLRACE_SSL_KEY_PASSWORDS",
            "x",
            "MILLRACE_PORT",
            "tcp://10.0.0.1:9092",
            "MILLRACE_MINE",
            "y",
            "KAFKA_NODE_ID",
            "7"),
        settings);

    assertThat(settings.value("num.partitions")).hasValue("6");
    assertThat(
            Stream.of("ssl.key.passwords", "port", "mine", "node.id")
                .flatMap(name -> settings.value(name).stream()))
        .isEmpty();
  }

  @Test
  void aMisspeltVariableIsRefusedByItsName() {
    OwnVariables.apply(Map.of("MILLRACE_NUM_PARTITION", "6"), settings);

    assertThatThrownBy(settings::build)
        .hasMessageContaining("num.partitions")
        .hasMessageContaining("(MILLRACE_NUM_PARTITION)");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "KAFKA_LISTENER_NAME_MY__CLIENTS_SCRAM___SHA___256_SASL_JAAS_CONFIG",
        "KAFKA_CFG_LISTENER_NAME_MY_CLIENTS_SCRAM_SHA_256_SASL_JAAS_CONFIG"
      })
  void listenersAndMechanismsAreFoundWithAndWithoutEscapes(String variable) {
    inImage(Map.of("KAFKA_LISTENERS", "MY_CLIENTS://:9092,MY://:9093", variable, "line"));

    assertThat(settings.value("listener.name.my_clients.scram-sha-256.sasl.jaas.config"))
        .hasValue("line");
  }

  @Test
  void variablesOverrideTheMountedFileAndAdvertisedListenersAreBound() throws IOException {
    write("mnt/shared/config/server.properties", "num.partitions=2\nnode.id=5");

    inImage(
        Map.of(
            "KAFKA_NUM_PARTITIONS",
            "3",
            "KAFKA_ADVERTISED_LISTENERS",
            "A://host:1,B://[::1]:2",
            "KAFKA_SERVICE_HOST",
            "10.0.0.1"));

    assertThat(settings.value("num.partitions")).hasValue("3");
    assertThat(settings.value("node.id")).hasValue("5");
    assertThat(settings.value("listeners")).hasValue("A://0.0.0.0:1,B://0.0.0.0:2");
    assertThat(settings.value("service.host")).isEmpty();
  }

  @Test
  void aClusterThatReliesOnZooKeeperIsRefused() {
    assertThatThrownBy(
            () ->
                inImage(
                    Map.of("KAFKA_ZOOKEEPER_CONNECT", "zookeeper:2181", "KAFKA_BROKER_ID", "2")))
        .hasMessageContaining("KAFKA_CONTROLLER_QUORUM_VOTERS");
  }

  @Test
  void whatKafkaIgnoresInOldComposeFilesIsLeftOut() {
    inImage(
        Map.of(
            "KAFKA_ZOOKEEPER_CONNECT", "zookeeper:2181",
            "KAFKA_CONTROLLER_QUORUM_VOTERS", "1@kafka:9093",
            "KAFKA_LISTENERS", "PLAINTEXT://:9092,CONTROLLER://:9093",
            "KAFKA_SSL_ENABLED_MECHANISMS", "PLAIN,SSL"));

    assertThat(settings.value("controller.quorum.voters")).isEmpty();
    assertThat(settings.value("listeners")).hasValue("PLAINTEXT://:9092");
    assertThat(settings.value("ssl.enabled.mechanisms")).isEmpty();
  }

  @Test
  void bitnamisCertificatesRequireClientCertificatesByDefault() throws IOException {
    write("opt/bitnami/kafka/config/certs/kafka.keystore.jks", "");

    inImage(Map.of("KAFKA_CFG_LISTENERS", "SSL://:9092", "KAFKA_CERTIFICATE_PASSWORD", "secret"));

    assertThat(settings.value("ssl.keystore.location").orElseThrow())
        .endsWith("kafka.keystore.jks");
    assertThat(settings.value("ssl.keystore.password")).hasValue("secret");
    assertThat(settings.value("ssl.client.auth")).hasValue("required");
  }

  @Test
  void aUserWithoutAPasswordIsRefused() {
    assertThatThrownBy(
            () ->
                inImage(
                    Map.of(
                        "KAFKA_CFG_LISTENERS",
                        "SASL_PLAINTEXT://:9092",
                        "KAFKA_CLIENT_USERS",
                        "a,b",
                        "KAFKA_CLIENT_PASSWORDS",
                        "x")))
        .hasMessageContaining("2 users");
  }
}
