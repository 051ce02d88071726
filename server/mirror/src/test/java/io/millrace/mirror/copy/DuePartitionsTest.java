package io.millrace.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DuePartitionsTest {
  private static final long SECOND = 1_000_000_000;

  private final List<Integer> all = IntStream.range(0, 20_000).boxed().toList();
  private final DuePartitions<Integer> due = new DuePartitions<>();

  @BeforeEach
  void lookAtAll() {
    assertThat(due.areAllDue(all, ClusterImage.EMPTY, 0)).isTrue();
    assertThat(due.takeAll(all, ClusterImage.EMPTY, 0)).isSameAs(all);
  }

  @Test
  void aMarkedPartitionIsDueOnce() {
    due.markActive(7);
    due.markActive(7);

    assertThat(due.takeActive()).containsExactly(7);
    assertThat(due.takeActive()).isEmpty();
  }

  @Test
  void manyIdlePartitionsAreDueOnceASecond() {
    ClusterImage later = ClusterImage.of(9, 1, List.of());

    assertThat(due.areAllDue(all, later, SECOND - 1)).isFalse();
    assertThat(due.areAllDue(all, later, SECOND + 1)).isTrue();
  }

  @Test
  void allAreDueAfterAChangeOfTheAssignmentOrATopic() {
    var topic = TopicRecord.builder().name("a").topicId(new Uuid(1, 2)).build();

    assertThat(due.areAllDue(all.subList(0, 5), ClusterImage.EMPTY, 1)).isTrue();
    assertThat(due.areAllDue(all, ClusterImage.of(9, 1, List.of(topic)), 1)).isTrue();
  }
}
