package io.millrace.coordinator.transaction;

import static io.millrace.coordinator.transaction.TransactionFixture.A;
import static io.millrace.coordinator.transaction.TransactionFixture.B;
import static io.millrace.coordinator.transaction.TransactionFixture.done;
import static io.millrace.coordinator.transaction.TransactionFixture.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.Answer;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// `__transaction_state` has lost its last records.
final class LostStateTest {
  private static final long PRODUCER = 1_000;
  private static final Outcome UNKNOWN = refused(ErrorCode.INVALID_PRODUCER_ID_MAPPING);

  private final TransactionFixture test = new TransactionFixture();

  private void loseFrom(int offset) {
    test.shard.lose(offset, test.shard.log().size());
    test.shard.lossEnd = test.shard.log().size();
    test.shard.reload();
  }

  /// Commits one transaction and begins the next. Everything after the decision is lost.
  private void loseAllAfterCommit(int version) {
    test.init();
    test.add(PRODUCER, 0, A);
    test.end(version, PRODUCER, 0, true);
    int afterDecision = test.shard.log().size();
    test.finish();
    test.add(PRODUCER, version == 2 ? 1 : 0, A);
    loseFrom(afterDecision);
    test.shard.advance(Duration.ZERO);
    test.runFollowUps();
  }

  @Test
  void aCommitWithoutEpochsIsNotRepeatedOverTheNextTransaction() {
    loseAllAfterCommit(0);
    assertThat(test.endings).isEmpty();
    assertThat(test.end(0, PRODUCER, 0, true)).isEqualTo(UNKNOWN);
  }

  @Test
  void aCommitWithEpochsGetsItsMarkersBeforeTheProducerIsFenced() {
    loseAllAfterCommit(2);
    assertThat(test.endings).singleElement().matches(ending -> ending.marker().isCommit());
    test.finish();
    assertThat(test.add(PRODUCER, 1, B)).isEqualTo(UNKNOWN);
  }

  @Test
  void aProducerCannotCommitThePartOfItsTransactionThatTheCoordinatorKnows() {
    test.init();
    test.add(PRODUCER, 0, A);
    int afterFirst = test.shard.log().size();
    test.add(PRODUCER, 0, B);
    loseFrom(afterFirst);
    Answer<Outcome> early = test.askEnd(2, PRODUCER, 0, true);
    test.shard.advance(TransactionMachine.MAX_WAIT);
    assertThat(test.shard.result(early)).isEqualTo(refused(ErrorCode.CONCURRENT_TRANSACTIONS));
    assertThat(test.end(2, PRODUCER, 0, true)).isEqualTo(UNKNOWN);
  }

  @Test
  void anIdThatWasUsedAfterTheLossSurvivesTheNextLoad() {
    test.init();
    loseFrom(test.shard.log().size());
    test.shard.advance(Duration.ZERO);
    assertThat(test.init()).isEqualTo(done(PRODUCER + 1, 0));
    test.shard.reload();
    test.shard.advance(Duration.ZERO);
    assertThat(test.add(PRODUCER + 1, 0, A)).isEqualTo(Outcome.DONE);
  }
}
