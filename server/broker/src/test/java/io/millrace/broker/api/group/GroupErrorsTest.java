package io.millrace.broker.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.message.ErrorCode;
import org.junit.jupiter.api.Test;

final class GroupErrorsTest {
  /// The errors that KafkaConsumer acts on after a SyncGroup; all others end its poll.
  @Test
  void membersJoinAgainWhileTheirGroupIsLoaded() {
    assertThat(GroupErrors.ofSync(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS))
        .isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    for (ErrorCode known :
        new ErrorCode[] {ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_NOT_AVAILABLE}) {
      assertThat(GroupErrors.ofSync(known)).isEqualTo(known);
    }
  }
}
