package io.millrace.ops.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.admin.GroupSummary;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class GroupCensusTest {
  @Test
  void aGroupWithUnknownOffsetsIsNotTakenForOneThatDoesNotRead() {
    GroupCensus.Row reader = row("reader", true, Map.of("orders", GroupCensus.TopicLag.NONE));
    List<GroupCensus.Row> rows =
        List.of(row("loading", false, Map.of()), row("other", true, Map.of()), reader);

    GroupCensus readers = new GroupCensus(rows, List.of()).readers();

    assertThat(readers.rows()).containsExactly(reader);
    assertThat(readers.gaps()).containsExactly("the offsets of group loading could not be fetched");
  }

  private static GroupCensus.Row row(
      String id, boolean hasOffsets, Map<String, GroupCensus.TopicLag> topics) {
    return new GroupCensus.Row(
        new GroupSummary(id, "classic", "Empty"), 0, new TreeMap<>(topics), hasOffsets);
  }
}
