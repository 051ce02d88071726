package io.millrace.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.TestShard;
import io.millrace.coordinator.group.consumer.ConsumerShard;
import io.millrace.coordinator.share.ShareStateCommand.Initialize;
import io.millrace.coordinator.share.ShareStateCommand.Read;
import io.millrace.coordinator.share.ShareStateCommand.Write;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.protocol.ExpectedOffset;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.message.ErrorCode;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ShareStateMachineTest {
  private static final int OFFSETS = 80;

  private final ConsumerShard cluster = new ConsumerShard();
  private TestShard<ShareStateMachine> shard = newShard();
  private final SharePartitionKey key;

  ShareStateMachineTest() {
    cluster.createTopic("t", 1);
    key = new SharePartitionKey("a:b", cluster.topicId("t"), 0);
  }

  private TestShard<ShareStateMachine> newShard() {
    return new TestShard<>(context -> new ShareStateMachine(context, cluster::image));
  }

  private StateResult read(int leaderEpoch) {
    return shard.ask(new Read(key, leaderEpoch));
  }

  private ErrorCode write(StateEpochs epochs, long start, StateRange... ranges) {
    return shard.ask(new Write(key, epochs, start, List.of(ranges), StateMarks.NONE)).error();
  }

  @Test
  void theCoordinatorKeyIsParsedFromItsEnd() {
    assertThat(SharePartitionKey.parse(key.coordinatorKey())).contains(key);
    for (String invalid :
        List.of(
            "",
            ":",
            "g",
            "g:0",
            "g:x:0",
            ":" + key.topicId() + ":0",
            "g:" + key.topicId() + ":x")) {
      assertThat(SharePartitionKey.parse(invalid)).as(invalid).isEmpty();
    }
  }

  @Test
  void outdatedWritersAreFenced() {
    assertThat(read(1).error()).isEqualTo(ErrorCode.INVALID_REQUEST);
    shard.ask(new Initialize(key, 0, -1));
    StateEpochs old = read(1).epochs();
    StateEpochs current = read(2).epochs();
    assertThat(write(old, 5)).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    assertThat(read(1).error()).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    assertThat(write(current, 5)).isEqualTo(ErrorCode.NONE);

    StateEpochs reopened = current.withGeneration(current.generation() + 1);
    assertThat(write(reopened, -1, StateRange.fresh(2, 2))).isEqualTo(ErrorCode.NONE);
    assertThat(write(current, 5, StateRange.finished(2, 2)))
        .as("a late write")
        .isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
    shard.ask(new Initialize(key, 0, -1));
    assertThat(read(2).startOffset()).isEqualTo(2);

    shard.ask(new Initialize(key, 7, 1));
    assertThat(write(reopened, 9)).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
    assertThat(write(read(2).epochs(), 3)).isEqualTo(ErrorCode.NONE);
    assertThat(shard.ask(new Initialize(key, 7, 1)).error())
        .as("a late duplicate")
        .isEqualTo(ErrorCode.NONE);
    assertThat(shard.ask(new Initialize(key, 6, 0)).error())
        .isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
    assertThat(read(2).startOffset()).isEqualTo(3);
    assertThat(read(2).ranges()).isEmpty();
  }

  @Test
  void aConditionalResetIsSkippedIfTheStartOffsetHasChanged() {
    shard.ask(new Initialize(key, 1, 8));

    assertThat(shard.ask(new Initialize(key, 2, 5, 3)).error()).isEqualTo(ErrorCode.NONE);
    shard.ask(new Initialize(key, 3, 5, ExpectedOffset.NONE));
    assertThat(read(1).startOffset()).isEqualTo(8);

    shard.ask(new Initialize(key, 4, 5, 8));
    assertThat(read(1).startOffset()).isEqualTo(5);
  }

  @Test
  void marksOnlyGrowAndOutlivePruning() throws Exception {
    shard.ask(new Initialize(key, 0, 0));
    StateEpochs epochs = read(1).epochs();
    for (StateMarks marks : List.of(new StateMarks(7, 0), new StateMarks(3, 9), StateMarks.NONE)) {
      shard.ask(new Write(key, epochs, -1, List.of(), marks));
    }
    shard.reload();
    assertThat(read(1).marks()).isEqualTo(new StateMarks(7, 9));
    shard.lose(0, (int) Pruning.run(shard, true));
    shard.reload();
    assertThat(read(1).marks()).isEqualTo(new StateMarks(7, 9));
    shard.ask(new Initialize(key, 1, 0));
    assertThat(read(1).marks()).isEqualTo(StateMarks.NONE);
  }

  @Test
  void theStateOfAPurgedTopicEndsAtOnce() {
    shard.ask(new Initialize(key, 0, 7));
    ClusterImage before = cluster.image();
    cluster.createTopic("other", 1);
    cluster.deleteTopic("other");
    shard.onMetadata(ImageDelta.between(before, cluster.image()));
    assertThat(shard.machine().hardState()).containsOnlyKeys(key);

    cluster.deleteTopic("t");
    shard.onMetadata(ImageDelta.between(before, cluster.image()));
    shard.reload();
    assertThat(shard.machine().hardState()).isEmpty();
  }

  @Test
  void newStateNeedsAPartitionAndMemory() {
    assertThat(
            shard.ask(new Initialize(new SharePartitionKey("g", key.topicId(), 1), 0, -1)).error())
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    shard.budget.limitTo("the budget", 100);
    assertThat(shard.ask(new Initialize(key, 0, -1)).message()).contains("the budget is 100");
    assertThat(shard.log()).isEmpty();
  }

  /// Batches are tiny, so that pruning repeats the state in several records. It may be interrupted
  /// after any of them.
  @Test
  void theStateIsTheFurthestOfEachOffsetThroughPruningAndCrashes() throws Exception {
    for (long seed = 0; seed < 60L * Integer.getInteger("millrace.rounds", 1); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      shard = newShard();
      shard.maxBatchBytes = 400;
      shard.ask(new Initialize(key, 1, 0));
      StateRange[] model = new StateRange[OFFSETS];
      Arrays.setAll(model, offset -> StateRange.fresh(offset, offset));
      for (int step = 0; step < 60; step++) {
        change(random, model);
        if (random.nextInt(8) == 0) {
          prune(random);
        }
        assertThat(offsetsOf(read(0))).as("seed %d, step %d", seed, step).containsExactly(model);
      }
    }
  }

  private void change(SplittableRandom random, StateRange[] model) {
    StateEpochs epochs = read(0).epochs();
    int first = random.nextInt(OFFSETS - 6);
    int last = first + random.nextInt(6);
    short count = (short) (1 + random.nextInt(4));
    StateRange range =
        switch (random.nextInt(8)) {
          case 0 -> StateRange.fresh(first, last);
          case 1 -> new StateRange(first, last, StateRange.Status.REJECTED, (short) 1, 0);
          case 2, 3 ->
              new StateRange(first, last, StateRange.Status.AVAILABLE, count, random.nextInt(3));
          default -> StateRange.finished(first, last);
        };
    boolean reopens = range.deliveryCount() == 0;
    assertThat(write(epochs.withGeneration(epochs.generation() + (reopens ? 1 : 0)), -1, range))
        .isEqualTo(ErrorCode.NONE);
    for (int offset = first; offset <= last; offset++) {
      if (reopens || rank(range) > rank(model[offset])) {
        model[offset] = range.over(offset, offset);
      }
    }
  }

  private static long rank(StateRange range) {
    return range.status() == StateRange.Status.FINISHED
        ? 1_000
        : (range.status().isDead() ? 100 : 0) + 10L * range.deliveryCount() + range.dueMs();
  }

  private void prune(SplittableRandom random) throws Exception {
    int before = shard.log().size();
    long cut = Pruning.run(shard, true);
    if (cut >= 0 && random.nextBoolean()) {
      shard.lose(0, (int) cut);
    } else if (cut >= 0) {
      shard.lose(random.nextInt(before, shard.log().size()), shard.log().size());
    }
    shard.reload();
  }

  private static StateRange[] offsetsOf(StateResult state) {
    StateRange[] offsets = new StateRange[OFFSETS];
    Arrays.setAll(
        offsets,
        offset ->
            offset < state.startOffset()
                ? StateRange.finished(offset, offset)
                : StateRange.fresh(offset, offset));
    for (StateRange range : state.ranges()) {
      LongStream.rangeClosed(range.first(), range.last())
          .forEach(offset -> offsets[(int) offset] = range.over(offset, offset));
    }
    assertThat(offsets[(int) state.startOffset()].status())
        .isNotEqualTo(StateRange.Status.FINISHED);
    return offsets;
  }

  /// Kafka's start offset may trail, and its ranges may overlap.
  @Test
  void theRecordsOfKafkaAreRead() {
    String keyFields = "0003613a62" + "0000000000000001" + "0000000000000001" + "00000000";
    String snapshot =
        "00000001"
            + "00000002"
            + "00000003"
            + "0000000000000005"
            + "0000018bcfe56800".repeat(2)
            + "03"
            + "0000000000000005"
            + "0000000000000006"
            + "02"
            + "0001"
            + "00"
            + "0000000000000008"
            + "000000000000000a"
            + "00"
            + "0002"
            + "00"
            + "01000400000002";
    String update =
        "00000001"
            + "00000003"
            + "0000000000000005"
            + "02"
            + "0000000000000009"
            + "0000000000000009"
            + "03"
            + "0002"
            + "00"
            + "00";
    for (short type : new short[] {0, 1}) {
      StateRecord record =
          StateRecord.of(
              ShareStateMachine.SCHEMAS.readKey(type, reader(keyFields)),
              ShareStateMachine.SCHEMAS.readValue(
                  type, (short) 0, reader(type == 0 ? snapshot : update)),
              0);
      shard.submit((_, _) -> Decision.write(List.of(record)));
    }
    StateResult state = read(3);
    assertThat(state.epochs()).isEqualTo(new StateEpochs(2, 3, 0));
    assertThat(state.startOffset()).isEqualTo(7);
    assertThat(state.ranges())
        .containsExactly(
            new StateRange(8, 8, StateRange.Status.AVAILABLE, (short) 2, 0),
            new StateRange(9, 9, StateRange.Status.UNKNOWN, (short) 2, 0),
            new StateRange(10, 10, StateRange.Status.AVAILABLE, (short) 2, 0));
  }

  private static MessageReader reader(String hex) {
    return new MessageReader(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
  }
}
