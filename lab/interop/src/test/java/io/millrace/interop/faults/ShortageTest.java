package io.millrace.interop.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.Tool;
import io.millrace.bench.crowd.SystemFaults;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.TestCluster;
import io.millrace.nodes.NodeProcess;
import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Each resource of a node runs out while a producer works. The node names the shortage, goes on,
/// and loses no record.
@Timeout(300)
@Tag("interop")
@EnabledOnOs(OS.LINUX)
final class ShortageTest {
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 20;

  @TempDir Path folder;

  private interface Shortage {
    Closeable begin(NodeProcess node) throws Exception;
  }

  @Test
  void threads() throws Exception {
    survive(
        "128m",
        "",
        "no thread",
        node -> {
          KafkaClients.await(
              "the node has reserved its carriers",
              () ->
                  Tool.run(List.of("ps", "-T", "-p", Long.toString(node.handle().pid())))
                          .output()
                          .lines()
                          .filter(line -> line.contains("ForkJoinPool-1"))
                          .count()
                      > 10);
          Closeable refusal = new SystemFaults(folder).refuseThreads();
          connect(node, 5).close();
          return refusal;
        });
  }

  @Test
  void directMemory() throws Exception {
    survive(
        "512m",
        "-XX:MaxDirectMemorySize=16m",
        "all that the direct memory allows",
        node -> connect(node, 1_100));
  }

  @Test
  void heap() throws Exception {
    survive("64m", "", "all that the heap allows", node -> connect(node, 1_100));
  }

  @Test
  void descriptors() throws Exception {
    survive(
        "128m",
        "",
        "Too many open files",
        node -> {
          String pid = "--pid=" + node.handle().pid();
          Tool.run(List.of("prlimit", pid, "--nofile=200:")).orFail();
          return connect(node, 200);
        });
  }

  private static Closeable connect(NodeProcess node, int count) throws IOException {
    List<Socket> sockets = new ArrayList<>();
    while (sockets.size() < count) {
      sockets.add(new Socket(node.address().host(), node.address().port()));
    }
    return () -> {
      for (Socket each : sockets) {
        each.close();
      }
    };
  }

  private void survive(String heap, String javaOptions, String message, Shortage shortage)
      throws Exception {
    SystemFaults faults = new SystemFaults(folder);
    try (TestCluster cluster =
        TestCluster.millrace()
            .nodes(1)
            .settings(Map.of("num.partitions", Integer.toString(PARTITIONS)))
            .environment(faults.install(heap, javaOptions))
            .create(folder)) {
      cluster.start();
      Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      try (var producer =
          new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
        producer.send(new ProducerRecord<>(TOPIC, 0, null, new byte[1])).get();
        try (var _ = shortage.begin(cluster.node(1))) {
          KafkaClients.await(
              "the log has: " + message,
              () -> Files.readString(folder.resolve("node-1/server.log")).contains(message));
          for (int i = 0; i < 2 * PARTITIONS; i++) {
            sent.add(
                producer.send(
                    new ProducerRecord<>(TOPIC, i % PARTITIONS, null, new byte[i * 20_000])));
          }
          try {
            sent.getLast().get(3, TimeUnit.SECONDS);
          } catch (TimeoutException e) { // The records may wait until the shortage ends.
          }
        }
        for (Future<RecordMetadata> each : sent) {
          KafkaClients.await(
              "a record is acknowledged", () -> each.isDone() || !cluster.node(1).isRunning());
          assertThat(cluster.node(1).isRunning()).as(cluster.outputTails()).isTrue();
          assertThat(each.get().hasOffset()).isTrue();
        }
      }
      try (var consumer =
          new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
        consumer.assign(
            IntStream.range(0, PARTITIONS)
                .mapToObj(index -> new TopicPartition(TOPIC, index))
                .toList());
        consumer.seekToBeginning(List.of());
        int read = 0;
        while (read <= sent.size()) {
          read += consumer.poll(Duration.ofSeconds(1)).count();
        }
        assertThat(read).isEqualTo(sent.size() + 1);
      }
      assertThat(cluster.stop()).as(cluster.outputTails()).containsExactly(0);
    }
  }
}
