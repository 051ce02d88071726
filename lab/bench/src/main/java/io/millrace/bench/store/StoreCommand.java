package io.millrace.bench.store;

import io.millrace.bench.Tool;
import io.millrace.bucket.S3Server;
import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import io.millrace.host.jdk.JdkHost;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace bench store`: three nodes, an S3 server and Kafka's clients, all on this machine.
@Command(
    name = "store",
    description = "Measures tiered storage, the backup and a restore.",
    mixinStandardHelpOptions = true)
public final class StoreCommand implements Callable<Integer> {
  private static final TopicPartition COLD = new TopicPartition("cold", 0);
  private static final int RECORD_BYTES = 100_000;
  private static final int PART_BYTES = 16 << 20;
  private static final int WIDE_PARTITIONS = 1_000;
  private static final int QUIET_PARTITIONS = 10_000;
  private static final Duration WINDOW = Duration.ofSeconds(20);

  /// The rate of each background transfer while latency is measured.
  private static final long BACKGROUND_BYTES_PER_SECOND = 25_000_000;

  @Option(
      names = "--megabytes",
      description = "The size of the tiered partition. Default: ${DEFAULT-VALUE}.")
  private int megabytes = 5_000;

  @SuppressWarnings("NullAway.Init") // has a default
  @Option(
      names = "--folder",
      defaultValue = "bench-store",
      description = "A new folder for all data. It is deleted afterwards.")
  private Path folder;

  @Option(
      names = "--parts",
      split = ",",
      description = "Some of ${COMPLETION-CANDIDATES}. Default: all.")
  private List<Part> parts = List.of(Part.values());

  private enum Part {
    READ,
    LATENCY,
    RESTORE,
    QUIET
  }

  @Override
  public Integer call() throws Exception {
    Path home = Files.createDirectory(folder).toAbsolutePath();
    S3Server.configureThisJvm();
    try (S3Server server = S3Server.start(home.resolve("s3"));
        Store store =
            new JdkHost((_, failure) -> failure.printStackTrace())
                .stores()
                .open(StoreAddress.parse(server.url("bench")))) {
      if (!parts.equals(List.of(Part.QUIET))) {
        measureFull(home, server.url("bench"), store);
      }
      if (parts.contains(Part.QUIET)) {
        try (StoreRig rig = new StoreRig(home.resolve("quiet"), server.url("bench/quiet"))) {
          quiet(rig, store);
        }
      }

    } finally {
      try (Stream<Path> files = Files.walk(home)) {
        for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(each);
        }
      }
    }
    return 0;
  }

  private void measureFull(Path home, String url, Store store) throws Exception {
    try (StoreRig rig = new StoreRig(home.resolve("old"), url)) {
      rig.createTiered(COLD.topic());
      rig.fill(COLD.topic(), megabytes * 10, RECORD_BYTES);
      rig.awaitUploaded(COLD);
      // Afterwards no replica has the records on its disk.
      move(rig);
      if (parts.contains(Part.READ)) {
        read(rig, store);
      }
      if (parts.contains(Part.LATENCY)) {
        latency(rig, store);
      }
      if (!parts.contains(Part.RESTORE)) {
        return;
      }
      rig.createWide("wide", WIDE_PARTITIONS, 3);
      rig.awaitBackup();
    }
    try (StoreRig rig = new StoreRig(home.resolve("new"), url)) {
      restore(rig, url);
    }
  }

  private static double secondsSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  private void move(StoreRig rig) throws Exception {
    long start = System.nanoTime();
    rig.moveTo(COLD, 2);
    System.out.printf(
        "moving a replica of %,d MB to another broker: %.1f s%n", megabytes, secondsSince(start));
  }

  /// The first round warms both up.
  private void read(StoreRig rig, Store store) throws Exception {
    for (int round = 1; round <= 3; round++) {
      long start = System.nanoTime();
      long bytes = 0;
      for (Store.Entry each : list(store, "data/")) {
        bytes += store.get(each.key(), 0, (int) each.bytes()).remaining();
      }
      double plain = bytes / 1e6 / secondsSince(start);
      start = System.nanoTime();
      double cold = rig.consume(COLD, megabytes * 10L, () -> false) / 1e6 / secondsSince(start);
      System.out.printf(
          "round %d: plain download %.0f MB/s, consumer of cold records %.0f MB/s, ratio %.2f%n",
          round, plain, cold, cold / plain);
    }
  }

  private void latency(StoreRig rig, Store store) throws Exception {
    rig.createWide("hot", 1, 3);
    rig.createTiered("backlog");
    rig.set(ConfigResource.Type.TOPIC, "backlog", "remote.log.copy.disable", "true");
    rig.fill(
        "backlog",
        (int) (BACKGROUND_BYTES_PER_SECOND * (2 * WINDOW.toSeconds()) / RECORD_BYTES),
        RECORD_BYTES);
    for (String limit : List.of("copy", "fetch")) {
      rig.set(
          ConfigResource.Type.BROKER,
          "",
          "remote.log.manager." + limit + ".max.bytes.per.second",
          Long.toString(BACKGROUND_BYTES_PER_SECOND));
    }
    // The writeback of what was filled in would delay the first flushes.
    Tool.run(List.of("sync")).orFail();
    var _ = rig.produceP99("hot", WINDOW);
    double quiet = rig.produceP99("hot", WINDOW);
    double control = withOwnTraffic(rig, store);
    System.out.printf(
        "p99 of producing while another program has that traffic with the store: %.1f ms, ratio %.2f%n",
        control, control / quiet);
    Tool.run(List.of("sync")).orFail();
    rig.set(ConfigResource.Type.TOPIC, "backlog", "remote.log.copy.disable", "false");
    AtomicBoolean isOver = new AtomicBoolean();
    try (ExecutorService background = Executors.newSingleThreadExecutor()) {
      Future<Long> reader =
          background.submit(() -> rig.consume(COLD, megabytes * 10L, isOver::get));
      Thread.sleep(StoreRig.INTERVAL);
      double busy = rig.produceP99("hot", WINDOW);
      isOver.set(true);
      reader.get();
      System.out.printf(
          "p99 of producing: quiet %.1f ms, with an upload and a cold reader at 25 MB/s each %.1f ms, ratio %.2f%n",
          quiet, busy, busy / quiet);
    }
  }

  /// The store shares the cores and the disk with the brokers. This shows what that alone costs.
  private static double withOwnTraffic(StoreRig rig, Store store) throws Exception {
    AtomicBoolean isOver = new AtomicBoolean();
    try (ExecutorService background = Executors.newSingleThreadExecutor()) {
      Future<Boolean> traffic =
          background.submit(
              () -> {
                byte[] part = new byte[PART_BYTES];
                new SplittableRandom(2).nextBytes(part);
                long start = System.nanoTime();
                for (long i = 0; !isOver.get(); i++) {
                  LockSupport.parkNanos(
                      start
                          + i * PART_BYTES * 1_000_000_000 / BACKGROUND_BYTES_PER_SECOND
                          - System.nanoTime());
                  store.put("control/" + i, ByteBuffer.wrap(part));
                  var _ = store.get("control/" + i, 0, PART_BYTES);
                }
                return true;
              });
      Thread.sleep(StoreRig.INTERVAL);
      double p99 = rig.produceP99("hot", WINDOW);
      isOver.set(true);
      traffic.get();
      return p99;
    }
  }

  private static void restore(StoreRig rig, String url) throws Exception {
    long start = System.nanoTime();
    rig.millrace("restore", "--from", url);
    double returned = secondsSince(start);
    rig.consume(new TopicPartition("wide", 0), 1, () -> false);
    double first = secondsSince(start);
    rig.awaitEnds("wide", WIDE_PARTITIONS);
    System.out.printf(
        "restore of %,d partitions with 3 replicas: command %.1f s, first record %.1f s, all partitions %.1f s%n",
        WIDE_PARTITIONS, returned, first, secondsSince(start));
  }

  /// Nothing is deleted this early, so each PUT leaves a key.
  private static void quiet(StoreRig rig, Store store) throws Exception {
    rig.createWide("quiet", QUIET_PARTITIONS, 1);
    rig.awaitBackup();
    int before = list(store, "quiet/").size();
    long start = System.nanoTime();
    long oldestMs = 0;
    while (secondsSince(start) < 3 * StoreRig.INTERVAL.toSeconds()) {
      oldestMs = Math.max(oldestMs, rig.backupAgeMs());
      Thread.sleep(100);
    }
    System.out.printf(
        "%,d quiet partitions: %.2f PUTs a second, backup at most %.1f s old%n",
        QUIET_PARTITIONS,
        (list(store, "quiet/").size() - before) / secondsSince(start),
        oldestMs / 1000.0);
  }

  private static List<Store.Entry> list(Store store, String prefix) throws Exception {
    List<Store.Entry> all = new ArrayList<>();
    String token = "";
    do {
      Store.Page page = store.list(prefix, token);
      all.addAll(page.entries());
      token = page.nextToken();
    } while (!token.isEmpty());
    return all;
  }
}
