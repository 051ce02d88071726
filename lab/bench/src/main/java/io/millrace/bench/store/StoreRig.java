package io.millrace.bench.store;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.bench.BrokerKind;
import io.millrace.bench.Tool;
import io.millrace.bench.load.Clients;
import io.millrace.bench.load.Percentiles;
import io.millrace.bench.peer.Repository;
import io.millrace.bucket.S3Server;
import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.nodes.LocalCluster;
import io.millrace.nodes.NodeProcess;
import io.millrace.ops.cluster.ClusterOperations;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A running cluster with a store, and the steps that [StoreCommand] takes with it.
final class StoreRig implements AutoCloseable {
  /// The default of `backup.interval.ms`.
  static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final long PAUSE_NANOS = 2_000_000;

  private final Repository repository = Repository.find();
  private final LocalCluster cluster;
  private final Admin admin;
  private final Client client;

  StoreRig(Path folder, String url) throws Exception {
    cluster =
        BrokerKind.MILLRACE_FSYNC.createCluster(
            repository, folder, Map.of("remote.storage.url", url, "balancer.enable", "false"));
    for (NodeProcess node : cluster.nodes()) {
      node.launch(S3Server.environment());
    }
    cluster.start();
    admin = Clients.admin(cluster.bootstrap());
    client = Client.connect(cluster.bootstrap());
  }

  /// Creates one partition on broker 1, which keeps its local records.
  void createTiered(String topic) throws Exception {
    admin
        .createTopics(
            List.of(
                new NewTopic(topic, Map.of(0, List.of(1)))
                    .configs(Map.of("remote.storage.enable", "true"))))
        .all()
        .get();
  }

  /// Creates a topic with a record in each partition.
  void createWide(String topic, int partitions, int replicas) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, partitions, (short) replicas))).all().get();
    awaitEnds(topic, partitions);
    try (var producer = Clients.producer(cluster.bootstrap())) {
      IntStream.range(0, partitions)
          .forEach(
              i -> {
                var _ = producer.send(new ProducerRecord<>(topic, i, null, new byte[100]));
              });
    }
  }

  void set(ConfigResource.Type type, String name, String setting, String value) throws Exception {
    AlterConfigOp change =
        new AlterConfigOp(new ConfigEntry(setting, value), AlterConfigOp.OpType.SET);
    admin
        .incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
        .all()
        .get();
  }

  /// Writes random bytes, which no store can compress.
  void fill(String topic, int records, int bytes) throws Exception {
    byte[] value = new byte[bytes];
    new SplittableRandom(1).nextBytes(value);
    try (var producer = Clients.producer(cluster.bootstrap())) {
      for (int i = 1; i < records; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, 0, null, value));
      }
      producer.send(new ProducerRecord<>(topic, 0, null, value)).get();
    }
  }

  void awaitUploaded(TopicPartition partition) throws Exception {
    await(
        () ->
            offset(partition, OffsetSpec.latestTiered()) + 1
                == offset(partition, OffsetSpec.latest()));
  }

  private long offset(TopicPartition partition, OffsetSpec which) throws Exception {
    return admin.listOffsets(Map.of(partition, which)).partitionResult(partition).get().offset();
  }

  /// Waits until the leaders of all partitions answer.
  void awaitEnds(String topic, int partitions) throws Exception {
    Map<TopicPartition, OffsetSpec> all = new HashMap<>();
    IntStream.range(0, partitions)
        .forEach(i -> all.put(new TopicPartition(topic, i), OffsetSpec.latest()));
    await(
        () -> {
          try {
            return admin.listOffsets(all).all().get().size() == partitions;
          } catch (ExecutionException e) {
            // A broker may not know the topic yet.
            if (e.getCause() instanceof RetriableException) {
              return false;
            }
            throw e;
          }
        });
  }

  void moveTo(TopicPartition partition, int broker) throws Exception {
    admin
        .alterPartitionReassignments(
            Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(broker)))))
        .all()
        .get();
    await(() -> admin.listPartitionReassignments().reassignments().get().isEmpty());
  }

  /// Reads a partition from its beginning, and returns the bytes of its values.
  @CanIgnoreReturnValue
  long consume(TopicPartition partition, long records, BooleanSupplier isOver) {
    Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      long bytes = 0;
      for (long count = 0; count < records && !isOver.getAsBoolean(); ) {
        for (ConsumerRecord<byte[], byte[]> each : consumer.poll(Duration.ofMillis(100))) {
          bytes += each.value().length;
          count++;
        }
      }
      return bytes;
    }
  }

  /// Sends 500 records a second, and returns the p99 in ms from when each was due.
  double produceP99(String topic, Duration window) {
    long[] nanos = new long[(int) (window.toNanos() / PAUSE_NANOS)];
    try (var producer = Clients.producer(cluster.bootstrap())) {
      producer.partitionsFor(topic);
      long start = System.nanoTime();
      for (int i = 0; i < nanos.length; i++) {
        int index = i;
        long due = start + i * PAUSE_NANOS;
        LockSupport.parkNanos(due - System.nanoTime());
        var _ =
            producer.send(
                new ProducerRecord<>(topic, 0, null, new byte[100]),
                (_, failure) ->
                    nanos[index] = failure == null ? System.nanoTime() - due : Long.MAX_VALUE);
      }
    }
    Arrays.sort(nanos);
    return Percentiles.of(nanos, 0.99) / 1e6;
  }

  long backupAgeMs() throws IOException {
    return new ClusterOperations(Machinery.of(client))
        .backup()
        .describe(INTERVAL)
        .orElseThrow()
        .restorableAgeMs();
  }

  /// Waits until the backup has all that has happened so far.
  void awaitBackup() throws Exception {
    long start = System.nanoTime();
    await(
        () -> {
          long passedMs = (System.nanoTime() - start) / 1_000_000;
          long ageMs = backupAgeMs();
          return ageMs >= 0 && ageMs < passedMs;
        });
  }

  void millrace(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(repository.launcher().toString()));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--bootstrap", cluster.bootstrap()));
    Tool.run(command).orFail();
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    for (long start = System.nanoTime(); !condition.call(); Thread.sleep(50)) {
      if (System.nanoTime() - start > LIMIT.toNanos()) {
        throw new IOException(
            "the cluster has not got there within " + LIMIT.toMinutes() + " minutes");
      }
    }
  }

  @Override
  public void close() {
    client.close();
    admin.close();
    cluster.close();
  }
}
