package io.millrace.tiering.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.StoreCluster;
import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tiering is turned on and off beside trims and faults. An acknowledged trim holds, and no other
/// record goes while the disks have it.
@Tag("slow")
final class TieringSwitchesTest {
  private static final String TOPIC = "switched";
  private static final int STEPS = 25;

  static List<Integer> seeds() {
    return Series.rotated(IntStream.range(0, Series.count(3, 40)).boxed().toList());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void onlyTrimmedRecordsGo(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    // By default an empty replica leaves the uploaded records to the store, and so off its disk.
    try (StoreCluster site =
        new StoreCluster(
            3,
            "backup.enable",
            Boolean.toString(random.nextBoolean()),
            "follower.fetch.last.tiered.offset.enable",
            "false")) {
      new History(site, random).run();
    }
  }

  /// The round that ends tiering finds new segments, which it must not upload.
  @Test
  void recordsStayOnDiskIfTieringIsBackInTheNextRound() {
    try (StoreCluster site = new StoreCluster(1, "backup.enable", "false")) {
      site.create(TOPIC, 1, 1, Map.of("internal.segment.bytes", "1100"));
      setTiering(site, true);
      site.write(TOPIC, 0, 20);
      site.await(() -> site.archive(TOPIC).end() > 0);
      site.write(TOPIC, 20, 40);

      setTiering(site, false);
      site.await(() -> !site.archive(TOPIC).isTiered());
      site.pass(Duration.ofMillis(500));
      setTiering(site, true);
      site.pass(Duration.ofSeconds(10));

      assertThat(site.read(TOPIC)).isEqualTo(StoreCluster.values(0, 40));
    }
  }

  /// @param localBytes with a limit, the leader's disk begins inside an extent
  @ParameterizedTest
  @ValueSource(strings = {"-2", "5000"})
  void aReplicaCopiesAllOfItsLeadersDiskOnceTieringIsOff(String localBytes) {
    try (StoreCluster site =
        new StoreCluster(
            3, "backup.interval.ms", "20000", "remote.log.manager.task.interval.ms", "20000")) {
      site.create(
          TOPIC,
          1,
          3,
          Map.of("internal.segment.bytes", "1100", "local.retention.bytes", localBytes));
      setTiering(site, true);
      SimulatedCluster.Node leader = site.leader(TOPIC);
      SimulatedCluster.Node follower = site.cluster.node(leader.id() % 3 + 1);
      follower.kill();
      site.write(TOPIC, 0, 2);
      site.await(() -> site.archive(TOPIC).end() == 2);
      site.write(TOPIC, 2, 60);
      site.await(() -> site.archive(TOPIC).end() == 60);
      site.pass(Duration.ofSeconds(11));

      setTiering(site, false);
      follower.restart();
      site.await(site.cluster::isWhole);

      assertThat(site.archive(TOPIC).isTiered()).isTrue();
      assertThat(site.log(follower, TOPIC).logStartOffset())
          .isEqualTo(site.log(leader, TOPIC).logStartOffset());
    }
  }

  private static void setTiering(StoreCluster site, boolean isOn) {
    site.set(
        TOPIC,
        "remote.storage.enable",
        Boolean.toString(isOn),
        "remote.log.delete.on.disable",
        "true");
  }

  static void write(Client client, String topic, int partitions, int from, int to) {
    for (int partition = 0; partition < partitions; partition++) {
      for (String value : StoreCluster.values(from, to)) {
        client.topic(topic).send(NewRecord.<String, String>of("k", value).withPartition(partition));
      }
    }
  }

  static void trim(Client client, String topic, int partitions, long offset) {
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    for (int partition = 0; partition < partitions; partition++) {
      offsets.put(new TopicPartition(topic, partition), offset);
    }
    client.admin().topics().trim(offsets);
  }

  private static final class History {
    private final StoreCluster site;
    private final SplittableRandom random;
    private final int partitions;
    private final List<String> steps = new ArrayList<>();
    private boolean isTiered;
    private int end;
    private long trimmed;
    private long triedToTrim;

    History(StoreCluster site, SplittableRandom random) {
      this.site = site;
      this.random = random;
      this.partitions = random.nextBoolean() ? 6 : 1;
    }

    void run() {
      site.create(
          TOPIC,
          partitions,
          random.nextBoolean() ? 3 : 1,
          Map.of("internal.segment.bytes", "1100"));
      for (int step = 0; step < STEPS; step++) {
        SimulatedCluster.Node node = site.cluster.node(random.nextInt(1, 4));
        switch (step == 0 ? 0 : random.nextInt(10)) {
          case 0, 1 -> append();
          case 2, 3 -> tryTrim();
          case 4, 5 -> switchTiering();
          case 6 -> crash(node);
          case 7 -> node.host().disk().faults().slow(Duration.ofMillis(random.nextInt(1, 300)));
          case 8 -> site.pass(Duration.ofMillis(random.nextInt(1_500)));
          default -> {
            steps.add("power cut");
            site.restart();
            check();
          }
        }
      }
      site.cluster.nodes().forEach(node -> node.host().disk().faults().heal());
      site.await(() -> site.archive(TOPIC).isTiered() == isTiered);
      check();
      for (SimulatedCluster.Node node : site.cluster.nodes()) {
        crash(node);
        check();
      }
    }

    private void append() {
      int from = end;
      end += random.nextInt(1, 16);
      steps.add("write to " + end);
      site.run(client -> write(client, TOPIC, partitions, from, end));
    }

    private void tryTrim() {
      triedToTrim = random.nextInt(3) == 0 ? end : random.nextLong(triedToTrim, end + 1L);
      steps.add("trim before " + triedToTrim);
      site.run(
          client -> {
            try {
              trim(client, TOPIC, partitions, triedToTrim);
              trimmed = triedToTrim;
            } catch (ClientException.TimedOut e) {
              steps.add(e.toString());
            }
          });
    }

    private void switchTiering() {
      isTiered = !isTiered;
      steps.add("tiering " + isTiered);
      setTiering(site, isTiered);
    }

    private void crash(SimulatedCluster.Node node) {
      steps.add("crash " + node.name());
      node.crash();
      site.pass(Duration.ofMillis(random.nextInt(4_000)));
      node.restart();
      site.await(site.cluster::isWhole);
    }

    private void check() {
      List<StoredRecord<String, String>> records = site.records(TOPIC);
      for (int partition = 0; partition < partitions; partition++) {
        int index = partition;
        List<Long> offsets =
            records.stream()
                .filter(each -> each.partition() == index)
                .map(StoredRecord::offset)
                .toList();
        long first = offsets.isEmpty() ? end : offsets.getFirst();
        assertThat(first).as("the start after %s", steps).isBetween(trimmed, triedToTrim);
        assertThat(offsets)
            .as("the offsets after %s", steps)
            .isEqualTo(LongStream.range(first, end).boxed().toList());
      }
    }
  }
}
