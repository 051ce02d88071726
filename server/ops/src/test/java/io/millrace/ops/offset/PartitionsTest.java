package io.millrace.ops.offset;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.cluster.TopicView;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PartitionsTest {
  private static TopicView.Partition led(int leader) {
    return new TopicView.Partition(leader, 0, List.of(1), List.of());
  }

  /// Listing the offsets of a partition without a leader would time out after 30 seconds.
  @Test
  void whatNobodyLeadsIsNotAskedFor() {
    TopicView topic =
        new TopicView("orders", new Uuid(1, 2), false, List.of(led(1), led(-1), led(0)));
    assertThat(Partitions.of(topic)).hasSize(3);
    assertThat(Partitions.withLeader(List.of(topic)))
        .containsExactly(new TopicPartition("orders", 0), new TopicPartition("orders", 2));
  }
}
