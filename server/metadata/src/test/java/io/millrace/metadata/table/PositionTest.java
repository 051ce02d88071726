package io.millrace.metadata.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class PositionTest {
  /// Has offsets 0 and 1 of epoch 0, and 6 and 7 of epoch 2.
  private static final Position WITH_GAP =
      Position.START.withBatch(0, 0, 2).withGap(2, 2, 6).withBatch(2, 6, 8);

  private static List<Long> lacking(Position position, int epoch, long end) {
    return LongStream.range(0, end).filter(at -> !position.contains(epoch, at)).boxed().toList();
  }

  @Test
  void anEpochThatEndsAfterItsSuccessorsIsNotForgottenTooEarly() {
    Position position = Position.START;
    for (int epoch = 0; epoch < 4; epoch++) {
      position = position.withBatch(epoch, 10L * epoch, 10L * epoch + 10);
    }
    position = position.cutAt(5).withBatch(0, 5, 8);
    for (int epoch = 8; epoch < 20; epoch++) {
      position = position.withBatch(epoch, epoch, epoch + 1L);
      assertThat(lacking(position, 0, 8)).isEmpty();
    }
    assertThat(position.epochs()).hasSize(4);
  }

  @Test
  void aBatchInAGapLeavesTheRestOfItAndTheEnd() {
    assertThat(lacking(WITH_GAP, 2, 9)).containsExactly(2L, 3L, 4L, 5L, 8L);
    assertThat(lacking(WITH_GAP.withBatch(2, 3, 5), 2, 9)).containsExactly(2L, 5L, 8L);
    assertThat(lacking(WITH_GAP.withBatch(0, 3, 5), 0, 6)).containsExactly(2L, 5L);
  }

  @Test
  void aGapOutlivesItsEpochs() {
    Position later = WITH_GAP;
    for (int epoch = 3; epoch < 9; epoch++) {
      later = later.withBatch(epoch, epoch + 5, epoch + 6);
    }
    assertThat(lacking(later, 2, 8)).containsExactly(2L, 3L, 4L, 5L);
    assertThat(lacking(later.withBatch(2, 2, 6), 2, 8)).isEmpty();
  }

  @Test
  void aGapInADivergedLogLeavesOutTheRowsAtItsOffsets() {
    Position position = Position.START.withBatch(0, 0, 5).withGap(1, 2, 4).withBatch(1, 4, 5);
    assertThat(lacking(position, 0, 5)).isEmpty();
    assertThat(lacking(position, 1, 5)).containsExactly(2L, 3L);
  }

  @Test
  void aCutAndTheRecordKeepGaps() {
    Position cut = Position.of(WITH_GAP.cutAt(4).toRecord(0));
    assertThat(cut.gaps().all())
        .map(gap -> gap.firstOffset() + " to " + gap.endOffset())
        .containsExactly("2 to 4");
    assertThat(WITH_GAP.cutAt(2).gaps()).isEqualTo(Gaps.NONE);
  }

  @Test
  void theOldestOfTooManyGapsIsForgotten() {
    Position position = Position.START;
    for (long at = 0; at <= 2L * Gaps.MAX_GAPS; at += 2) {
      position = position.withGap(0, at, at + 1).withBatch(0, at + 1, at + 2);
    }
    assertThat(lacking(position, 0, 18)).containsExactly(2L, 4L, 6L, 8L, 10L, 12L, 14L, 16L);
  }
}
