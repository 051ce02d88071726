package io.millrace.interop.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import io.millrace.client.Client;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.ShareQueue;
import io.millrace.interop.TestCluster;
import io.millrace.nodes.FreePorts;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The console of a broker in a real browser, and what it refuses.
@Timeout(600)
@Tag("interop")
final class ConsoleTest {
  private static final int PORT = FreePorts.next();

  @RegisterExtension
  static final BrokerProcessExtension BROKER =
      BrokerProcessExtension.with("http.listeners", "http://127.0.0.1:" + PORT);

  @Test
  void peopleDoTheirWorkInTheBrowser() throws Exception {
    Map<String, Object> client = Map.of("bootstrap.servers", BROKER.bootstrap());
    try (Admin admin = Admin.create(client);
        var producer =
            new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
      admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
      for (int i = 1; i <= 500; i++) {
        var _ = producer.send(new ProducerRecord<>("orders", "order-" + i + ".", "of " + i));
      }
      producer.flush();
      admin
          .alterConsumerGroupOffsets(
              "packers", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
          .all()
          .get();
    }
    rejectAMail();
    Browser.play("use.js", "http://127.0.0.1:" + PORT);
  }

  @Test
  void usersSignInOverTlsAndTheirAclsDecide() throws Exception {
    Path keys = Repository.find().root().resolve("lib/security/src/test/resources/keys");
    String address = "https://127.0.0.1:" + FreePorts.next();
    try (NodeProcess node =
        BrokerProcessExtension.create(
            "ConsoleTest-secure",
            Map.of(
                "http.listeners", address,
                // Only the listener's name says that it is plaintext.
                "listener.security.protocol.map", "PLAINTEXT:SASL_SSL",
                "ssl.keystore.location", keys.resolve("server.pem").toString(),
                "ssl.truststore.location", keys.resolve("ca.pem").toString(),
                "sasl.enabled.mechanisms", "SCRAM-SHA-512",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "initial.administrator", "admin:secret"))) {
      node.start();
      Browser.play("sign-in.js", address);
    }
  }

  @Test
  void aPartitionMovesAndAFailedBrokerNeedsAttention(@TempDir Path folder) throws Exception {
    try (TestCluster cluster = TestCluster.millrace().http("http").create(folder)) {
      cluster.start();
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
        admin.createTopics(List.of(new NewTopic("single", Map.of(0, List.of(2))))).all().get();
      }
      Browser.play(
          "cluster.js", cluster.httpAddress(1), Long.toString(cluster.node(3).handle().pid()));
    }
  }

  /// Leaves the share group `mailing` with one dead letter.
  private static void rejectAMail() throws Exception {
    ShareQueue queue =
        ShareQueue.create(BROKER.clients(), "mailing", "share.order", "key").withDeadLetters();
    try (Client client = Client.connect(BROKER.bootstrap())) {
      client.topic("mailing").send("ann", "hello");
      client
          .queue("mailing", "mailing")
          .limit(1)
          .rejectIf(_ -> true)
          .start(
              _ -> {
                throw new IllegalStateException("on purpose");
              });
      queue.awaitLag(0);
      var _ = queue.awaitDeadLetters(1);
    }
  }

  /// Another site in the same browser can address the console, but cannot send the header that a
  /// change needs. A site that uses DNS rebinding sends its own host name.
  @Test
  void otherSitesAreRefused() throws Exception {
    String create = "POST /api/create-topic?topic=stolen HTTP/1.0\r\n";
    assertThat(ask(create + "Host: 127.0.0.1:" + PORT + "\r\n\r\n")).startsWith("HTTP/1.1 403");
    assertThat(ask(create + "Host: evil.example\r\nX-Millrace-Console: 1\r\n\r\n"))
        .startsWith("HTTP/1.1 403");
    assertThat(ask("GET /api/topics HTTP/1.0\r\nHost: evil.example\r\n\r\n"))
        .startsWith("HTTP/1.1 403");
    assertThat(ask("GET /api/topics HTTP/1.0\r\nSec-Fetch-Site: cross-site\r\n\r\n"))
        .startsWith("HTTP/1.1 403");
    assertThat(ask("GET /api/topics HTTP/1.0\r\nHost: localhost:" + PORT + "\r\n\r\n"))
        .startsWith("HTTP/1.1 200")
        .doesNotContain("stolen");
  }

  @Test
  void mistakesAreExplained() throws Exception {
    assertThat(ask("GET /api/records?topic=missing HTTP/1.0\r\n\r\n"))
        .contains("{\"error\":\"", "missing");
    assertThat(ask("GET /api/records HTTP/1.0\r\n\r\n")).contains("topic is missing");
    String record = "{\"value\":}";
    assertThat(
            ask(
                "POST /api/send?topic=x HTTP/1.0\r\nX-Millrace-Console: 1\r\nContent-Length: %d\r\n\r\n%s"
                    .formatted(record.length(), record)))
        .contains("{\"error\":\"");
  }

  private static String ask(String request) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), PORT)) {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
