package io.millrace.coordinator.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.coordinator.lag.LagVerdict.Cause;
import io.millrace.protocol.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Each cause of lag is recognized by its symptoms; groups that keep up have none.
class LagVerdictTest {
  private static final long NOW = 1_000_000_000;

  /// A group of three members whose three partitions each have 1,000 records of the last minute.
  private final TreeMap<TopicPartition, PartitionLag> partitions = new TreeMap<>();

  private final List<Dropout> dropouts = new ArrayList<>();
  private String state = "Stable";
  private int members = 3;
  private boolean isReadFromOutside;
  private Optional<Speed> speed = Optional.of(new Speed(1_000, 500));

  LagVerdictTest() {
    for (int i = 0; i < 3; i++) {
      wait(i, 1_000, 60);
    }
  }

  private void wait(int partition, long records, double seconds) {
    partitions.put(
        new TopicPartition("t", partition),
        new PartitionLag(5_000, 5_000 + records, 5_000 + records, OptionalDouble.of(seconds), 100));
  }

  private void waitEverywhere(long records, double seconds) {
    partitions.keySet().stream().toList().forEach(each -> wait(each.partition(), records, seconds));
  }

  private LagVerdict verdict() {
    return LagVerdict.of(
        new LagFacts("g", state, members, isReadFromOutside, dropouts, partitions, speed, NOW));
  }

  @Test
  void handlersAreTooSlow() {
    assertThat(verdict().cause()).isEqualTo(Cause.SLOW_HANDLERS);
    assertThat(verdict().what()).contains("1,000 records/s arrive, 500 are consumed");
  }

  @Test
  void membersAreTooFewOrTooMany() {
    members = 2;
    assertThat(verdict().cause()).isEqualTo(Cause.TOO_FEW_MEMBERS);
    members = 5;
    assertThat(verdict().cause()).isEqualTo(Cause.TOO_FEW_PARTITIONS);
    assertThat(verdict().what()).contains("2 of 5 members have no partition");
  }

  @Test
  void nobodyConsumes() {
    members = 0;
    state = "Empty";
    speed = Optional.of(new Speed(1_000, 0));
    assertThat(verdict().cause()).isEqualTo(Cause.NOBODY_CONSUMES);
    speed = Optional.empty();
    assertThat(verdict().cause()).isEqualTo(Cause.NOBODY_CONSUMES);
  }

  @Test
  void aClientThatIsNoMemberMayBeSlowToo() {
    members = 0;
    state = "Empty";
    isReadFromOutside = true;
    assertThat(verdict().cause()).isEqualTo(Cause.SLOW_HANDLERS);
  }

  @Test
  void membersDropOutAgainAndAgain() {
    dropouts.add(new Dropout("app/10.0.0.1", Rebalances.Cause.POLL_TIMEOUT, NOW - 700_000));
    dropouts.add(new Dropout("app/10.0.0.1", Rebalances.Cause.POLL_TIMEOUT, NOW - 90_000));
    assertThat(verdict().cause()).isEqualTo(Cause.SLOW_HANDLERS);
    dropouts.add(new Dropout("app/10.0.0.1", Rebalances.Cause.LEFT, NOW - 80_000));
    assertThat(verdict().cause()).isEqualTo(Cause.SLOW_HANDLERS);
    dropouts.add(new Dropout("app/10.0.0.2", Rebalances.Cause.POLL_TIMEOUT, NOW - 12_000));
    assertThat(verdict().cause()).isEqualTo(Cause.MEMBERS_DROP_OUT);
    assertThat(verdict().what())
        .contains("2 times in ten minutes", "app/10.0.0.2, 12 s ago", "max.poll.interval.ms");
  }

  @Test
  void anOpenTransactionHoldsReadersBack() {
    partitions.put(
        new TopicPartition("t", 1), new PartitionLag(50, 400, 50, OptionalDouble.of(40), 10));
    assertThat(verdict().cause()).isEqualTo(Cause.OPEN_TRANSACTION);
    assertThat(verdict().what()).contains("t-1", "offset 50");
  }

  @Test
  void theGroupRebalances() {
    state = "PreparingRebalance";
    assertThat(verdict().cause()).isEqualTo(Cause.REBALANCING);
  }

  @Test
  void aStreamsGroupWaitsForTopics() {
    state = "NotReady";
    assertThat(verdict().what()).contains("topics of its topology are missing");
  }

  @Test
  void onePartitionHasMostOfIt() {
    wait(2, 100_000, 60);
    assertThat(verdict().cause()).isEqualTo(Cause.ONE_PARTITION);
    assertThat(verdict().partition()).contains(new TopicPartition("t", 2));
  }

  @Test
  void producersSendSmallBatches() {
    partitions.replaceAll(
        (_, waiting) ->
            new PartitionLag(
                waiting.committed(),
                waiting.end(),
                waiting.lastStableOffset(),
                waiting.seconds(),
                3));
    assertThat(verdict().cause()).isEqualTo(Cause.SLOW_HANDLERS);
    speed = Optional.of(new Speed(20_000, 15_000));
    assertThat(verdict().cause()).isEqualTo(Cause.SMALL_BATCHES);
    assertThat(verdict().what()).contains("batches of 3 records");
  }

  @Test
  void aGroupCatchesUp() {
    speed = Optional.of(new Speed(1_000, 2_000));
    assertThat(verdict().cause()).isEqualTo(Cause.CATCHING_UP);
    assertThat(verdict().what()).contains("in about 3 s");
  }

  @Test
  void theSpeedIsNotKnownAtTheFirstLook() {
    speed = Optional.empty();
    assertThat(verdict().cause()).isEqualTo(Cause.NOT_KNOWN_YET);
  }

  @Test
  void whoHasReadAllIsFine() {
    waitEverywhere(0, 0);
    members = 0;
    assertThat(verdict().cause()).isEqualTo(Cause.NONE);
  }

  @Test
  void whatHasJustComeIsNoLag() {
    waitEverywhere(50_000, 4.9);
    speed = Optional.of(new Speed(10_000, 0));
    assertThat(verdict().cause()).isEqualTo(Cause.NONE);
    members = 0;
    isReadFromOutside = true;
    assertThat(verdict().cause()).isEqualTo(Cause.NONE);
  }
}
