package io.millrace.bench.mirror;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.bench.BrokerKind;
import io.millrace.bench.load.Clients;
import io.millrace.bench.peer.Repository;
import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.nodes.LocalCluster;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.ops.cluster.MirrorOperations;
import io.millrace.protocol.message.AlterMirrorRequest;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirror;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/// A running cluster, which is the source or has the mirror.
final class Site implements AutoCloseable {
  private static final String MIRROR = "bench";
  private static final Duration LIMIT = Duration.ofMinutes(5);

  final LocalCluster cluster;
  final Admin admin;
  private final Client client;

  /// Starts one node, or three that give each topic three replicas.
  Site(Path folder, boolean isCluster) throws Exception {
    Repository repository = Repository.find();
    Map<String, String> settings = Map.of("balancer.enable", "false");
    BrokerKind kind = BrokerKind.MILLRACE_FSYNC;
    cluster =
        isCluster
            ? kind.createCluster(repository, folder, settings)
            : new LocalCluster(List.of(kind.create(repository, folder, settings)));
    cluster.start();
    admin = Clients.admin(bootstrap());
    client = Client.connect(bootstrap());
  }

  String bootstrap() {
    return cluster.bootstrap();
  }

  /// Creates topics "topic0" and so on, with a record in each partition.
  List<TopicPartition> create(int topics, int partitionsEach) throws Exception {
    List<String> names = IntStream.range(0, topics).mapToObj(i -> "topic" + i).toList();
    admin
        .createTopics(
            names.stream().map(name -> new NewTopic(name, partitionsEach, (short) 1)).toList())
        .all()
        .get();
    List<TopicPartition> all =
        names.stream()
            .flatMap(
                name ->
                    IntStream.range(0, partitionsEach).mapToObj(i -> new TopicPartition(name, i)))
            .toList();
    try (var producer = Clients.producer(bootstrap())) {
      write(producer, all);
    }
    return all;
  }

  /// Waits until each partition has acknowledged a record.
  static void write(Producer<byte[], byte[]> producer, List<TopicPartition> partitions)
      throws Exception {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (TopicPartition each : partitions) {
      sent.add(
          producer.send(new ProducerRecord<>(each.topic(), each.partition(), null, new byte[100])));
    }
    for (Future<RecordMetadata> each : sent) {
      each.get();
    }
  }

  /// Adds the mirror, and waits until it has caught up.
  void mirror(Site source) throws Exception {
    long start = System.nanoTime();
    mirrors().alter(request("add").bootstrap(source.bootstrap()).build(), _ -> {});
    for (; status().groupsAgeMs() < 0; Thread.sleep(500)) {
      if (System.nanoTime() - start > LIMIT.toNanos()) {
        throw new IOException("the mirror does not catch up: " + status().problems());
      }
    }
  }

  /// Runs a command, and returns the last line of its report.
  @CanIgnoreReturnValue
  String order(String action) throws IOException {
    List<String> lines = new ArrayList<>();
    mirrors().alter(request(action).build(), response -> lines.addAll(response.lines()));
    return lines.getLast();
  }

  private static AlterMirrorRequest.Builder request(String action) {
    return AlterMirrorRequest.builder().name(MIRROR).action(action).quietMs(1_000);
  }

  DescribedMirror status() throws IOException {
    return mirrors().describe(MIRROR).getFirst();
  }

  private MirrorOperations mirrors() {
    return new ClusterOperations(Machinery.of(client)).mirrors();
  }

  @Override
  public void close() {
    client.close();
    admin.close(Duration.ZERO);
    cluster.close();
  }
}
