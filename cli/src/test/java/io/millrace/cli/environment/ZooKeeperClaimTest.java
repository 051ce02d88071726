package io.millrace.cli.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.ServerProperties;
import io.millrace.host.Clock;
import io.millrace.host.jdk.JdkHost;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Brokers that name one ZooKeeper never become two clusters, whatever their ids are.
@Timeout(300)
final class ZooKeeperClaimTest {
  private final Clock clock = new JdkHost((_, _) -> {}).clock();
  private final Map<String, byte[]> nodes = new ConcurrentHashMap<>();
  private ServerSocket zooKeeper;
  private String address;

  @BeforeEach
  void start() throws IOException {
    zooKeeper = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    address = "127.0.0.1:" + zooKeeper.getLocalPort();
    Thread.ofVirtual().start(this::serve);
  }

  @AfterEach
  void stop() throws IOException {
    zooKeeper.close();
  }

  /// Answers the requests to connect, to create and to read.
  private void serve() {
    while (!zooKeeper.isClosed()) {
      try (Socket socket = zooKeeper.accept()) {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        assertThat(bytes(in)).hasSize(44);
        out.writeInt(36);
        out.write(new byte[36]);
        while (true) {
          answer(new DataInputStream(new ByteArrayInputStream(bytes(in))), out);
        }
      } catch (IOException e) {
        // The client has left, or the test is over.
      }
    }
  }

  private void answer(DataInputStream request, DataOutputStream out) throws IOException {
    int id = request.readInt();
    boolean isCreate = request.readInt() == 1;
    String path = new String(bytes(request), StandardCharsets.UTF_8);
    boolean exists = isCreate && nodes.putIfAbsent(path, bytes(request)) != null;
    byte[] data = isCreate ? new byte[0] : Objects.requireNonNull(nodes.get(path));
    out.writeInt(20 + data.length);
    out.writeInt(id);
    out.writeLong(0);
    out.writeInt(exists ? -110 : 0);
    out.writeInt(data.length);
    out.write(data);
  }

  private static byte[] bytes(DataInputStream in) throws IOException {
    return in.readNBytes(in.readInt());
  }

  /// @param variable one more variable, such as the broker's id
  private void startBroker(String connect, String variable, boolean hasRunBefore) throws Exception {
    String[] parts = variable.split("=", 2);
    ImageVariables image =
        new ImageVariables(
            Map.of("KAFKA_ZOOKEEPER_CONNECT", connect, "KAFKA_" + parts[0], parts[1]),
            new ImageFiles(Path.of("/nowhere")),
            ServerProperties.builder());
    image.apply();
    image.addDefaults();
    image.zooKeeperClaim(() -> "host").orElseThrow().take(clock, hasRunBefore);
  }

  @ParameterizedTest
  @CsvSource({
    "BROKER_ID=101,BROKER_ID=102",
    "BROKER_ID=0,BROKER_ID=1",
    "ADVERTISED_LISTENERS=PLAINTEXT://a:9092,ADVERTISED_LISTENERS=PLAINTEXT://b:9092"
  })
  void onlyTheFirstBrokerStarts(String first, String second) throws Exception {
    startBroker(address, first, false);
    startBroker(address, first, true);
    assertThatThrownBy(() -> startBroker(address, second, false))
        .hasMessageContaining("would not find")
        .hasMessageContaining("KAFKA_CONTROLLER_QUORUM_VOTERS");
    startBroker(address + "/another/cluster", second, false);
  }

  @Test
  void withoutAnAnswerOnlyBroker1AndOneThatHasDataStart() throws Exception {
    zooKeeper.close();
    startBroker(address, "BROKER_ID=1", false);
    startBroker(address, "BROKER_ID=101", true);
    assertThatThrownBy(() -> startBroker(address, "BROKER_ID=101", false))
        .hasMessageContaining("remove KAFKA_ZOOKEEPER_CONNECT");
  }
}
