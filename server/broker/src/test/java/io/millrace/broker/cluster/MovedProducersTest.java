package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.OneTopicCluster;
import io.millrace.storage.log.PartitionLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MovedProducersTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aNewReplicaKnowsTheProducersOfDeletedRecords(int keptBatches) {
    try (OneTopicCluster test = new OneTopicCluster(1, List.of(Path.of("/data")), Map.of())) {
      test.write();
      List<Long> before = remembered(test);
      long end = before.reversed().get(keptBatches) + 1;
      trimAndMove(test, end);

      assertThat(remembered(test)).isEqualTo(before);
    }
  }

  @Test
  void theLogMayStartInTheMiddleOfABatch() {
    try (OneTopicCluster test = new OneTopicCluster(1, List.of(Path.of("/data")), Map.of())) {
      test.write();
      long end = log(test).logEndOffset();
      test.run(
          client -> {
            var topic = client.topic(OneTopicCluster.NAME.topic());
            for (int i = 0; i < 5; i++) {
              var _ = topic.sendAsync("key", "value");
            }
            topic.send("key", "value");
          });
      List<Long> before = remembered(test);
      long start =
          LongStream.range(end, log(test).logEndOffset())
                  .filter(each -> !before.contains(each))
                  .max()
                  .orElseThrow()
              + 1;
      trimAndMove(test, start);

      assertThat(remembered(test)).isEqualTo(before);
    }
  }

  private static void trimAndMove(OneTopicCluster test, long start) {
    test.run(client -> client.admin().topics().trim(Map.of(OneTopicCluster.NAME, start)));
    List<Integer> target = List.of(test.followers().getFirst().id());
    do {
      test.admin.reassign(OneTopicCluster.NAME, target);
      test.pass(Duration.ofSeconds(5));
    } while (!test.partition().replicas().equals(target));
    test.await(test.cluster::isWhole);
  }

  /// The last offsets of the batches whose retries the leader recognizes.
  private static List<Long> remembered(OneTopicCluster test) {
    List<Long> offsets = new ArrayList<>();
    log(test)
        .forEachProducer(
            each ->
                IntStream.range(0, each.batchCount())
                    .forEach(i -> offsets.add(each.lastOffsetAt(each.slot(i)))));
    return offsets;
  }

  private static PartitionLog log(OneTopicCluster test) {
    return test.leader()
        .server()
        .orElseThrow()
        .partitions()
        .find(OneTopicCluster.NAME)
        .orElseThrow()
        .log();
  }
}
