package io.millrace.bench.crowd;

import io.millrace.bench.peer.Repository;
import io.millrace.nodes.NodeProcess;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Over 300 connections with TLS, among them readers of old records, producers of large gzip
/// batches, and senders that stall. The heavy ones all use the first node.
public final class Crowd implements Closeable {
  /// What a controller logs when it fences a broker that is alive.
  public static final String FENCING = "sent no heartbeat";

  private static final Path KEYS =
      Repository.find().root().resolve("lib/security/src/test/resources/keys");
  private static final int READERS = 12;
  private static final int GZIP_PRODUCERS = 4;
  private static final int STALLED = 30;
  private static final int IDLE = 270;
  private static final int OLD_BATCHES = 12;
  private static final int BATCH_BYTES = 900_000;

  private final Map<String, Object> settings = new TreeMap<>(clientSettings());
  private final List<Socket> sockets = new ArrayList<>();
  private final List<NodeProcess> nodes;

  public Crowd(List<NodeProcess> nodes) {
    this.nodes = nodes;
    settings.put("bootstrap.servers", nodes.getFirst().bootstrap());
  }

  /// The certificate does not name the addresses of network namespaces.
  public static Map<String, String> clientSettings() {
    return Map.of(
        "security.protocol",
        "SSL",
        "ssl.truststore.type",
        "PEM",
        "ssl.truststore.location",
        KEYS.resolve("ca.pem").toString(),
        "ssl.endpoint.identification.algorithm",
        "");
  }

  /// TLS, and less memory for requests than the stalled senders take.
  public static Map<String, String> nodeSettings() {
    return Map.of(
        "listener.security.protocol.map",
        "PLAINTEXT:SSL,CONTROLLER:SSL",
        "ssl.keystore.location",
        KEYS.resolve("server.pem").toString(),
        "ssl.truststore.location",
        KEYS.resolve("ca.pem").toString(),
        "ssl.endpoint.identification.algorithm",
        "",
        "socket.request.max.bytes",
        "8000000",
        "queued.max.request.bytes",
        "16000000");
  }

  /// Writes the old records, and opens the idle connections, which stay until [#close].
  public void gather() throws Exception {
    prepareTopics();
    SocketFactory tls = tls();
    for (int i = 0; i < IDLE; i++) {
      connect(tls, nodes.get(i % nodes.size())).startHandshake();
    }
  }

  /// Runs the heavy clients to their end, on a slow disk. Returns the longest wait of a small
  /// producer.
  public Duration press(SystemFaults faults) throws Exception {
    ExecutorService clients = Executors.newCachedThreadPool();
    try (var _ = faults.slowReads();
        var small = producer("none")) {
      var record = new ProducerRecord<byte[], byte[]>("new", new byte[100]);
      small.send(record).get();
      List<Future<?>> heavy = new ArrayList<>();
      IntStream.range(0, READERS).forEach(index -> heavy.add(clients.submit(() -> readOld(index))));
      IntStream.range(0, GZIP_PRODUCERS).forEach(_ -> heavy.add(clients.submit(this::produceGzip)));
      heavy.add(clients.submit(this::stall));
      long longestNanos = 0;
      do {
        long begin = System.nanoTime();
        small.send(record).get();
        longestNanos = Math.max(longestNanos, System.nanoTime() - begin);
      } while (!heavy.stream().allMatch(Future::isDone));
      for (Future<?> each : heavy) {
        each.get();
      }
      return Duration.ofNanos(longestNanos);
    } finally {
      clients.shutdownNow();
    }
  }

  /// Ends when a large batch has got the memory that the stalled senders held.
  private boolean stall() throws Exception {
    SocketFactory tls = tls();
    for (int i = 0; i < STALLED; i++) {
      connect(tls, nodes.getFirst())
          .getOutputStream()
          .write(ByteBuffer.allocate(20_000).putInt(BATCH_BYTES).array());
    }
    try (var producer = producer("none")) {
      return producer.send(new ProducerRecord<>("new", new byte[BATCH_BYTES])).get().hasOffset();
    }
  }

  @Override
  public void close() throws IOException {
    for (Socket each : sockets) {
      each.close();
    }
  }

  private void prepareTopics() throws Exception {
    Map<Integer, List<Integer>> old = new TreeMap<>();
    IntStream.range(0, READERS).forEach(index -> old.put(index, List.of(1)));
    try (Admin admin = Admin.create(settings);
        var producer = producer("none")) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("old", old),
                  new NewTopic(
                      "new", Map.of(0, nodes.stream().limit(3).map(NodeProcess::id).toList()))))
          .all()
          .get();
      for (int i = 0; i < READERS * OLD_BATCHES; i++) {
        producer.send(new ProducerRecord<>("old", i % READERS, null, new byte[BATCH_BYTES])).get();
      }
    }
  }

  private KafkaProducer<byte[], byte[]> producer(String compression) {
    Map<String, Object> all = new TreeMap<>(settings);
    all.putAll(Map.of("compression.type", compression, "max.request.size", 16 << 20));
    return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private boolean produceGzip() throws Exception {
    byte[] value = new byte[8 << 20];
    try (var producer = producer("gzip")) {
      for (int i = 0; i < 10; i++) {
        producer.send(new ProducerRecord<>("new", value)).get();
      }
    }
    return true;
  }

  private void readOld(int partition) {
    Map<String, Object> all = new TreeMap<>(settings);
    all.putAll(Map.of("max.partition.fetch.bytes", 4 << 20, "auto.offset.reset", "earliest"));
    try (var consumer =
        new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(List.of(new TopicPartition("old", partition)));
      for (int read = 0; read < OLD_BATCHES; ) {
        read += consumer.poll(Duration.ofSeconds(1)).count();
      }
    }
  }

  private SSLSocket connect(SocketFactory tls, NodeProcess node) throws IOException {
    sockets.add(tls.createSocket(node.address().host(), node.address().port()));
    sockets.getLast().setTcpNoDelay(true);
    return (SSLSocket) sockets.getLast();
  }

  private static SocketFactory tls() throws Exception {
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
    return context.getSocketFactory();
  }
}
