package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.SharedSettings;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.config.AlterConfigs;
import io.millrace.metadata.controller.config.AlterConfigs.NewConfig;
import io.millrace.metadata.controller.config.FinalizeFeatures;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.ConfigChange;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.ConfigOutcome;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.Edit;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.EditKind;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Setting;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.node.StorageProof;
import io.millrace.metadata.controller.partition.SetBrokerMode;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SharedSettingsTest {
  private static final TestController OF_TWO =
      new TestController(BrokerConfigs.read(Map.of("min.insync.replicas", "2")));

  private final SeededEntropy entropy = new SeededEntropy(4);
  private ClusterImage image = ClusterImage.EMPTY;

  private <A> A submit(TestController controller, Command<A> command) {
    Decision<A> decision = controller.decide(image, command, entropy);
    image = Clusters.apply(image, decision.records());
    return decision.answer();
  }

  private Map<String, String> ofAll() {
    return image.config(ConfigResource.ALL_BROKERS);
  }

  private ErrorCode change(ConfigResource resource, EditKind kind, @Nullable String minIsr) {
    Edit edit = new Edit("min.insync.replicas", kind, minIsr);
    List<ConfigOutcome> answers =
        submit(
            OF_TWO,
            new IncrementalAlterConfigs(List.of(new ConfigChange(resource, List.of(edit))), false));
    return answers.getFirst().outcome().error();
  }

  @Test
  void theyAreSetOnceThereAreTwoBrokers() {
    submit(OF_TWO, Clusters.broker(1, ""));
    assertThat(ofAll()).as("alone, a node goes by its own file").isEmpty();
    submit(OF_TWO, Clusters.broker(2, ""));
    assertThat(ofAll()).isEqualTo(Map.of("log.durability", "fsync", "min.insync.replicas", "2"));
  }

  @Test
  void aControllerThatWasToldNothingLeavesItToTheLeadersUntilAnotherKnows() {
    TestController untold = new TestController(Clusters.DEFAULTS);
    submit(untold, Clusters.broker(1, ""));
    submit(untold, Clusters.broker(2, ""));
    assertThat(ofAll()).doesNotContainKey("min.insync.replicas");
    submit(OF_TWO, new FinalizeFeatures(new TreeMap<>()));
    assertThat(ofAll()).containsEntry("min.insync.replicas", "2");
  }

  @Test
  void theyAreChangedForAllAndNotTakenAway() {
    submit(OF_TWO, Clusters.broker(1, ""));
    submit(OF_TWO, Clusters.broker(2, ""));
    assertThat(change(ConfigResource.broker(1), EditKind.SET, "1"))
        .isEqualTo(ErrorCode.INVALID_CONFIG);
    assertThat(change(ConfigResource.ALL_BROKERS, EditKind.DELETE, null))
        .isEqualTo(ErrorCode.INVALID_CONFIG);
    assertThat(change(ConfigResource.ALL_BROKERS, EditKind.SET, "3")).isEqualTo(ErrorCode.NONE);
    submit(
        OF_TWO,
        new AlterConfigs(
            List.of(
                new NewConfig(
                    ConfigResource.ALL_BROKERS, List.of(new Setting("message.max.bytes", "5000")))),
            false));
    assertThat(ofAll())
        .as("a replacement of all settings")
        .containsEntry("min.insync.replicas", "3")
        .containsEntry("message.max.bytes", "5000");
  }

  /// Registers a new process of a broker, which was started with this `min.insync.replicas`.
  private void start(int broker, int minIsr) {
    Config started = BrokerConfigs.read(Map.of("min.insync.replicas", String.valueOf(minIsr)));
    BrokerStorage storage = new BrokerStorage(100, List.of(), SharedSettings.declaredIn(started));
    RegisterBroker usual = Clusters.broker(broker, "");
    submit(
        new TestController(started),
        new RegisterBroker(
            broker,
            new Uuid(7, entropy.nextLong()),
            usual.endpoints(),
            usual.rack(),
            usual.logDirs(),
            usual.features(),
            StorageProof.of(storage.toRequest().build())));
  }

  @Test
  void aNewValueTakesEffectWhenTheLastBrokerIsRestartedWithIt() {
    start(1, 1);
    start(2, 1);
    start(3, 2);
    start(2, 2);
    assertThat(ofAll()).containsEntry("min.insync.replicas", "1");
    image = ClusterImage.of(image.offset(), image.epoch(), image.toRecords());
    start(1, 2);
    assertThat(ofAll()).containsEntry("min.insync.replicas", "2");
  }

  @Test
  void theRecordOfABrokerInMaintenanceCanBeWritten() {
    start(1, 1);
    submit(OF_TWO, new SetBrokerMode(1, BrokerMode.MAINTENANCE));
    assertThat(image.toRecords())
        .allSatisfy(
            record -> assertThat(RecordFrame.unframe(RecordFrame.frame(record))).isEqualTo(record));
  }

  @Test
  void aValueThatAnOperatorHasSetOutlastsRestarts() {
    List.of(1, 2).forEach(broker -> start(broker, 2));
    assertThat(change(ConfigResource.ALL_BROKERS, EditKind.SET, "3")).isEqualTo(ErrorCode.NONE);
    List.of(1, 2).forEach(broker -> start(broker, 2));
    List.of(1, 2).forEach(broker -> start(broker, 1));
    assertThat(ofAll()).containsEntry("min.insync.replicas", "3");
  }
}
