package io.millrace.interop.tools;

import static io.millrace.interop.ShareWire.ACCEPT;
import static io.millrace.interop.ShareWire.REJECT;
import static io.millrace.interop.ShareWire.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.BrokerKind;
import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.ShareQueue;
import io.millrace.interop.ShareWire;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// `millrace import`: clients see the same data in Millrace as they saw in Apache Kafka, and
/// Kafka's own files are unchanged.
@Timeout(600)
@Tag("interop")
final class KafkaImportTest {
  private static final ClientQuotaEntity ANN = new ClientQuotaEntity(Map.of("user", "ann"));

  private static final String TRANSACTIONAL = "transfers";
  private static final String QUEUE = "jobs";
  private static final List<String> TOPICS = List.of("plain", "compacted", "transfers");
  private static final List<String> GROUPS = List.of("classic", "modern");

  /// What clients see of a broker.
  private record Seen(
      Map<String, List<String>> all,
      Map<String, List<String>> committed,
      Map<String, String> topics,
      Map<String, Map<TopicPartition, OffsetAndMetadata>> groups) {

    static Seen of(KafkaClients clients) throws Exception {
      var all = new TreeMap<String, List<String>>();
      var committed = new TreeMap<String, List<String>>();
      var topics = new TreeMap<String, String>();
      var groups = new TreeMap<String, Map<TopicPartition, OffsetAndMetadata>>();
      try (Admin admin = clients.admin()) {
        for (String topic : TOPICS) {
          all.put(topic, texts(clients.readAll(topic)));
          committed.put(topic, texts(clients.readAll(topic, "isolation.level", "read_committed")));
          topics.put(topic, describe(admin, topic));
        }
        for (String group : GROUPS) {
          groups.put(
              group,
              new HashMap<>(
                  admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get()));
        }
      }
      return new Seen(all, committed, topics, groups);
    }

    private static List<String> texts(List<ConsumerRecord<String, String>> records) {
      return records.stream()
          .map(
              each ->
                  "%d@%d %d %s=%s %s"
                      .formatted(
                          each.partition(),
                          each.offset(),
                          each.timestamp(),
                          each.key(),
                          each.value(),
                          each.headers()))
          .sorted()
          .toList();
    }

    /// Its id, its number of partitions and its configured settings.
    private static String describe(Admin admin, String topic) throws Exception {
      TopicDescription description =
          Objects.requireNonNull(
              admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic));
      var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
      Config config =
          Objects.requireNonNull(
              admin.describeConfigs(List.of(resource)).all().get().get(resource));
      return description.topicId()
          + " "
          + description.partitions().size()
          + " "
          + config.entries().stream()
              .filter(entry -> entry.source().name().equals("DYNAMIC_TOPIC_CONFIG"))
              .map(entry -> entry.name() + "=" + entry.value())
              .sorted()
              .collect(Collectors.joining(" "));
    }
  }

  @Test
  void clientsFindEverythingAgain() throws Exception {
    Repository repository = Repository.find();
    Path folder = repository.root().resolve("lab/interop/target/brokers/KafkaImportTest");
    BrokerProcessExtension.deleteRecursively(folder);
    Seen before;
    Path kafkaData;
    try (NodeProcess kafka =
        BrokerKind.KAFKA.create(
            repository,
            folder.resolve("kafka"),
            Map.of(
                "log.cleaner.backoff.ms",
                "300",
                "share.coordinator.state.topic.num.partitions",
                "3"))) {
      kafka.start();
      kafkaData = kafka.dataDirectory();
      KafkaClients clients = new KafkaClients(kafka.bootstrap());
      fill(clients);
      before = Seen.of(clients);
      kafka.stop();
      Map<String, String> files = filesOf(kafkaData);

      Path own = Files.createDirectories(folder.resolve("millrace"));
      String output = importTo(repository, kafkaData, own.resolve("data")).orFail().output();
      assertThat(output).contains("Checked: as many").containsPattern("plain +3 ");
      assertThat(importTo(repository, kafkaData, own.resolve("data")).errors())
          .contains("is not empty");
      assertThat(
              Tool.run(
                      List.of(
                          repository.launcher().toString(), "log", "verify", kafkaData.toString()))
                  .orFail()
                  .output())
          .contains("no partition is damaged");

      try (NodeProcess millrace =
          BrokerKind.MILLRACE_FSYNC.create(
              repository, own, Map.of("log.cleaner.enable", "false"))) {
        millrace.start();
        KafkaClients again = new KafkaClients(millrace.bootstrap());
        assertThat(Seen.of(again)).isEqualTo(before);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", millrace.bootstrap()))) {
          assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get())
              .isEqualTo(Map.of(ANN, Map.of("producer_byte_rate", 5000.0)));
        }
        goOn(again);
        assertThat(millrace.stop()).isZero();
      }
      assertThat(filesOf(kafkaData)).isEqualTo(files);

      kafka.start();
      assertThat(Seen.of(new KafkaClients(kafka.bootstrap()))).isEqualTo(before);
      kafka.stop();
    }
    BrokerProcessExtension.deleteRecursively(folder);
  }

  private static Tool importTo(Repository repository, Path from, Path to) throws Exception {
    return Tool.run(
        List.of(
            repository.launcher().toString(),
            "import",
            "--from",
            from.toString(),
            "--to",
            to.toString()));
  }

  private static void fill(KafkaClients clients) throws Exception {
    clients.createTopic("plain", 3, "segment.bytes", "1048576", "retention.ms", "-1");
    clients.createTopic(
        "compacted",
        1,
        "cleanup.policy",
        "compact",
        "segment.ms",
        "200",
        "min.cleanable.dirty.ratio",
        "0.01");
    clients.createTopic(TRANSACTIONAL, 2);
    for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
      try (KafkaProducer<String, String> producer =
          clients.producer("compression.type", codec, "linger.ms", 20)) {
        for (int i = 0; i < 3_000; i++) {
          // Digits that do not repeat, so that segments are filled in spite of the codec.
          String value = codec + new SplittableRandom(i).longs(20).boxed().toList();
          var record = new ProducerRecord<>("plain", i % 3, "k" + i, value);
          record.headers().add("codec", codec.getBytes(StandardCharsets.UTF_8));
          var _ = producer.send(record);
        }
      }
    }
    transactions(clients);
    try (Admin admin = clients.admin()) {
      admin
          .deleteRecords(Map.of(new TopicPartition("plain", 0), RecordsToDelete.beforeOffset(17)))
          .all()
          .get();
      admin
          .alterClientQuotas(
              List.of(
                  new ClientQuotaAlteration(
                      ANN, Set.of(new ClientQuotaAlteration.Op("producer_byte_rate", 5000.0)))))
          .all()
          .get();
    }
    commit(clients, "classic", "classic");
    commit(clients, "modern", "consumer");
    work(clients);
    compact(clients);
  }

  /// Leaves a share group with finished and released records in turn.
  private static void work(KafkaClients clients) throws Exception {
    ShareQueue queue = ShareQueue.create(clients, QUEUE);
    queue.produce(1, 7);
    try (ShareWire member = queue.join()) {
      assertThat(member.fetch()).isEqualTo("0-6x1");
      assertThat(
              member.acknowledge(0, 6, ACCEPT, RELEASE, REJECT, ACCEPT, RELEASE, RELEASE, ACCEPT))
          .isEqualTo("NONE");
    }
  }

  private static void transactions(KafkaClients clients) throws Exception {
    try (KafkaProducer<String, String> producer =
        clients.producer("transactional.id", TRANSACTIONAL)) {
      producer.initTransactions();
      for (int round = 0; round < 6; round++) {
        producer.beginTransaction();
        for (int i = 0; i < 10; i++) {
          producer.send(new ProducerRecord<>(TRANSACTIONAL, i % 2, "r" + round, "v" + i)).get();
        }
        if (round % 2 == 0) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }
  }

  private static void commit(KafkaClients clients, String group, String protocol) {
    try (var consumer =
        clients.consumer(
            "group.id",
            group,
            "group.protocol",
            protocol,
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            "false")) {
      consumer.subscribe(List.of("plain"));
      int count = 0;
      while (count < 1_000) {
        count += consumer.poll(Duration.ofSeconds(1)).count();
      }
      consumer.commitSync();
    }
  }

  /// Writes the same keys until Kafka has removed some of them, which leaves gaps.
  private static void compact(KafkaClients clients) throws Exception {
    var sent = new AtomicInteger();
    try (KafkaProducer<String, String> producer = clients.producer()) {
      KafkaClients.await(
          () -> {
            for (int i = 0; i < 50; i++) {
              producer.send(new ProducerRecord<>("compacted", "k" + i % 7, "v" + sent.get())).get();
              sent.incrementAndGet();
            }
            return clients.readAll("compacted").size() < sent.get() - 40;
          });
    }
    // Wait until compaction is idle: what is seen next must not change.
    List<Integer> sizes = new ArrayList<>();
    KafkaClients.await(
        () -> {
          sizes.add(clients.readAll("compacted").size());
          int last = sizes.size() - 1;
          return last >= 20 && sizes.get(last).equals(sizes.get(last - 20));
        });
  }

  /// The transactional id, the groups and the topics work as before.
  private static void goOn(KafkaClients clients) throws Exception {
    int committed = clients.readAll(TRANSACTIONAL, "isolation.level", "read_committed").size();
    transactions(clients);
    assertThat(clients.readAll(TRANSACTIONAL, "isolation.level", "read_committed"))
        .hasSize(committed + 30);
    commit(clients, "classic", "classic");
    commit(clients, "modern", "consumer");
    try (ShareWire member = new ShareQueue(clients, QUEUE, QUEUE).join()) {
      assertThat(member.fetch()).isEqualTo("1x2 4-5x2");
    }
    try (Admin admin = clients.admin()) {
      admin
          .deleteRecords(Map.of(new TopicPartition("plain", 1), RecordsToDelete.beforeOffset(-1)))
          .all()
          .get();
    }
  }

  /// Times, sizes and checksums of all files.
  private static Map<String, String> filesOf(Path directory) throws IOException {
    var files = new TreeMap<String, String>();
    try (var all = Files.walk(directory)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        var checksum = new CRC32();
        checksum.update(Files.readAllBytes(file));
        files.put(
            directory.relativize(file).toString(),
            Files.getLastModifiedTime(file) + " " + Files.size(file) + " " + checksum.getValue());
      }
    }
    return files;
  }
}
