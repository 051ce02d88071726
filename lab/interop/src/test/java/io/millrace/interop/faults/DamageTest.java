package io.millrace.interop.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.interop.KafkaClients;
import io.millrace.interop.TestCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What consumers see when a node's files are corrupted, while it is stopped and while it runs.
@Timeout(600)
@Tag("interop")
final class DamageTest {
  /// Some 5 MB, in segments of 1 MB.
  private static final int RECORDS = 5_000;

  private static final Map<String, String> SMALL_SEGMENTS = Map.of("segment.bytes", "1048576");

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.with();

  enum Damage {
    BYTE_CHANGED,
    END_CUT,
    FILE_REMOVED
  }

  private static void damage(String topic, int node, int segment, Damage damage)
      throws IOException {
    Path file;
    try (var files = Files.list(CLUSTER.node(node).dataDirectory().resolve(topic + "-0"))) {
      file = files.filter(each -> each.toString().endsWith(".log")).sorted().toList().get(segment);
    }
    if (damage == Damage.FILE_REMOVED) {
      Files.delete(file);
      return;
    }
    try (var opened = new RandomAccessFile(file.toFile(), "rw")) {
      long middle = opened.length() / 2;
      if (damage == Damage.END_CUT) {
        opened.setLength(middle);
      } else {
        opened.seek(middle);
        int before = opened.read();
        opened.seek(middle);
        opened.write(before ^ 4);
      }
    }
  }

  /// Returns the values, which are all different.
  private static List<String> write(String topic) throws Exception {
    var random = new SplittableRandom(7);
    var values = new ArrayList<String>();
    try (var producer = CLUSTER.clients().producer("acks", "all")) {
      for (int i = 0; i < RECORDS; i++) {
        String value = i + " " + Long.toHexString(random.nextLong()).repeat(60);
        values.add(value);
        var _ = producer.send(new ProducerRecord<>(topic, value));
      }
    }
    return values;
  }

  private static List<String> read(String topic) {
    return CLUSTER.clients().readAll(topic).stream().map(ConsumerRecord::value).toList();
  }

  @ParameterizedTest
  @EnumSource
  void whatAnotherReplicaHasIsNotLost(Damage damage) throws Exception {
    String topic = "copied-" + damage;
    CLUSTER.createTopic(topic, List.of(List.of(1, 2, 3)), SMALL_SEGMENTS);
    List<String> written = write(topic);

    damage(topic, 1, 1, damage);
    assertThat(read(topic)).isEqualTo(written);

    CLUSTER.node(1).stop();
    damage(topic, 1, 2, damage);
    CLUSTER.start(1);
    CLUSTER.awaitWhole(topic);
    CLUSTER
        .admin()
        .electLeaders(ElectionType.PREFERRED, Set.of(new TopicPartition(topic, 0)))
        .all()
        .get();
    KafkaClients.await("node 1 leads", () -> CLUSTER.view().leader(topic, 0) == 1);
    assertThat(read(topic)).isEqualTo(written);
  }

  @ParameterizedTest
  @EnumSource
  void whatNobodyHasIsSkipped(Damage damage) throws Exception {
    String topic = "alone-" + damage;
    CLUSTER.createTopic(topic, List.of(List.of(2)), SMALL_SEGMENTS);
    List<String> written = write(topic);

    CLUSTER.node(2).stop();
    damage(topic, 2, 1, damage);
    CLUSTER.start(2);
    CLUSTER.awaitWhole(topic);
    damage(topic, 2, 3, Damage.BYTE_CHANGED);

    List<ConsumerRecord<String, String>> left = CLUSTER.clients().readAll(topic);
    assertThat(left).hasSizeBetween(RECORDS / 2, RECORDS - 2);
    assertThat(left).allMatch(record -> record.value().equals(written.get((int) record.offset())));
    assertThat(left.getLast().offset()).isEqualTo(RECORDS - 1);
    try (var producer = CLUSTER.clients().producer()) {
      assertThat(producer.send(new ProducerRecord<>(topic, "next")).get().offset())
          .isEqualTo(RECORDS);
    }
  }
}
