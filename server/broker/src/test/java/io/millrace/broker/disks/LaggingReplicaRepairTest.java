package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.replication.LedPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.segment.EndMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A leader's log is damaged while its only follower lags. Afterwards, each of them leads.
///
/// A history has three parts: what both have, what only the leader has, and what follows the
/// repair. `a` is a record of producer a, `a+` its commit, `a-` its abort, and `x` a plain record.
/// `!` marks a batch that gets damaged.
final class LaggingReplicaRepairTest {
  private static final List<String> KNOWN_HISTORIES =
      List.of(
          "x x! | x! x | x",
          "x x! x | x! x x! x | x",
          "x a a+! a! | x! a- x | x",
          "x a! | a+! x | a a- x",
          "x a x! | a+! x | a a- x",
          "x a x! x | x a+! x | a a- x",
          "x b c a a+! a! | b+! c+! x | a a- b b+ c c+ x");

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyTransactionKeepsItsOutcome(boolean returnsAfterRepair) {
    try (ClusterFixture site =
        new ClusterFixture(3, "min.insync.replicas", "1", "balancer.enable", "false")) {
      List<String> texts = new ArrayList<>(KNOWN_HISTORIES);
      Series.sample(IntStream.range(0, 200).boxed().toList(), 10)
          .forEach(seed -> texts.add(randomHistory(new SplittableRandom(seed))));
      List<History> histories = new ArrayList<>();
      for (String text : texts) {
        for (String policy : List.of("delete", "compact")) {
          History history = new History(site, policy + histories.size(), text);
          history.create(policy);
          histories.add(history);
        }
      }
      site.await(site.cluster::isWhole);
      play(site, histories, 0);
      SimulatedCluster.Node follower = site.cluster.node(2);
      stop(site, follower);
      play(site, histories, 1);
      // The restart empties the write buffers.
      stop(site, site.cluster.node(1));
      site.cluster.node(1).restart();
      site.pass(Duration.ofSeconds(30));

      histories.forEach(History::damage);
      if (!returnsAfterRepair) {
        follower.restart();
      }
      site.pass(Duration.ofSeconds(returnsAfterRepair ? 630 : 60));
      assertThat(histories.getFirst().leader().log().home().damages().foundCount())
          .as("repairs")
          .isEqualTo(histories.stream().filter(each -> !each.damaged.isEmpty()).count());
      if (returnsAfterRepair) {
        follower.restart();
      }
      site.await(site.cluster::isWhole);

      play(site, histories, 2);
      site.pass(Duration.ofSeconds(20));
      assertThat(histories.getFirst().read()).as("what the follower had").contains(1L);
      histories.forEach(History::check);
      stop(site, site.cluster.node(1));
      histories.forEach(History::check);
    }
  }

  private static void stop(ClusterFixture site, SimulatedCluster.Node node) {
    node.stop();
    site.await(() -> !node.host().isUp());
  }

  private static void play(ClusterFixture site, List<History> histories, int part) {
    for (History each : histories) {
      site.simulation.run(site.cluster.node(1).host(), "append", () -> each.play(part));
    }
    site.pass(Duration.ofSeconds(10));
  }

  private static String randomHistory(SplittableRandom random) {
    StringBuilder text = new StringBuilder("x");
    Set<Character> open = new TreeSet<>();
    for (int part = 0; part < 3; part++) {
      for (int left = random.nextInt(2, 9); left > 0; left--) {
        char producer = "aabbcx".charAt(random.nextInt(6));
        text.append(' ').append(producer);
        if (producer != 'x' && !open.add(producer) && random.nextInt(3) > 0) {
          open.remove(producer);
          text.append(random.nextBoolean() ? '+' : '-');
        }
        text.append(part < 2 && random.nextBoolean() ? "!" : "");
      }
      text.append(part < 2 ? " |" : "");
    }
    open.forEach(producer -> text.append(' ').append(producer).append('-'));
    return text + " x";
  }

  /// One topic on the nodes 1 and 2.
  private static final class History {
    private final ClusterFixture site;
    private final TopicPartition name;
    private final String text;
    private final Map<Character, List<Long>> open = new TreeMap<>();
    private final Set<Long> committed = new TreeSet<>();
    private final Set<Long> damaged = new TreeSet<>();

    History(ClusterFixture site, String topic, String text) {
      this.site = site;
      this.name = new TopicPartition(topic, 0);
      this.text = text;
    }

    void create(String policy) {
      var replicas =
          CreateTopicsRequest.CreatableReplicaAssignment.builder().brokerIds(List.of(1, 2));
      var setting =
          CreateTopicsRequest.CreatableTopicConfig.builder().name("cleanup.policy").value(policy);
      var topic =
          CreateTopicsRequest.CreatableTopic.builder()
              .name(name.topic())
              .numPartitions(-1)
              .replicationFactor((short) -1)
              .assignments(List.of(replicas.build()))
              .configs(List.of(setting.build()));
      var request = CreateTopicsRequest.builder().topics(List.of(topic.build())).build();
      site.run(
          () -> {
            try (BrokerClient client =
                new BrokerClient(site.host, site.cluster.node(1).address())) {
              BrokerClient.check(
                  client
                      .call(CreateTopicsResponse.class, ApiKey.CREATE_TOPICS, 7, request)
                      .topics()
                      .getFirst()
                      .errorCode());
            }
          });
    }

    LedPartition leader() {
      return site.cluster.node(1).server().orElseThrow().partitions().find(name).orElseThrow();
    }

    void play(int part) throws IOException {
      long nowMs = site.cluster.node(1).host().clock().wallMs();
      for (String word : text.split(" [|] ", -1)[part].split(" ", -1)) {
        char producer = word.charAt(0);
        long offset = leader().log().logEndOffset();
        List<Long> records = open.computeIfAbsent(producer, _ -> new ArrayList<>());
        if (word.contains("+") || word.contains("-")) {
          leader()
              .appendMarker(
                  new EndMarker(producer, (short) 0, 0, word.contains("+")), nowMs, (short) 1);
          committed.addAll(word.contains("+") ? records : List.of());
          records.clear();
        } else {
          RecordBatchBuilder batch = new RecordBatchBuilder();
          if (producer == 'x') {
            committed.add(offset);
          } else {
            batch.producer(producer, (short) 0, 0).transactional(true);
            records.add(offset);
          }
          leader()
              .appendRecords(batch.append(nowMs, new byte[] {(byte) offset}, new byte[1]).build());
        }
        if (word.endsWith("!")) {
          damaged.add(offset);
        }
      }
    }

    void damage() {
      SimulatedHost host = site.cluster.node(1).host();
      Path file = leader().log().path().resolve(LogNames.file(0, LogNames.LOG));
      byte[] bytes = host.disk().content(file).orElseThrow();
      for (BatchCursor batch = RecordBatches.over(ByteBuffer.wrap(bytes)); batch.next(); ) {
        if (damaged.contains(batch.baseOffset())) {
          bytes[batch.position() + batch.sizeInBytes() - 1]++;
        }
      }
      host.disk().tamper(file, Optional.of(bytes));
      site.simulation.run(host, "report", () -> leader().log().home().damages().add(name, 0));
    }

    List<Long> read() {
      List<Long> seen = new ArrayList<>();
      site.run(
          client -> {
            try (var records = client.topic(name.topic()).read().untilEnd()) {
              records.forEach(each -> seen.add(each.offset()));
            }
          });
      return seen;
    }

    void check() {
      assertThat(read())
          .as("%s at %s: %s", name, site.leader(name.topic()).name(), text)
          .isSubsetOf(committed)
          .containsAll(committed.stream().filter(each -> !damaged.contains(each)).toList());
    }
  }
}
