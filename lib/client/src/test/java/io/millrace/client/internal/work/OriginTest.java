package io.millrace.client.internal.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.internal.group.CommitPosition;
import io.millrace.protocol.Uuid;
import org.junit.jupiter.api.Test;

final class OriginTest {
  private static final Uuid FIRST = new Uuid(1, 1);
  private static final Uuid SECOND = new Uuid(1, 2);
  private static final Uuid THIRD = new Uuid(1, 3);

  /// Otherwise a transaction's output would commit without these offsets, and be produced again
  /// after the restart.
  @Test
  void offsetsBeforeALostEndStillMeanSomething() {
    Origin origin = new Origin(FIRST, FIRST, new CommitPosition(FIRST, 150));
    assertThat(origin.isGone()).isFalse();
    assertThat(origin.inLog(121)).isEqualTo(121);
    assertThat(origin.inLog(160)).isEqualTo(150);
  }

  @Test
  void offsetsOfADeletedTopicMeanNothing() {
    assertThat(new Origin(FIRST, FIRST, null).isGone()).isFalse();
    assertThat(new Origin(FIRST, Uuid.ZERO, null).isGone()).isFalse();
    assertThat(new Origin(FIRST, SECOND, null).isGone()).isTrue();
    assertThat(new Origin(FIRST, FIRST, new CommitPosition(SECOND, 0)).isGone()).isTrue();
    assertThat(new Origin(FIRST, SECOND, new CommitPosition(FIRST, 150)).isGone()).isTrue();
  }

  /// Clusters reject commits for a deleted topic.
  @Test
  void aTopicThatWasMadeAnewTwiceIsTheLast() {
    assertThat(new Origin(FIRST, THIRD, new CommitPosition(SECOND, 0)).successor())
        .isEqualTo(THIRD);
    assertThat(new Origin(FIRST, THIRD, new CommitPosition(FIRST, 150)).successor())
        .isEqualTo(THIRD);
    assertThat(new Origin(FIRST, THIRD, null).successor()).isEqualTo(THIRD);
    assertThat(new Origin(FIRST, FIRST, new CommitPosition(SECOND, 0)).successor())
        .as("metadata of a node that has not heard of it")
        .isEqualTo(SECOND);
    assertThat(new Origin(FIRST, Uuid.ZERO, new CommitPosition(SECOND, 0)).successor())
        .isEqualTo(SECOND);
  }
}
