package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Entropy;
import io.millrace.metadata.Acl;
import io.millrace.metadata.ClientRecords;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.FeatureRange;
import io.millrace.metadata.MaskSettings;
import io.millrace.metadata.Topic;
import io.millrace.metadata.alias.TopicAliases;
import io.millrace.metadata.controller.access.AlterMemberships;
import io.millrace.metadata.controller.access.CreateAcls;
import io.millrace.metadata.controller.config.TableRules;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.node.RegisterController;
import io.millrace.metadata.controller.trash.TrashRules;
import io.millrace.metadata.identity.Memberships;
import io.millrace.metadata.mirror.Mirrors;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Tables;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Groups, mirrors, tables and masks beside nodes that do not know them.
final class OlderNodesTest {
  private final Entropy entropy = new SeededEntropy(1);
  private final TestController controller = new TestController(Clusters.DEFAULTS);

  private static RegisterController node(int id, String... features) {
    SortedMap<String, FeatureRange> ranges = new TreeMap<>();
    Stream.concat(Stream.of(ClientRecords.FEATURE), Stream.of(features))
        .forEach(name -> ranges.put(name, new FeatureRange((short) 1, (short) 1)));
    return new RegisterController(id, new Uuid(7, id), List.of(), ranges);
  }

  @Test
  void groupsWaitForTheLastOlderNodeAndThenKeepItOut() {
    Acl deny = new Acl((byte) 2, "pay", (byte) 3, "Group:interns", "*", (byte) 3, (byte) 2);
    ClusterImage mixed =
        Clusters.after(ClusterImage.EMPTY, entropy, node(1, Memberships.FEATURE), node(2));
    ClusterImage upgraded = Clusters.after(mixed, entropy, node(2, Memberships.FEATURE));
    assertThat(controller.decide(upgraded, node(2), entropy).answer()).isEqualTo(Outcome.DONE);

    for (Command<Outcome> change :
        List.<Command<Outcome>>of(
            new CreateAcls(List.of(deny)),
            new AlterMemberships("ann", List.of("interns"), false))) {
      List<MetadataRecord> records = controller.decide(mixed, change, entropy).records();
      assertThat(ClientRecords.unsupportingNode(records, mixed, 1)).contains(2);
      assertThat(ClientRecords.unsupportingNode(records, upgraded, 1)).isEmpty();
      assertThat(
              controller
                  .decide(Clusters.apply(upgraded, records), node(2), entropy)
                  .answer()
                  .message())
          .contains("without groups of users");
    }
  }

  @Test
  void aMaskWaitsForTheLastOlderNodeAndThenKeepsItOut() {
    ClusterImage mixed =
        Clusters.after(ClusterImage.EMPTY, entropy, node(1, MaskSettings.FEATURE), node(2));
    ClusterImage upgraded = Clusters.after(mixed, entropy, node(2, MaskSettings.FEATURE));
    List<MetadataRecord> records =
        List.of(
            Topic.empty("t", new Uuid(1, 1)).toRecord(),
            ConfigResource.topic("t").toRecord("console.mask", "key"));

    assertThat(MaskSettings.unsupportingNode(records, mixed, 1)).contains(2);
    assertThat(MaskSettings.unsupportingNode(records, upgraded, 1)).isEmpty();
    assertThat(
            controller
                .decide(Clusters.apply(upgraded, records), node(2), entropy)
                .answer()
                .message())
        .contains("without masked fields");
  }

  @Test
  void anAliasWaitsForTheLastOlderNodeAndThenKeepsItOut() {
    ClusterImage mixed =
        Clusters.after(ClusterImage.EMPTY, entropy, node(1, TopicAliases.FEATURE), node(2));
    ClusterImage upgraded = Clusters.after(mixed, entropy, node(2, TopicAliases.FEATURE));
    Uuid id = new Uuid(1, 1);
    List<MetadataRecord> records =
        List.of(TopicAliases.recordToRenew(id, 1, entropy), Topic.empty("t", id).toRecord());

    assertThat(TrashRules.unsupportingNode(records, mixed, 1)).contains(2);
    assertThat(TrashRules.unsupportingNode(records, upgraded, 1)).isEmpty();
    assertThat(
            controller
                .decide(Clusters.apply(upgraded, records), node(2), entropy)
                .answer()
                .message())
        .contains("without renamed topics");
  }

  @Test
  void aFormerControllerThatIsAnUpgradedBrokerIsNotOlder() {
    ClusterImage before = Clusters.after(ClusterImage.EMPTY, entropy, node(2));
    RegisterBroker plain = Clusters.broker(2, "");
    RegisterBroker upgraded =
        new RegisterBroker(
            2,
            plain.incarnationId(),
            plain.endpoints(),
            plain.rack(),
            plain.logDirs(),
            node(2, Mirrors.FEATURE).features(),
            -1);

    assertThat(before.nodes().firstWithout(Mirrors.FEATURE, -1)).contains(2);
    assertThat(Clusters.after(before, entropy, upgraded).nodes().firstWithout(Mirrors.FEATURE, -1))
        .isEmpty();
  }

  @Test
  void aMirrorKeepsAnOlderNodeOut() {
    ClusterImage image =
        Clusters.apply(ClusterImage.EMPTY, List.of(MirrorRecord.builder().name("m").build()));

    assertThat(controller.decide(image, node(2), entropy).answer().message())
        .contains("without mirrors");
    assertThat(controller.decide(image, node(2, Mirrors.FEATURE), entropy).answer())
        .isEqualTo(Outcome.DONE);
  }

  @Test
  void aTableWaitsForTheLastOlderNode() {
    ClusterImage mixed =
        Clusters.after(ClusterImage.EMPTY, entropy, node(1, Tables.FEATURE), node(2));
    ClusterImage upgraded = Clusters.after(mixed, entropy, node(2, Tables.FEATURE));
    List<MetadataRecord> table = List.of(TableRecord.builder().build());
    assertThat(TableRules.unsupportingNode(table, mixed, 1)).contains(2);
    assertThat(TableRules.unsupportingNode(table, upgraded, 1)).isEmpty();
    assertThat(TableRules.unsupportingNode(List.of(MirrorRecord.builder().build()), mixed, 1))
        .isEmpty();
  }

  @Test
  void aTableKeepsAnOlderNodeOut() {
    ClusterImage image = Clusters.apply(ClusterImage.EMPTY, List.of(TableRecord.builder().build()));
    assertThat(controller.decide(image, node(2), entropy).answer().message())
        .contains("without tables");
    assertThat(controller.decide(image, node(2, Tables.FEATURE), entropy).answer())
        .isEqualTo(Outcome.DONE);
  }
}
