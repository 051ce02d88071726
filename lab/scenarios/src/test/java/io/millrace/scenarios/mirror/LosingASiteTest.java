package io.millrace.scenarios.mirror;

import static io.millrace.scenarios.mirror.MirrorSite.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.internal.access.Machinery;
import io.millrace.metadata.ConfigResource;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.EndTxnRequest;
import io.millrace.protocol.message.EndTxnResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.ListTransactionsRequest;
import io.millrace.protocol.message.ListTransactionsResponse;
import io.millrace.protocol.message.RestoreClusterRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Failover, and the way back.
final class LosingASiteTest extends TwoSites {
  @Test
  void clientsThatHaveSeenTheLostTailContinue() {
    start();
    var _ = produce(east, batch(0, "kept"));
    mirror();
    west.cutFrom(east);
    var _ = produce(east, batch(1, "lost", "too"));
    assertThat(west.order(command("failover")))
        .contains("a-0 ends at offset 3, and continues at 1000000003");
    west.losePower();

    assertThat(fetch(west, 5, -1).errorCode()).isZero();
    assertThat(fetch(west, 5, 0).divergingEpoch().endOffset()).isEqualTo(3);
    assertThat(produce(west, batch(3, "new")).errorCode())
        .isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS.code());
    assertThat(produce(west, batch(3, "new")).baseOffset()).isEqualTo(1_000_000_003);
    assertThat(produce(west, batch(9, "early")).errorCode())
        .isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER.code());
    assertThat(Batches.values(fetch(west, 5, -1).records())).containsExactly("new");
  }

  @Test
  void noTransactionHangs() {
    start();
    mirror();
    openTransaction();
    east.write("a", "behind");
    pass(1);
    east.cluster.node(1).crash();

    assertThat(west.order(command("failover"))).contains("open from offset 2 on are aborted");
    pass(1);
    assertThat(west.read("a")).containsExactly("0=x", "1=y", "3=behind");
  }

  @Test
  void aTransactionalProducerFailsUntilItIsRestarted() {
    start();
    east.create("b", 1);
    transact(east, "east");
    mirror();
    west.order(command("failover"));
    west.run(client -> client.transactions("another").run(_ -> {}));
    var commit = EndTxnRequest.builder().transactionalId("t").producerId(7).committed(true).build();
    assertThat(west.call(EndTxnResponse.class, ApiKey.END_TXN, 3, commit).errorCode())
        .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING.code());
    transact(west, "west");
    pass(1);
    assertThat(west.read("b")).containsExactly("0=east", "1000000002=west");
  }

  /// Members outlive a restart of their cluster by a session, and until then refuse the rewind.
  @Test
  void aGroupOfTheOldSiteDoesNotMakeTheNewOneSkipRecords() {
    start();
    east.commit("readers", A, 1);
    mirror();
    west.cutFrom(east);
    SimulatedProgram old = member(east, ProductClients.NEWEST, new ArrayList<>());
    west.order(command("failover"));
    simulation.network().healAll();
    Throwable refusal = catchThrowable(() -> east.order(command("reverse", west)));
    pass(5);
    assertThat(west.offsets("readers")).isEqualTo(Map.of(A, 1L));
    assertThat(refusal).hasMessageContaining("group 'readers' has members here");
    old.stop();
    east.order(command("reverse", west));
    east.awaitCopied();
    assertThat(east.offsets("readers")).isEqualTo(Map.of(A, 1L));
  }

  private static void transact(MirrorSite site, String value) {
    site.run(
        client ->
            client
                .transactions("t")
                .run(
                    transaction -> {
                      for (String topic : List.of("a", "b")) {
                        var _ = transaction.send(client.topic(topic), "k", value);
                      }
                    }));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransactionThatOnlyOnePartitionHasIsCutOffOrReported(boolean keepsAll) {
    start();
    east.create("b", 1);
    east.set(
        "a", "cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0");
    Uuid slow = east.cluster.image().topic("b").orElseThrow().id();
    AtomicBoolean isStuck = new AtomicBoolean();
    west.taps.add(
        exchange -> {
          if (exchange.api() == ApiKey.FETCH) {
            exchange.changeAnswer(
                FetchResponse.class,
                all ->
                    all.toBuilder()
                        .responses(
                            all.responses().stream()
                                .filter(each -> !isStuck.get() || !each.topicId().equals(slow))
                                .toList())
                        .build());
          }
        });
    transact(east, "whole");
    mirror();
    isStuck.set(true);
    transact(east, "half");
    pass(2);
    transact(east, "half");
    pass(5);
    east.cluster.node(1).crash();

    assertThat(west.order(command("failover").keepsAll(keepsAll)))
        .contains(keepsAll ? "may be committed in some partitions" : "to keep transactions whole");
    pass(1);
    assertThat(west.read("b")).containsExactly("0=whole");
    assertThat(west.read("a").getLast()).isEqualTo(keepsAll ? "6=half" : "2=whole");
  }

  @Test
  void theOldSiteSetsItsTailAsideAndTakesItsTopicsBack() throws IOException {
    start();
    east.set("a", "retention.ms", "3600000", "max.message.bytes", "5000");
    east.commit("readers", A, 1);
    mirror();
    assertThatThrownBy(() -> east.order(command("reverse", west)))
        .hasMessageContaining("has taken over no topic");
    west.cutFrom(east);
    east.write("a", "tail");
    east.commit("readers", A, 3);
    west.order(command("failover"));
    west.write("a", "west");
    west.run(
        client ->
            client
                .admin()
                .settings()
                .change(SettingsOf.TOPIC, "a", Map.of("retention.ms", Optional.empty())));
    simulation.network().healAll();

    assertThat(east.order(command("reverse", west)))
        .contains("Offsets 2 to 2 of a-0 are set aside");
    east.order(command("promote"));
    east.write("a", "east");
    assertThatThrownBy(() -> east.order(command("reverse", west)))
        .hasMessageContaining("has taken over no topic");
    west.order(command("reverse", east));
    west.awaitCopied();

    assertThat(west.read("a"))
        .containsExactly("0=x", "1=y", "1000000002=west", "1000000003=east")
        .isEqualTo(east.read("a"));
    for (MirrorSite site : List.of(east, west)) {
      assertThat(site.cluster.image().config(ConfigResource.topic("a")))
          .isEqualTo(Map.of("max.message.bytes", "5000"));
    }
    assertThat(east.offsets("readers")).isEqualTo(Map.of(A, 1L));
    assertThat(east.cluster.node(1).host().disk().list(Path.of("/data")))
        .anyMatch(each -> each.endsWith("-truncated"));
    assertThat(
            west.cluster.image().producerIds().next() - east.cluster.image().producerIds().next())
        .isGreaterThan(1L << 46);
  }

  @Test
  void theStewardNeverSeesAReversedMirrorWithoutItsTopics() {
    start();
    mirror();
    west.order(command("promote"));
    east.begin(command("reverse", west));
    simulation.runUntil(() -> !east.cluster.image().mirrors().byName().isEmpty(), MirrorSite.LIMIT);
    assertThat(east.cluster.image().mirrors().topics()).hasSize(1);
  }

  @Test
  void aRenamedTopicFailsOverAndBack() {
    start();
    renameInTheEast();
    mirror();
    west.order(command("failover"));
    west.write("renamed", "west");
    east.order(command("reverse", west));
    east.awaitCopied();
    assertThat(east.read("renamed")).hasSize(3).isEqualTo(west.read("renamed"));
    assertThat(east.differences("renamed")).isEmpty();

    east.order(command("promote"));
    east.write("renamed", "east");
    west.order(command("reverse", east));
    west.awaitCopied();
    assertThat(west.read("renamed")).hasSize(4).isEqualTo(east.read("renamed"));
  }

  @Test
  void aReverseLeavesATopicThatWasRenamedAfterTheFailover() {
    start();
    mirror();
    west.cutFrom(east);
    east.write("a", "only east");
    west.order(command("failover"));
    simulation.network().healAll();
    renameInTheEast();
    assertThatThrownBy(() -> east.order(command("reverse", west)))
        .hasMessageContaining("has taken over no topic");
    assertThat(east.read("renamed")).containsExactly("0=x", "1=y", "2=only east");
    assertThat(east.cluster.image().mirrors().topics()).isEmpty();
  }

  @Test
  void aRenamedTopicThatIsDeletedIsNotCopiedBack() {
    start();
    renameInTheEast();
    mirror();
    east.order(command("add", west));
    east.run(client -> client.admin().topics().delete("renamed"));
    pass(60);
    assertThat(east.cluster.image().topic("renamed")).isEmpty();
    east.run(client -> client.admin().topics().undelete("renamed"));
    assertThat(east.read("renamed")).containsExactly("0=x", "1=y");
  }

  @Test
  void aProducerOfTheFormerNameBeginsAgainAfterAFailover() {
    start();
    east.create("old", 1);
    assertThat(produce(east, "old", batch(0, "before")).errorCode()).isZero();
    east.run(
        client -> {
          client.admin().topics().purge("a");
          client.admin().topics().delete("old");
          client.admin().topics().undelete("old", "a");
        });
    mirror();
    west.order(command("failover"));
    west.losePower();

    assertThat(produce(west, batch(0, "after")).baseOffset()).isEqualTo(1_000_000_001);
    assertThat(produce(west, batch(0, "after")).baseOffset())
        .as("a retry")
        .isEqualTo(1_000_000_001);
    assertThat(west.read("a")).containsExactly("0=before", "1000000001=after");
  }

  /// The west stores its copy under the id that is the alias in the east's backup.
  @Test
  void aRenamedTopicIsRestoredBesideItsCopy() {
    start(
        new MirrorSite(simulation, "east", 1, MirrorSite.store(simulation, "east")),
        new MirrorSite(simulation, "west", 1, MirrorSite.store(simulation, "west")));
    renameInTheEast();
    mirror();
    west.order(command("promote"));
    west.write("renamed", "west");
    pass(120);
    var request = RestoreClusterRequest.builder().url("s3://east/logs").untilMs(-1);
    west.run(
        client -> {
          client.admin().topics().delete("renamed");
          client.admin().topics().undelete("renamed", "aside");
          new ClusterOperations(Machinery.of(client))
              .backup()
              .restore(request.topics(List.of("renamed")).build());
        });
    assertThat(west.read("renamed")).containsExactly("0=x", "1=y");
    assertThat(west.read("aside")).hasSize(3);
  }

  private void renameInTheEast() {
    east.run(
        client -> {
          client.admin().topics().delete("a");
          client.admin().topics().undelete("a", "renamed");
        });
  }

  /// It then skips more offsets than one batch or one segment can cover.
  @Test
  void aPartitionThatStaysEmptyThroughSeveralFailoversWorks() {
    start();
    east.create("b", 1);
    mirror();
    west.order(command("failover"));
    east.order(command("reverse", west));
    east.order(command("promote"));
    west.order(command("reverse", east));
    west.order(command("failover"));
    west.write("b", "first");
    west.losePower();
    east.order(command("reverse", west));
    east.awaitCopied();
    assertThat(east.read("b")).containsExactly("4000000000=first").isEqualTo(west.read("b"));
    assertThat(east.differences("b")).isEmpty();
  }

  @Test
  void aNewSiteSkipsTheLostOffsetsOfAPartitionThatWasIdleSinceTheFailover() {
    start();
    east.create("b", 1);
    mirror();
    west.cutFrom(east);
    east.write("a", "lost");
    west.order(command("failover"));
    west.write("b", "west");
    MirrorSite next = new MirrorSite(simulation, "next", 1);
    next.order(command("add", west));
    next.order(command("promote"));
    next.write("a", "new");
    next.write("b", "new");

    assertThat(next.read("a")).containsExactly("0=x", "1=y", "1000000002=new");
    assertThat(next.read("b")).containsExactly("1000000000=west", "1000000001=new");
  }

  @Test
  void anOpenTransactionDoesNotCostThoseThatAreCommitted() {
    start();
    east.create("b", 1);
    mirror();
    openTransaction();
    transact(east, "kept");
    pass(6);
    west.cutFrom(east);

    assertThat(west.order(command("failover")))
        .contains("older than the records")
        .doesNotContain("set aside");
    assertThat(west.read("b")).containsExactly("0=kept");
  }

  @Test
  void whatTheOtherSiteHasDeletedIsFollowedOrNamed() {
    start();
    east.create("b", 1);
    east.set("a", "segment.ms", "3600000");
    mirror();
    west.order(command("promote"));
    west.run(client -> client.admin().topics().purge("b"));
    west.run(
        client ->
            client
                .admin()
                .settings()
                .change(SettingsOf.TOPIC, "a", Map.of("segment.ms", Optional.empty())));

    assertThat(east.order(command("reverse", west))).contains("The source lacks topic 'b'");
    assertThat(east.cluster.image().config(ConfigResource.topic("a")))
        .doesNotContainKey("segment.ms");
    east.order(command("promote"));
    assertThat(west.order(command("reverse", east))).contains("Mirroring 2 topics");
  }

  @Test
  void aTailThatIsOnlyInTheStoreIsNotDroppedUnasked() {
    start(
        new MirrorSite(simulation, "east", 1, MirrorSite.store(simulation, "east")),
        new MirrorSite(simulation, "west", 1));
    mirror();
    west.order(command("failover"));
    east.set(
        "a",
        "remote.storage.enable",
        "true",
        "local.retention.bytes",
        "0",
        "internal.segment.bytes",
        "1024");
    for (int i = 0; i < 5; i++) {
      east.write("a", "tail".repeat(100));
    }
    pass(30);

    assertThatThrownBy(() -> east.order(command("reverse", west)))
        .hasMessageContaining("only in the object store");
    assertThat(east.read("a")).hasSize(7);
    assertThat(east.order(command("reverse", west).truncates(true))).contains("are dropped");
    assertThat(east.read("a")).containsExactly("0=x", "1=y");
  }

  @Test
  void afterADrillTheLiveSiteIsKeptAndCopiedAgain() {
    start();
    mirror();
    west.order(command("failover"));
    pass(3);
    east.write("a", "live");

    assertThatThrownBy(() -> east.order(command("reverse", west)))
        .hasMessageContaining("was written here after");
    west.run(client -> client.admin().topics().purge("a"));
    mirror();
    assertThat(west.read("a")).isEqualTo(east.read("a"));
  }

  @Test
  void theOldSiteAbortsItsOpenTransactions() {
    start();
    mirror();
    openTransaction();
    west.order(command("failover"));

    assertThat(east.order(command("reverse", west))).contains("transaction of 'open' is aborted");
    assertThat(
            east.call(
                    ListTransactionsResponse.class,
                    ApiKey.LIST_TRANSACTIONS,
                    0,
                    ListTransactionsRequest.builder().build())
                .transactionStates())
        .singleElement()
        .satisfies(each -> assertThat(each.transactionState()).isNotEqualTo("Ongoing"));
  }
}
