package io.millrace.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.mirror.remote.GroupQueries.Group;
import io.millrace.mirror.remote.GroupQueries.Position;
import io.millrace.protocol.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OffsetTrendsTest {
  private static final TopicPartition NAME = new TopicPartition("t", 0);

  /// `-` has no offset, and `5m` has members.
  private static GroupOffsets offsets(String text) {
    GroupOffsets offsets = new GroupOffsets();
    if (!text.equals("-")) {
      offsets.put(
          new Group("g", 1, false, text.endsWith("m"), false),
          NAME,
          new Position(Long.parseLong(text.replace("m", "")), -1, null));
    }
    return offsets;
  }

  private static String text(GroupOffsets offsets) {
    return offsets.byGroup().values().stream()
        .flatMap(each -> each.values().stream())
        .map(each -> Long.toString(each.offset()))
        .findAny()
        .orElse("-");
  }

  /// A round, and the commits after the last one, are written as `source/local`. A third part is
  /// what the copy has reached.
  @ParameterizedTest
  @CsvSource({
    "a copy that lags, 9/2/5, -/5",
    "a reset during a round, 9/2/- 1/2/9, -/1",
    "our coordinator was away, 5/5 7/- 7/5, -/7",
    "theirs was away, 5/5 -/9 5/9, 9/-",
    "the last commit before a move, 5m/5 6m/9 7/9, 9/-",
    "a member here that is behind, 900/5m 900/6m, -/-",
    "a first copy, 5/-, -/5",
    "a reset at the source, 5/5 1/5, -/1",
    "a reset here, 5/5 5/1, 1/-",
    "a group that has started over at the source, -/9 2m/9, -/2",
    "a new steward that sees members, 2m/9, -/2",
    "a new steward that sees none, 2/9, -/-",
    "a group that is new here, -/3m, 3/-",
    "progress after a write-back, 5/6m 6/7, 7/-",
    "a write-back that has failed, 5/5 5/7 5/7, 7/-",
    "a copy that has failed, 5/5 1/5 1/5, -/1",
    "a group that moved during a round, 5m/5 6m/9, -/-",
    "a group that was deleted at the source, 5/5 -/5, -/-"
  })
  void theOffsetOfTheClusterAtWorkIsKept(String story, String rounds, String commits) {
    OffsetTrends trends = new OffsetTrends();
    String last = "";
    for (String round : rounds.split(" ", -1)) {
      String[] sides = round.split("/", -1);
      OffsetTrends.Changes changes =
          trends.next(
              offsets(sides[0]), offsets(sides[1]), offsets(sides[sides.length > 2 ? 2 : 0]));
      last = text(changes.source()) + "/" + text(changes.local());
    }
    assertThat(last).as(story).isEqualTo(commits);
  }
}
