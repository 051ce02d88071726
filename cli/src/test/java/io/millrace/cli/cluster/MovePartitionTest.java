package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.TopicPartition;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class MovePartitionTest {
  @Test
  void aCancelIsRefusedIfOnlyNewReplicasAreInSync() throws IOException {
    TopicPartition partition = new TopicPartition("orders", 0);
    MovePartition.requireOldReplica(partition, List.of(3, 4), List.of(1, 3));
    MovePartition.requireOldReplica(partition, List.of(3, 4), List.of());

    assertThatThrownBy(() -> MovePartition.requireOldReplica(partition, List.of(3, 4), List.of(3)))
        .hasMessageContaining("only its new replicas [3] are in sync");
  }
}
