package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.controller.config.FinalizeFeatures;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.ConfigChange;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.Edit;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.EditKind;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Setting;
import io.millrace.metadata.controller.node.AllocateProducerIds;
import io.millrace.metadata.controller.topic.CreatePartitions;
import io.millrace.metadata.controller.topic.CreatePartitions.MorePartitions;
import io.millrace.metadata.controller.topic.DeleteTopics;
import io.millrace.metadata.controller.topic.DeleteTopics.TopicRef;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random histories of commands: replay, a snapshot and a comparison of images must all agree with
/// the live image.
@Tag("slow")
class HistoryTest {
  private static final int SEEDS = 60;
  private static final int COMMANDS = 60;

  @Test
  void replaySnapshotAndDeltaAgreeWithWhatHappened() {
    for (long seed = 0; seed < SEEDS; seed++) {
      run(seed);
    }
  }

  private static void run(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    TestController controller = new TestController(Clusters.DEFAULTS);
    ClusterImage live = ClusterImage.EMPTY;
    List<MetadataRecord> history = new ArrayList<>();
    for (int i = 0; i < COMMANDS; i++) {
      Command<?> command = randomCommand(random);
      long draw = random.nextLong();
      ClusterImage before = live;
      List<MetadataRecord> twin = before.toRecords();
      Decision<?> decision = controller.decide(before, command, new SeededEntropy(draw));
      Decision<?> again = controller.decide(before, command, new SeededEntropy(draw));
      assertThat(again).as("decided twice, seed %d", seed).isEqualTo(decision);
      assertThat(before.toRecords()).as("decided, seed %d", seed).isEqualTo(twin);

      ImageDelta delta = ImageDelta.of(before, before.offset() + 1, 1, decision.records());
      live = delta.after();
      history.addAll(decision.records());
      checkDelta(delta, seed);
    }
    List<MetadataRecord> stored =
        history.stream().map(RecordFrame::frame).map(RecordFrame::unframe).toList();
    assertThat(stored).as("stored records, seed %d", seed).isEqualTo(history);
    assertThat(Clusters.apply(ClusterImage.EMPTY, stored))
        .as("replay, seed %d", seed)
        .isEqualTo(live);
    assertThat(ClusterImage.of(live.offset(), live.epoch(), live.toRecords()))
        .as("snapshot, seed %d", seed)
        .isEqualTo(live);
  }

  /// A delta tracked from records contains at least the real differences, and the same created and
  /// deleted topics.
  private static void checkDelta(ImageDelta noted, long seed) {
    ImageDelta compared = ImageDelta.between(noted.before(), noted.after());
    assertThat(noted.changedTopics()).as("seed %d", seed).containsAll(compared.changedTopics());
    assertThat(noted.changedBrokers()).as("seed %d", seed).containsAll(compared.changedBrokers());
    assertThat(noted.changedConfigs()).as("seed %d", seed).containsAll(compared.changedConfigs());
    assertThat(noted.createdTopics()).as("seed %d", seed).isEqualTo(compared.createdTopics());
    assertThat(noted.deletedTopics()).as("seed %d", seed).isEqualTo(compared.deletedTopics());
  }

  private static Command<?> randomCommand(SplittableRandom random) {
    String name = "t" + random.nextInt(6);
    return switch (random.nextInt(8)) {
      case 0 ->
          Clusters.broker(random.nextInt(4), random.nextBoolean() ? "" : "r" + random.nextInt(3));
      case 1, 2 ->
          Clusters.create(
              Clusters.topic(
                  name,
                  random.nextInt(-1, 5),
                  random.nextInt(-1, 4),
                  new Setting("retention.ms", Integer.toString(random.nextInt(-3, 100)))),
              Clusters.topic("t" + random.nextInt(6), 1, 1));
      case 3 ->
          new DeleteTopics(List.of(new TopicRef(name, Uuid.ZERO), new TopicRef("t0", Uuid.ZERO)));
      case 4 ->
          new CreatePartitions(
              List.of(new MorePartitions(name, random.nextInt(8), null)), random.nextInt(4) == 0);
      case 5, 6 -> randomEdits(random, name);
      default ->
          random.nextBoolean()
              ? new AllocateProducerIds(random.nextInt(4), random.nextInt(10))
              : new FinalizeFeatures(
                  new TreeMap<>(Map.of("f" + random.nextInt(3), (short) random.nextInt(3))));
    };
  }

  private static Command<?> randomEdits(SplittableRandom random, String topic) {
    ConfigResource resource =
        switch (random.nextInt(3)) {
          case 0 -> ConfigResource.topic(topic);
          case 1 -> ConfigResource.broker(random.nextInt(4));
          default -> ConfigResource.ALL_BROKERS;
        };
    String[] names = {"retention.ms", "cleanup.policy", "max.connections", "log.cleanup.policy"};
    String[] values = {"1", "compact", "delete", "x"};
    EditKind kind =
        List.of(EditKind.SET, EditKind.DELETE, EditKind.APPEND, EditKind.SUBTRACT)
            .get(random.nextInt(4));
    return new IncrementalAlterConfigs(
        List.of(
            new ConfigChange(
                resource,
                List.of(new Edit(names[random.nextInt(4)], kind, values[random.nextInt(4)])))),
        random.nextInt(5) == 0);
  }
}
