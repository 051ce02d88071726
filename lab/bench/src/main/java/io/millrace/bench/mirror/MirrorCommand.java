package io.millrace.bench.mirror;

import io.millrace.bench.load.AckStream;
import io.millrace.bench.load.Clients;
import io.millrace.bench.load.ProcessUsage;
import io.millrace.bench.peer.KafkaPeer;
import io.millrace.bench.peer.Repository;
import io.millrace.bench.raw.Percentile;
import io.millrace.bench.raw.Producers;
import io.millrace.bench.raw.RawLoad;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace bench mirror`: two clusters and their clients, all on this machine.
@Command(
    name = "mirror",
    description = "Measures the lag and the CPU time of a mirror, a promotion and a failover.",
    mixinStandardHelpOptions = true)
public final class MirrorCommand implements Callable<Integer> {
  private static final String TOPIC = "topic0";
  private static final int LOAD_PARTITIONS = 12;
  private static final Producers LOAD = new Producers(4, 1, 16, 1_000, 1_000);
  private static final int GROUPS = 100;
  private static final int TOPICS = 100;
  private static final Duration WINDOW = Duration.ofSeconds(20);

  @SuppressWarnings("NullAway.Init") // has a default
  @Option(
      names = "--folder",
      defaultValue = "bench-mirror",
      description = "A new folder for all data. It is deleted unless a part fails.")
  private Path folder;

  @Option(
      names = "--parts",
      split = ",",
      description = "Some of ${COMPLETION-CANDIDATES}. Default: all.")
  private List<Part> parts = List.of(Part.values());

  @Option(
      names = "--cluster",
      description = "Gives the mirror three nodes and three replicas, except in the part CPU.")
  private boolean isCluster;

  @Option(
      names = "--promoted-partitions",
      description = "The partitions of the promotion. Default: ${DEFAULT-VALUE}.")
  private int promotedPartitions = 1_000;

  @Option(
      names = "--failover-partitions",
      description = "The partitions of the failover. Default: ${DEFAULT-VALUE}.")
  private int failoverPartitions = 10_000;

  private enum Part {
    LAG,
    CPU,
    PROMOTE,
    FAILOVER
  }

  @Override
  public Integer call() throws Exception {
    for (Part part : parts) {
      Path home = Files.createDirectory(folder).toAbsolutePath();
      try (Site source = new Site(home.resolve("source"), part == Part.CPU);
          Site copy = new Site(home.resolve("copy"), isCluster && part != Part.CPU)) {
        switch (part) {
          case LAG -> lag(source, copy);
          case CPU -> cpu(source, copy, home);
          case PROMOTE -> promote(source, copy);
          case FAILOVER -> failover(source, copy);
        }
      }
      try (Stream<Path> files = Files.walk(home)) {
        for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(each);
        }
      }
    }
    return 0;
  }

  /// The first round warms both clusters up.
  private static void lag(Site source, Site copy) throws Exception {
    List<TopicPartition> partitions = source.create(1, LOAD_PARTITIONS);
    Clients.awaitGroups(source.bootstrap());
    copy.mirror(source);
    long offset = 0;
    for (int round = 1; round <= 2; round++) {
      var load =
          new FutureTask<>(
              () -> {
                try (RawLoad raw = new RawLoad(source.bootstrap(), TOPIC)) {
                  raw.addProducers(LOAD);
                  raw.addReaderOfCopy(copy.bootstrap());
                  return raw.run(WINDOW);
                }
              });
      Thread.ofPlatform().daemon().start(load);
      long oldestMs = 0;
      for (; !load.isDone(); Thread.sleep(100)) {
        commit(source, partitions, ++offset);
        oldestMs = Math.max(oldestMs, copy.status().groupsAgeMs());
      }
      RawLoad.Result result = load.get();
      System.out.printf(
          "round %d: to a reader of the copy p50 %.1f ms, p99 %.1f ms (to the source's acknowledgement p99 %.1f ms); offsets of groups at most %.1f s old%n",
          round,
          result.toReader().milliseconds(Percentile.P50),
          result.toReader().milliseconds(Percentile.P99),
          result.toAcknowledgement().milliseconds(Percentile.P99),
          oldestMs / 1e3);
    }
  }

  /// Commits for a tenth of the groups, in turn.
  private static void commit(Site site, List<TopicPartition> partitions, long offset)
      throws Exception {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    partitions.forEach(each -> offsets.put(each, new OffsetAndMetadata(offset)));
    for (Future<Void> commit :
        IntStream.range(0, GROUPS)
            .filter(group -> group % 10 == offset % 10)
            .mapToObj(group -> site.admin.alterConsumerGroupOffsets("g" + group, offsets).all())
            .toList()) {
      commit.get();
    }
  }

  /// Node 2 of the source only follows. The mirror and MirrorMaker take turns, because together
  /// they would saturate a small machine, and then each would copy larger and cheaper portions.
  private static void cpu(Site source, Site copy, Path home) throws Exception {
    Map<Integer, List<Integer>> replicas = new HashMap<>();
    IntStream.range(0, LOAD_PARTITIONS).forEach(i -> replicas.put(i, List.of(1, 2)));
    source.admin.createTopics(List.of(new NewTopic(TOPIC, replicas))).all().get();
    Clients.awaitLeaders(source.admin, TOPIC, LOAD_PARTITIONS);
    copy.mirror(source);
    double[] ours = secondsPerGigabyte(source, copy, source.cluster.node(2), copy.cluster.node(1));
    System.out.printf(
        "CPU seconds per GB: follower %.1f, mirror %.1f, ratio %.2f%n",
        ours[0], ours[1], ours[1] / ours[0]);
    copy.cluster.close();
    try (Site target = new Site(home.resolve("target"), false);
        NodeProcess maker =
            KafkaPeer.mirrorMaker(
                Repository.find().withOldKafka(), source.bootstrap(), target.bootstrap(), home)) {
      maker.start();
      Clients.awaitLeaders(target.admin, TOPIC, LOAD_PARTITIONS);
      while (Clients.sizeOf(target.admin, TOPIC) < Clients.sizeOf(source.admin, TOPIC) * 0.99) {
        var _ = maker.handle(); // throws if it has ended
        Thread.sleep(200);
      }
      double[] theirs = secondsPerGigabyte(source, target, maker, target.cluster.node(1));
      System.out.printf(
          "CPU seconds per GB: MirrorMaker 2 %.1f and the broker that it writes to %.1f, ratio of the mirror to both %.2f%n",
          theirs[0], theirs[1], ours[1] / (theirs[0] + theirs[1]));
    }
  }

  /// The CPU time of processes for the bytes that arrive at `copy`, after a warm-up.
  private static double[] secondsPerGigabyte(Site source, Site copy, NodeProcess... processes)
      throws Exception {
    produce(source);
    long before = Clients.sizeOf(copy.admin, TOPIC);
    double[] seconds = new double[processes.length];
    for (int i = 0; i < processes.length; i++) {
      seconds[i] = ProcessUsage.cpuSecondsOf(processes[i].handle());
    }
    produce(source);
    double gigabytes = (Clients.sizeOf(copy.admin, TOPIC) - before) / 1e9;
    for (int i = 0; i < processes.length; i++) {
      seconds[i] = (ProcessUsage.cpuSecondsOf(processes[i].handle()) - seconds[i]) / gigabytes;
    }
    return seconds;
  }

  private static void produce(Site source) throws IOException {
    try (RawLoad load = new RawLoad(source.bootstrap(), TOPIC)) {
      load.addProducers(LOAD);
      var _ = load.run(WINDOW);
    }
  }

  private void promote(Site source, Site copy) throws Exception {
    List<TopicPartition> partitions = createTopics(source, promotedPartitions);
    Clients.awaitGroups(source.bootstrap());
    for (int i = 0; i < 10; i++) {
      commit(source, partitions.subList(0, LOAD_PARTITIONS), i);
    }
    copy.mirror(source);
    try (AckStream acks = new AckStream(copy.bootstrap(), partitions)) {
      Thread.sleep(WINDOW.dividedBy(2));
      acks.forgetLongest();
      Thread.sleep(WINDOW.dividedBy(4));
      Duration forwarded = acks.longest();
      acks.forgetLongest();
      System.out.println(copy.order("promote"));
      Thread.sleep(WINDOW.dividedBy(4));
      acks.finish();
      System.out.printf(
          "promotion of %,d partitions: the slowest acknowledgement %,d ms (before it %,d ms), %d failed%n",
          partitions.size(), acks.longest().toMillis(), forwarded.toMillis(), acks.failures());
    }
  }

  private void failover(Site source, Site copy) throws Exception {
    List<TopicPartition> partitions = createTopics(source, failoverPartitions);
    copy.mirror(source);
    source.cluster.close();
    try (var producer = Clients.producer(copy.bootstrap())) {
      // The client would ask for one topic after the other, which takes longer than the failover.
      partitions.forEach(each -> producer.partitionsFor(each.topic()));
      long start = System.nanoTime();
      copy.order("failover");
      long returned = System.nanoTime();
      Site.write(producer, partitions);
      long written = System.nanoTime();
      Site.write(producer, partitions);
      System.out.printf(
          "failover of %,d partitions: command %.1f s, until a new record in each %.1f s (another takes %.1f s)%n",
          partitions.size(),
          (returned - start) / 1e9,
          (written - start) / 1e9,
          (System.nanoTime() - written) / 1e9);
    }
  }

  private static List<TopicPartition> createTopics(Site site, int partitions) throws Exception {
    return site.create(TOPICS, Math.ceilDiv(partitions, TOPICS));
  }
}
