package io.millrace.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.InProcessBroker;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A certificate is replaced repeatedly while clients work and new ones connect. No request fails,
/// although no client retries.
@Timeout(300)
@Tag("slow")
final class RenewedCertificateTest {
  private static final Path KEYS = Path.of("../../lib/security/src/test/resources/keys");
  private static final int RENEWALS = 4;

  @TempDir Path directory;

  private static Map<String, Object> settings(InProcessBroker broker) {
    return new TreeMap<>(
        Map.of(
            "bootstrap.servers",
            broker.endpoint().toString(),
            "security.protocol",
            "SSL",
            "ssl.truststore.type",
            "PEM",
            "ssl.truststore.location",
            KEYS.resolve("ca.pem").toString(),
            "ssl.endpoint.identification.algorithm",
            "",
            "enable.idempotence",
            false,
            "retries",
            0));
  }

  private static void replace(Path file, String key) throws IOException {
    Path next = file.resolveSibling("next.pem");
    Files.copy(KEYS.resolve(key), next, StandardCopyOption.REPLACE_EXISTING);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /// The serial number of the certificate presented to a new connection.
  private static BigInteger shown(InProcessBroker broker) throws Exception {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream ca = Files.newInputStream(KEYS.resolve("ca.pem"))) {
      trusted.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(ca));
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    try (SSLSocket socket =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket(broker.endpoint().host(), broker.endpoint().port())) {
      return ((X509Certificate) socket.getSession().getPeerCertificates()[0]).getSerialNumber();
    }
  }

  @Test
  void noRequestFails() throws Exception {
    Path key = directory.resolve("server.pem");
    replace(key, "server.pem");
    AtomicBoolean isOver = new AtomicBoolean();
    ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
    try (InProcessBroker broker =
            InProcessBroker.start(
                directory.resolve("data"),
                "listeners",
                "SSL://127.0.0.1:0",
                "ssl.keystore.location",
                key.toString(),
                "ssl.truststore.location",
                KEYS.resolve("ca.pem").toString());
        var producer =
            new KafkaProducer<>(settings(broker), new StringSerializer(), new StringSerializer())) {
      Thread comers =
          Thread.ofPlatform()
              .start(
                  () -> {
                    while (!isOver.get()) {
                      try (Admin admin = Admin.create(settings(broker))) {
                        admin.listTopics().names().get();
                      } catch (Exception e) {
                        failures.add(e);
                      }
                    }
                  });
      ConcurrentLinkedQueue<Future<RecordMetadata>> sent = new ConcurrentLinkedQueue<>();
      for (String next : List.of("renewed.pem", "server.pem", "renewed.pem", "server.pem")) {
        BigInteger before = shown(broker);
        sent.add(producer.send(new ProducerRecord<>("t", "before")));
        replace(key, next);
        do {
          sent.add(producer.send(new ProducerRecord<>("t", Instant.now().toString())));
          Thread.sleep(10);
        } while (shown(broker).equals(before));
      }
      isOver.set(true);
      comers.join();
      for (Future<RecordMetadata> each : sent) {
        each.get();
      }
      assertThat(sent).hasSizeGreaterThan(RENEWALS);
    }
    assertThat(failures).isEmpty();
  }
}
