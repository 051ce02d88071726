package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.OneTopicCluster;
import io.millrace.storage.log.PartitionLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MovedProducersTest {
  @Test
  void aNewReplicaKnowsTheProducersOfDeletedRecords() {
    try (OneTopicCluster test = new OneTopicCluster(1, List.of(Path.of("/data")), Map.of())) {
      test.write();
      var before = log(test).activeProducers();
      long end = log(test).logEndOffset();
      test.run(client -> client.admin().topics().trim(Map.of(OneTopicCluster.NAME, end)));

      List<Integer> target = List.of(test.followers().getFirst().id());
      do {
        test.admin.reassign(OneTopicCluster.NAME, target);
        test.pass(Duration.ofSeconds(5));
      } while (!test.partition().replicas().equals(target));
      test.await(test.cluster::isWhole);

      assertThat(log(test).activeProducers()).isNotEmpty().isEqualTo(before);
    }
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
