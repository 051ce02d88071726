package io.millrace.metadata.controller.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.Impairment;
import io.millrace.metadata.Partition;
import io.millrace.metadata.controller.Clusters;
import io.millrace.metadata.controller.SeededEntropy;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.partition.CancelMoves;
import io.millrace.metadata.controller.partition.Move;
import io.millrace.metadata.controller.partition.StartMoves;
import io.millrace.metadata.record.BrokerRegistrationChangeRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Moves from broker 1 to broker 2, which has two disks.
final class MoveTargetsTest {
  private static final Uuid FIRST = new Uuid(8, 1);
  private static final Uuid SECOND = new Uuid(8, 2);

  private final SeededEntropy entropy = new SeededEntropy(1);
  private ClusterImage image = Clusters.single();

  @BeforeEach
  void create() {
    run(Clusters.create(Clusters.topic("a", 3, 1)));
    RegisterBroker usual = Clusters.broker(2, "");
    run(
        new RegisterBroker(
            2, usual.incarnationId(), usual.endpoints(), Optional.empty(), List.of(FIRST, SECOND)));
  }

  private void run(Command<?> command) {
    image = Clusters.after(image, entropy, command);
  }

  private static Move move(int index, Map<Integer, Uuid> directories) {
    return new Move(
        new TopicPartition("a", index), List.of(1), List.of(2), Move.Goal.DRAIN, 0, directories);
  }

  private List<Partition> partitions() {
    return IntStream.range(0, 3).mapToObj(index -> Clusters.partition(image, "a", index)).toList();
  }

  private void fillSecond() {
    List<DirectoryStatus> states =
        List.of(
            new DirectoryStatus(FIRST, 1, Impairment.NONE),
            new DirectoryStatus(SECOND, 1, Impairment.NO_COPIES));
    image =
        Clusters.apply(
            image,
            List.of(
                BrokerRegistrationChangeRecord.builder()
                    .brokerId(2)
                    .brokerEpoch(image.broker(2).orElseThrow().epoch())
                    .directoryStates(DirectoryStatus.toMessages(states))
                    .build()));
  }

  private void startMoves() {
    run(
        new StartMoves(
            List.of(move(0, Map.of(2, SECOND)), move(1, Map.of(2, SECOND)), move(2, Map.of()))));
  }

  @Test
  void aMoveTakesItsPlannedDirectory() {
    startMoves();

    assertThat(partitions())
        .extracting(each -> each.directory(2))
        .containsExactly(SECOND, SECOND, FIRST);
  }

  @Test
  void aDirectoryThatHasFilledSinceThePlanIsLeftOut() {
    fillSecond();

    startMoves();

    assertThat(partitions()).extracting(each -> each.directory(2)).containsOnly(FIRST);
  }

  @Test
  void onlyTheMovesToADiskThatStaysFullAreCancelled() {
    startMoves();
    fillSecond();
    BrokerWatch watch = new BrokerWatch();
    watch.observe(image, Map.of(), 0);
    watch.observe(image, Map.of(), 9);
    Duration quiet = Duration.ofNanos(10);
    assertThat(watch.isUnableToCopyFor(2, SECOND, quiet, 9)).isFalse();

    run(new CancelMoves(to -> watch.isUnableToCopyFor(to.broker(), to.directory(), quiet, 10)));

    assertThat(partitions())
        .extracting(Partition::isReassigning)
        .containsExactly(false, false, true);
  }
}
