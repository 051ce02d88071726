package io.millrace.interop;

import static java.util.Objects.requireNonNull;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/// A topic and a share group of the same name that starts at its beginning, for one test.
public record ShareQueue(KafkaClients clients, String name, String group) {
  /// Broker settings that spare tests from waiting.
  public static BrokerProcessExtension broker() {
    return BrokerProcessExtension.with(
        "group.share.assignment.interval.ms", "0",
        "group.share.min.heartbeat.interval.ms", "100",
        "group.share.heartbeat.interval.ms", "100",
        "group.share.min.record.lock.duration.ms", "1000",
        "group.share.record.lock.duration.ms", "60000",
        "offsets.topic.num.partitions", "1",
        "transaction.state.log.num.partitions", "1",
        "share.coordinator.state.topic.num.partitions", "2",
        "share.coordinator.state.topic.prune.interval.ms", "500",
        "log.cleaner.backoff.ms", "100");
  }

  /// Creates a topic with one partition, and sets settings of the group.
  public static ShareQueue create(KafkaClients clients, String name, String... settings)
      throws Exception {
    clients.createTopic(name, 1);
    return new ShareQueue(clients, name, name).with(settings);
  }

  /// Changes settings of the group, and waits until the broker has them.
  public ShareQueue with(String... namesAndValues) throws Exception {
    Map<String, String> settings = new TreeMap<>(Map.of("share.auto.offset.reset", "earliest"));
    for (int i = 0; i < namesAndValues.length; i += 2) {
      settings.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    List<AlterConfigOp> changes = new ArrayList<>();
    settings.forEach(
        (key, value) ->
            changes.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
    try (Admin admin = clients.admin()) {
      admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
      KafkaClients.await(
          () -> {
            Config config =
                requireNonNull(admin.describeConfigs(List.of(resource)).all().get().get(resource));
            return settings.entrySet().stream()
                .allMatch(each -> each.getValue().equals(config.get(each.getKey()).value()));
          });
    }
    return this;
  }

  /// Creates a dead-letter topic and makes it the group's.
  public ShareQueue withDeadLetters(String... topicSettings) throws Exception {
    List<String> all = new ArrayList<>(List.of("errors.deadletterqueue.group.enable", "true"));
    all.addAll(List.of(topicSettings));
    clients.createTopic(deadLetterTopic(), 1, all.toArray(String[]::new));
    return with(
        "errors.deadletterqueue.topic.name",
        deadLetterTopic(),
        "errors.deadletterqueue.copy.record.enable",
        "true");
  }

  String deadLetterTopic() {
    return "dlq." + name;
  }

  public List<ConsumerRecord<String, String>> awaitDeadLetters(int count) throws Exception {
    KafkaClients.await(
        "there are " + count + " dead letters",
        () -> clients.readAll(deadLetterTopic()).size() >= count);
    return clients.readAll(deadLetterTopic());
  }

  /// Writes batches of records without keys.
  public void produce(int batches, int recordsPerBatch) {
    try (var producer = clients.producer("linger.ms", "60000", "batch.size", "500000")) {
      for (int batch = 0; batch < batches; batch++) {
        for (int i = 0; i < recordsPerBatch; i++) {
          var _ =
              producer.send(
                  new ProducerRecord<>(name, 0, null, "record " + (batch * recordsPerBatch + i)));
        }
        producer.flush();
      }
    }
  }

  /// Writes records as one batch, and waits for them.
  public void produce(List<ProducerRecord<String, String>> records, String compression)
      throws Exception {
    try (var producer =
        clients.producer(
            "linger.ms",
            "60000",
            "batch.size",
            "500000",
            "compression.type",
            compression,
            "max.request.size",
            "100000000",
            "buffer.memory",
            "100000000")) {
      var sent = records.stream().map(producer::send).toList();
      producer.flush();
      for (var each : sent) {
        each.get();
      }
    }
  }

  public ShareWire join() throws Exception {
    return new ShareWire(clients.bootstrap(), group, name);
  }

  /// A consumer that has subscribed, and acknowledges explicitly.
  public KafkaShareConsumer<String, String> consumer(String... namesAndValues) {
    Map<String, Object> settings = new TreeMap<>();
    settings.put("bootstrap.servers", clients.bootstrap());
    settings.put("group.id", group);
    settings.put("share.acknowledgement.mode", "explicit");
    settings.put("fetch.max.wait.ms", "50");
    for (int i = 0; i < namesAndValues.length; i += 2) {
      settings.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    var consumer =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(name));
    return consumer;
  }

  /// Polls until there are records.
  public static List<ConsumerRecord<String, String>> poll(
      KafkaShareConsumer<String, String> consumer) throws Exception {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    KafkaClients.await(
        "there are records",
        () -> {
          consumer.poll(Duration.ofMillis(100)).forEach(records::add);
          return !records.isEmpty();
        });
    return records;
  }

  /// Waits until the group's stored lag in partition 0 has this value.
  public void awaitLag(long lag) throws Exception {
    try (Admin admin = clients.admin()) {
      KafkaClients.await(
          "the lag is " + lag,
          () -> {
            var offsets =
                admin
                    .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                    .partitionsToOffsetInfo(group)
                    .get();
            var offset = offsets.get(new TopicPartition(name, 0));
            return offset != null && offset.lag().equals(Optional.of(lag));
          });
    }
  }

  /// The headers of a record as `name=value`.
  public static List<String> headers(ConsumerRecord<?, ?> record) {
    List<String> headers = new ArrayList<>();
    record
        .headers()
        .forEach(
            header ->
                headers.add(
                    header.key() + "=" + new String(header.value(), StandardCharsets.UTF_8)));
    return headers;
  }
}
