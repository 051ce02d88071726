package io.millrace.chaos.workload;

import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Topic;
import io.millrace.client.record.Format;
import io.millrace.security.ClientSecurity;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Creates clients whose settings make them detect faults quickly.
public record Clients(String bootstrap, Map<String, String> security) {
  public Clients(String bootstrap) {
    this(bootstrap, Map.of());
  }

  private Map<String, Object> common() {
    Map<String, Object> config = new HashMap<>(security);
    config.put("bootstrap.servers", bootstrap);
    config.put("reconnect.backoff.ms", 20);
    config.put("reconnect.backoff.max.ms", 200);
    config.put("retry.backoff.ms", 20);
    config.put("retry.backoff.max.ms", 200);
    config.put("socket.connection.setup.timeout.ms", 1000);
    config.put("socket.connection.setup.timeout.max.ms", 1000);
    config.put("request.timeout.ms", 3000);
    config.put("metadata.max.age.ms", 10_000);
    return config;
  }

  KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
    Map<String, Object> config = common();
    config.put("acks", "all");
    config.put("enable.idempotence", true);
    config.put("max.in.flight.requests.per.connection", 5);
    config.put("linger.ms", 2);
    config.put("batch.size", 16_384);
    // Longer than a fault should last. A producer that expires a batch assigns new sequence numbers
    // to the batches in flight, and so writes them twice (KAFKA-14034).
    config.put("delivery.timeout.ms", 60_000);
    config.put("max.block.ms", 5000);
    config.putAll(settings);
    return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
  }

  KafkaProducer<byte[], byte[]> transactional(String id) {
    return producer(
        Map.of("transactional.id", id, "transaction.timeout.ms", 5000, "max.block.ms", 10_000));
  }

  /// @param settings override the defaults
  KafkaConsumer<byte[], byte[]> consumer(
      Optional<String> group, boolean committed, Map<String, Object> settings) {
    Map<String, Object> config = common();
    group.ifPresent(name -> config.put("group.id", name));
    config.put("enable.auto.commit", false);
    config.put("auto.offset.reset", group.isPresent() ? "earliest" : "none");
    config.put("isolation.level", committed ? "read_committed" : "read_uncommitted");
    config.put("max.poll.records", 2000);
    config.put("fetch.max.wait.ms", 200);
    config.put("default.api.timeout.ms", 10_000);
    config.putAll(settings);
    return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /// A member of a share group that acknowledges each record itself.
  KafkaShareConsumer<byte[], byte[]> shareConsumer(String group, boolean hasExactLimit) {
    Map<String, Object> config = common();
    config.put("group.id", group);
    config.put("share.acknowledgement.mode", "explicit");
    config.put("share.acquire.mode", hasExactLimit ? "record_limit" : "batch_optimized");
    config.put("max.poll.records", 50);
    config.put("fetch.max.wait.ms", 200);
    return new KafkaShareConsumer<>(
        config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /// Millrace's own client.
  ///
  /// @param committed whether readers skip the records of open and aborted transactions
  Client own(boolean committed) {
    return Client.connect(
        ClientSettings.of(bootstrap)
            .security(ClientSecurity.of(security))
            .requestTimeout(Duration.ofSeconds(3))
            .deliveryTimeout(Duration.ofMinutes(1))
            .createTopics(false)
            .committedOnly(committed));
  }

  static Topic<byte[], byte[]> bytes(Client client, String topic) {
    return client.topic(topic, Format.bytes(), Format.bytes());
  }

  public Admin admin() {
    Map<String, Object> config = common();
    config.put("default.api.timeout.ms", 10_000);
    return Admin.create(config);
  }
}
