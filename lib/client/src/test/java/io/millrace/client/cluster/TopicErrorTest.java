package io.millrace.client.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.StoppedClock;
import io.millrace.host.Net;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class TopicErrorTest {
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final StoppedClock clock = new StoppedClock();
  private final TopicError missing =
      new TopicError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, PATIENCE, clock);

  private boolean isFinalAfter(Duration pause, int witness, int nodes) {
    clock.sleep(pause);
    missing.confirm(new Net.Endpoint("node", witness), nodes, clock);
    return missing.isFinal();
  }

  @Test
  void aMinorityCannotCallATopicMissing() {
    assertThat(isFinalAfter(Duration.ZERO, 1, 5)).isFalse();
    assertThat(isFinalAfter(PATIENCE, 2, 5)).isFalse();
    assertThat(isFinalAfter(PATIENCE, 1, 5)).isFalse();
    assertThat(isFinalAfter(Duration.ZERO, 3, 5)).isTrue();
  }

  @Test
  void aSingleNodeHasToRepeatItself() {
    assertThat(isFinalAfter(Duration.ZERO, 1, 1)).isFalse();
    assertThat(isFinalAfter(PATIENCE, 1, 1)).isTrue();
  }

  @Test
  void theOnlyNodeWithinReachIsBelievedInTheEnd() {
    assertThat(isFinalAfter(Duration.ofSeconds(10), 1, 3)).isFalse();
    assertThat(isFinalAfter(PATIENCE, 1, 3)).isTrue();
  }

  @Test
  void aRefusalIsFinalAtOnce() {
    assertThat(new TopicError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, PATIENCE, clock).isFinal())
        .isTrue();
  }
}
