package io.millrace.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MovesTest {
  @Test
  void movesFollowersToTheFreeNodeAndReplacesOnlyCompletedMoves() {
    var moves = new Moves(List.of(1, 2, 3), 2);
    var initial = List.of(List.of(1, 2), List.of(2, 3), List.of(3, 1));

    assertThat(moves.advance(initial)).isEqualTo(Map.of(0, List.of(1, 3), 1, List.of(2, 1)));
    assertThat(moves.advance(initial)).as("stale metadata").isEmpty();
    assertThat(moves.advance(List.of(List.of(1, 3, 2), List.of(2, 1), List.of(3, 1))))
        .isEqualTo(Map.of(2, List.of(3, 2)));
    assertThat(moves.advance(List.of(List.of(1, 3, 2), List.of(2, 1), List.of(3, 2))))
        .isEqualTo(Map.of(1, List.of(2, 3)));
    assertThat(moves.completed()).isEqualTo(2);
  }
}
