package io.millrace.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.TestShard;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Transactional ids at the limit of their heap.
class TransactionBudgetTest {
  private static final long LIMIT = 100_000;
  private static final Outcome FULL = TransactionFixture.refused(ErrorCode.POLICY_VIOLATION);

  private final TransactionFixture fixture = new TransactionFixture();
  private final TestShard<TransactionMachine> shard = fixture.shard;

  private Outcome init(String id) {
    return shard.result(fixture.askInit(id, 900_000, -1, -1));
  }

  private void fill() {
    shard.budget.limitTo("transaction.state.max.bytes", LIMIT);
    for (int i = 0; !init("job-" + i).equals(FULL); i++) {
      assertThat(shard.budget.usedBytes()).isLessThan(LIMIT);
      shard.advance(Duration.ofSeconds(1));
    }
  }

  private void makeRoom() {
    shard.submit((machine, now) -> machine.makeRoom(now));
  }

  @Test
  void newIdsAreRefusedWhileOthersGoOn() {
    Outcome.Done producer = (Outcome.Done) fixture.init();
    fill();
    assertThat(init("job-0")).isInstanceOf(Outcome.Done.class);
    assertThat(fixture.add(producer.producerId(), 0, TransactionFixture.A)).isEqualTo(Outcome.DONE);
    TopicPartition[] many =
        IntStream.range(0, 1_000)
            .mapToObj(i -> new TopicPartition("a", i))
            .toArray(TopicPartition[]::new);
    assertThat(fixture.add(producer.producerId(), 0, many)).isEqualTo(FULL);
    assertThat(fixture.end(2, producer.producerId(), 0, true)).isInstanceOf(Outcome.Done.class);
    fixture.finish();
    assertThat(shard.budget.refusals()).isEqualTo(2);
    assertThat(shard.replay().heapBytes()).isEqualTo(shard.budget.usedBytes());
  }

  @Test
  void onlyIdsThatWereUnusedForLongMakeRoomAndTheOldestFirst() {
    fill();
    makeRoom();
    assertThat(shard.budget.evictions()).isZero();
    shard.advance(Duration.ofHours(2));
    init("job-0");
    makeRoom();
    assertThat(shard.machine().hardState())
        .containsKeys("job-0", "job-20")
        .doesNotContainKeys("job-1", "job-2");
    assertThat(init("new")).isInstanceOf(Outcome.Done.class);
  }
}
