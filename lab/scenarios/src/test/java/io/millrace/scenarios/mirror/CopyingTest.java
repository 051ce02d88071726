package io.millrace.scenarios.mirror;

import static io.millrace.scenarios.mirror.MirrorSite.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.ClientWire;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.ReplicaBatches;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.metadata.Acl;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.mirror.Mirrors;
import io.millrace.mirror.state.ChangeMirrors;
import io.millrace.ops.acl.AclSyntax;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterClientQuotasResponse;
import io.millrace.protocol.message.AlterMirrorRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateAclsRequest;
import io.millrace.protocol.message.CreateAclsResponse;
import io.millrace.protocol.message.DeleteAclsRequest;
import io.millrace.protocol.message.DeleteAclsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.RestoreClusterRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a mirror copies, and what it does with what it cannot copy.
final class CopyingTest extends TwoSites {
  @Test
  void recordsKeepTheirOffsetsEpochsAndTopicId() {
    start(new MirrorSite(simulation, "east", 1), new MirrorSite(simulation, "west", 3));
    mirror();
    east.losePower();
    east.write("a", "z");
    west.losePower();
    east.write("a", "last");
    west.awaitCopied();

    assertThat(west.records("a")).hasSize(4).isEqualTo(east.records("a"));
    assertThat(west.differences("a")).isEmpty();
    assertThat(west.status("a").topicId())
        .isEqualTo(east.cluster.image().topic("a").orElseThrow().id());
    assertThat(west.status("a").lagOffsets()).isZero();
    assertThat(west.cluster.image().partition(A).orElseThrow().leaderEpoch())
        .isGreaterThanOrEqualTo(10_000);
    ClusterImage image = west.cluster.image();
    assertThat(ClusterImage.of(image.offset(), image.epoch(), image.toRecords()).mirrors())
        .isEqualTo(image.mirrors());
  }

  @Test
  void partitionsThatFetchesRarelyLookAtAreCopiedAndShowNoLag() {
    start(new MirrorSite(simulation, "east", 1), new MirrorSite(simulation, "west", 1));
    east.create("wide", 20);
    mirror();
    east.run(
        client -> {
          for (int i = 0; i < 200; i++) {
            client.topic("wide").send(i % 5 == 0 ? "key" + i : "hot", "value" + i);
          }
        });
    assertThat(west.status("a").lagMs()).isBetween(0L, 1_000L);
    west.awaitCopied();

    assertThat(west.records("wide")).hasSize(200).hasSameElementsAs(east.records("wide"));
  }

  @Test
  void newTopicsPartitionsAndSettingsFollow() {
    start(
        new MirrorSite(simulation, "east", 1, "log.retention.ms", "-1"),
        new MirrorSite(simulation, "west", 1));
    east.set("a", "segment.ms", "7000000", "min.insync.replicas", "1");
    assertThat(west.order(command("add", east).excludedTopics(List.of("tmp*"))))
        .contains("'a' is copied without min.insync.replicas=1");
    west.set("a", "segment.ms", "8000000");
    east.set("a", "max.message.bytes", "5000");
    east.create("b", 2);
    east.create("tmp1", 1);
    east.run(client -> client.admin().topics().grow("a", 3));
    pass(7);

    assertThat(west.status().topics())
        .extracting(each -> each.name() + each.ends())
        .containsExactly("a[2, 0, 0]", "b[0, 0]");
    assertThat(west.cluster.image().config(ConfigResource.topic("a")))
        .isEqualTo(
            Map.of("retention.ms", "-1", "segment.ms", "8000000", "max.message.bytes", "5000"));
    assertThatThrownBy(() -> west.run(client -> client.admin().topics().grow("a", 4)))
        .hasMessageContaining("is mirrored");
    assertThatThrownBy(() -> west.run(client -> client.admin().topics().trim(Map.of(A, 1L))))
        .hasCauseInstanceOf(ClientException.Refused.class);
  }

  @Test
  void checkChangesNothingAndNamesWhatStaysBehind() {
    start();
    east.create("both", 1);
    west.create("both", 1);
    east.commit("readers", A, 1);
    east.run(client -> client.admin().users().set("ann", "a long secret"));
    openTransaction();

    assertThat(west.order(command("check", east)))
        .contains(
            "1 topic with 1 partition will be copied: a",
            "another topic 'both'",
            "copied: readers",
            "User 'ann' is missing",
            "after it: open",
            "will take 1 MB");
    assertThat(west.cluster.image().mirrors()).isEqualTo(Mirrors.NONE);
    assertThatThrownBy(() -> west.order(command("add", west)))
        .hasMessageContaining("has the id of this cluster");
  }

  @Test
  void anEmptiedPartitionKeepsItsOffsets() {
    start();
    east.run(client -> client.admin().topics().trim(Map.of(A, 2L)));
    mirror();
    west.losePower();
    west.order(command("promote"));
    west.write("a", "z");

    assertThat(west.read("a")).containsExactly("2=z");
    assertThat(start(west)).isEqualTo(2);
  }

  private static long start(MirrorSite site) {
    return site.ask(client -> client.offsets().start(List.of(A))).getOrDefault(A, -1L);
  }

  @Test
  void theStartOfAnIdlePartitionFollowsOnlyIfAskedAndNeverOvershoots() {
    start();
    mirror();
    east.run(client -> client.admin().topics().trim(Map.of(A, 1L)));
    pass(2);
    assertThat(start(west)).isZero();

    west.order(command("add", east).followsStart(true));
    pass(3);
    assertThat(start(west)).isEqualTo(1);
    west.losePower();
    east.losePower();
    west.awaitCopied();
    assertThat(west.read("a")).containsExactly("1=y");
  }

  /// Kafka Streams commits, and then deletes what it has processed.
  @Test
  void theStartDoesNotPassTheCopiedOffsetOfAGroup() {
    start();
    east.commit("readers", A, 1);
    west.order(command("add", east).followsStart(true));
    west.awaitCopied();
    openTransaction(); // delays the offsets
    east.commit("readers", A, 2);
    east.run(client -> client.admin().topics().trim(Map.of(A, 2L)));
    pass(5);
    west.order(command("failover"));

    assertThat(west.offsets("readers")).isEqualTo(Map.of(A, 1L));
    assertThat(west.read("a")).contains("1=y");
  }

  @Test
  void recordsThatTheSourceDeletesFirstAreReported() {
    start(
        new MirrorSite(simulation, "east", 1),
        new MirrorSite(simulation, "west", 3, MirrorSite.store(simulation, "west")));
    mirror();
    west.order(command("pause"));
    east.write("a", "missed", "too", "z");
    east.run(client -> client.admin().topics().trim(Map.of(A, 4L)));
    west.order(command("resume"));
    west.awaitCopied();
    west.losePower();
    pass(12);

    assertThat(west.read("a")).containsExactly("0=x", "1=y", "4=z");
    assertThat(west.status().notes())
        .anyMatch(each -> each.startsWith("Offsets 2 to 3 of a-0 were deleted"));
  }

  @Test
  void aTopicThatIsCreatedAnewHaltsAndKeepsItsRecords() {
    start();
    mirror();
    east.run(client -> client.admin().topics().delete("a"));
    east.create("a", 1);
    east.write("a", "1", "2", "3");
    awaitHalted("a");

    assertThat(west.status("a").problem()).contains("recreated");
    assertThat(west.read("a")).containsExactly("0=x", "1=y");
    west.run(client -> client.admin().topics().delete("a"));
    west.awaitCopied();
    assertThat(west.read("a")).containsExactly("0=1", "1=2", "2=3");
  }

  @Test
  void theOldTopicAndTheNewOneDoNotShareTheOffsetsOfGroups() {
    start();
    east.commit("readers", A, 2);
    east.commit("moved", A, 1);
    mirror();
    east.run(client -> client.admin().topics().delete("a"));
    east.create("a", 1);
    east.write("a", "1", "2", "3");
    east.commit("readers", A, 1);
    west.commit("moved", A, 2);
    awaitHalted("a");
    assertThat(west.offsets("readers")).isEqualTo(Map.of(A, 2L));
    assertThat(east.offsets("moved")).isEmpty();
    west.run(client -> client.admin().topics().delete("a"));
    west.awaitCopied();
    assertThat(west.offsets("readers")).isEqualTo(Map.of(A, 1L));
    assertThat(west.offsets("moved")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRecreatedTopicHaltsEvenIfTheSourceHasNoIds(boolean isPaused) {
    start();
    east.create("b", 1);
    west.taps.add(CopyingTest::hideNewVersions);
    mirror();
    if (isPaused) {
      west.order(command("pause").topics(List.of("a")));
    }
    east.run(client -> client.admin().topics().delete("a"));
    pass(isPaused ? 0 : 1);
    east.create("a", 1);
    east.write("a", "1", "2", "3");
    west.order(command("resume"));
    pass(8);
    assertThat(west.read("a")).containsExactly("0=x", "1=y");
    assertThat(west.status("a").state()).isEqualTo("halted");
  }

  /// Without ids from the source, `add` and the steward each make one up.
  @Test
  void aTopicThatTwoTasksFindIsNoProblem() {
    start();
    mirror();
    ClusterImage image = west.cluster.image();
    var twin =
        image.mirrors().topics().values().iterator().next().toBuilder()
            .topicId(new Uuid(1, 1))
            .version(0)
            .build();
    var situation =
        new Situation(
            image, Config.ofValid(BrokerConfigs.table(), Map.of()), west.operator.entropy(), 0);
    assertThat(new ChangeMirrors(1, List.of(twin)).decide(situation).answer().outcome().error())
        .isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
  }

  @Test
  void aBatchThatIsLargerThanAnyFetchIsCopied() {
    start(
        new MirrorSite(simulation, "east", 1, "message.max.bytes", "20000000"),
        new MirrorSite(simulation, "west", 1));
    mirror();
    assertThat(produce(east, batch(0, "z".repeat(9 << 20))).errorCode()).isZero();
    west.awaitCopied();
    west.losePower();
    east.write("a", "next");
    west.awaitCopied();
    assertThat(west.status("a").ends()).containsExactly(4L);
    assertThat(west.differences("a")).isEmpty();
  }

  @Test
  void aSourceThatHasMirrorsItselfIsAWarning() {
    start(WITH_ACLS);
    west.create("b", 1);
    mirror();
    assertThat(east.order(command("add", west).topics(List.of("b"))))
        .contains("a revoked ACL comes back")
        .doesNotContain("transactions");
    assertThat(east.order(command("add", west).topics(List.of("b")).skipsAccess(true)))
        .doesNotContain("ACL");
    assertThat(new MirrorSite(simulation, "next", 1, WITH_ACLS).order(command("check", west)))
        .contains("The source mirrors topic 'a' itself")
        .doesNotContain("comes back");
  }

  /// Makes the source look like Kafka 2.3: no topic ids, and no divergence in fetches.
  private static void hideNewVersions(ClientWire.Exchange exchange) {
    Stream.of(
            ProductClients.hiding(id -> id >= 45),
            ProductClients.upTo(ApiKey.FETCH, 11),
            ProductClients.upTo(ApiKey.METADATA, 8),
            ProductClients.upTo(ApiKey.PRODUCE, 7),
            ProductClients.upTo(ApiKey.OFFSET_FETCH, 5),
            ProductClients.upTo(ApiKey.LIST_GROUPS, 2),
            ProductClients.upTo(ApiKey.LIST_OFFSETS, 5))
        .forEach(tap -> tap.sending(exchange));
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true"})
  void aTruncationAtTheSourceHaltsUntilTheOperatorAcceptsIt(boolean isOld, boolean isTiered) {
    start(
        new MirrorSite(simulation, "east", 1),
        new MirrorSite(simulation, "west", 3, MirrorSite.store(simulation, "west")));
    if (isOld) {
      west.taps.add(CopyingTest::hideNewVersions);
    }
    east.commit("readers", A, 1);
    mirror();
    if (isTiered) {
      west.set(
          "a", "remote.storage.enable", "true", "local.retention.bytes", "0", "segment.ms", "1000");
    }
    SimulatedCluster.Copy earlier = east.cluster.copy();
    east.write("a", "lost", "too");
    pass(8);
    west.cutFrom(east);
    east.cluster.putBack(earlier);
    east.cluster.node(1).restart();
    east.write("a", "other", "more");
    simulation.network().healAll();
    awaitHalted("a");

    assertThat(west.read("a")).containsExactly("0=x", "1=y", "2=lost", "3=too");
    assertThat(west.differences("a")).endsWith("a-0: the records at offset 2 differ");
    assertThatThrownBy(() -> west.order(command("promote"))).hasMessageContaining("'a' is halted");
    assertThat(west.order(command("resume").truncates(true)))
        .contains("Offsets 2 to 3 of a-0", isTiered ? "are dropped" : "are set aside");
    west.awaitCopied();
    west.write("a", "forwarded");
    west.losePower();
    assertThat(west.read("a")).containsExactly("0=x", "1=y", "2=other", "3=more", "4=forwarded");
    assertThat(west.offsets("readers")).isEqualTo(Map.of(A, 1L));
  }

  @Test
  void aCompactedTopicThatMayHaveMissedTombstonesIsCopiedAnew() {
    start();
    east.set(
        "a",
        "cleanup.policy",
        "compact",
        "delete.retention.ms",
        "1000",
        "segment.ms",
        "1000",
        "min.cleanable.dirty.ratio",
        "0");
    mirror();
    west.order(command("pause"));
    east.run(client -> client.topic("a").send("x", null));
    for (int i = 0; i < 4; i++) {
      pass(35);
      east.write("a", "z" + i);
    }
    west.order(command("resume"));
    awaitHalted("a");

    assertThat(west.order(command("resume").truncates(true))).contains("copied again");
    west.awaitCopied();
    assertThat(west.read("a")).isEqualTo(east.read("a")).doesNotContain("0=x");
  }

  /// A source that is Millrace, or does not compact, is only slow.
  @ParameterizedTest
  @CsvSource({"true, compact", "false, compact", "true, delete"})
  void aCopyReachesAnEndThatCompactionHasEmptied(boolean isOld, String policy) {
    start();
    east.set("a", "cleanup.policy", policy);
    AtomicBoolean isEmptied = new AtomicBoolean();
    if (isOld) {
      west.taps.add(CopyingTest::hideNewVersions);
    }
    west.taps.add(
        exchange -> {
          if (exchange.api() == ApiKey.FETCH) {
            exchange.changeAnswer(
                FetchResponse.class, all -> isEmptied.get() ? withoutRecords(all) : all);
          }
        });
    mirror();
    west.order(command("pause"));
    isEmptied.set(true);
    east.losePower();
    east.write("a", "gone");
    east.losePower();
    west.order(command("resume"));
    pass(20);

    if (isOld && policy.equals("compact")) {
      west.losePower();
      pass(2);
      assertThat(west.status().notes())
          .anyMatch(each -> each.startsWith("Offsets 2 to 2 of a-0 were deleted"));
      west.order(command("promote"));
      west.write("a", "z");
      assertThat(west.read("a")).containsExactly("0=x", "1=y", "3=z");
    } else {
      assertThat(west.status("a").ends()).containsExactly(2L);
    }
  }

  private static FetchResponse withoutRecords(FetchResponse response) {
    return response.toBuilder()
        .responses(
            response.responses().stream()
                .map(
                    topic ->
                        topic.toBuilder()
                            .partitions(
                                topic.partitions().stream()
                                    .map(each -> each.toBuilder().records(RecordData.EMPTY).build())
                                    .toList())
                            .build())
                .toList())
        .build();
  }

  @Test
  void aDeletedCopyContinuesWhenItIsUndeleted() {
    start();
    mirror();
    west.run(client -> client.admin().topics().delete("a"));
    east.write("a", "z");
    pass(7);
    assertThat(west.status().problems())
        .singleElement()
        .asString()
        .contains("among the deleted topics");
    assertThatThrownBy(() -> west.order(command("remove")))
        .hasMessageContainingAll("still mirrored", "--purge --id");

    west.run(client -> client.admin().topics().undelete("a"));
    west.awaitCopied();
    assertThat(west.read("a")).containsExactly("0=x", "1=y", "2=z");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBackupRestoresOrdinaryTopicsAndNoSecret(boolean failsOver) {
    start(
        new MirrorSite(simulation, "east", 1),
        new MirrorSite(simulation, "west", 1, MirrorSite.store(simulation, "west")));
    west.order(
        command("add", east)
            .settings(
                List.of(
                    AlterMirrorRequest.SourceSetting.builder()
                        .name("ssl.key.password")
                        .value("hunter2")
                        .build())));
    west.awaitCopied();
    if (failsOver) {
      west.order(command("failover"));
    }
    west.run(client -> client.admin().users().join("ann", List.of("staff")));
    pass(10);
    assertThat(west.status().toString() + west.cluster.image()).doesNotContain("hunter2");
    west.cluster.node(1).crash();

    MirrorSite next = new MirrorSite(simulation, "next", 1, MirrorSite.store(simulation, "west"));
    next.run(
        client ->
            new ClusterOperations(Machinery.of(client))
                .backup()
                .restore(
                    RestoreClusterRequest.builder().url("s3://west/logs").untilMs(-1).build()));
    next.write("a", "z");
    assertThat(next.read("a"))
        .containsExactly("0=x", "1=y", failsOver ? "2000000002=z" : "1000000002=z");
    assertThat(next.cluster.image().memberships().of("ann")).containsExactly("staff");
    assertThat(next.cluster.image().mirrors()).isEqualTo(Mirrors.NONE);
  }

  private static final String[] WITH_ACLS = {
    "authorizer.class.name",
    "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users",
    "User:ANONYMOUS"
  };

  private static void allow(MirrorSite site, String user) {
    var acl =
        CreateAclsRequest.AclCreation.builder()
            .resourceType((byte) 2)
            .resourceName("a")
            .resourcePatternType((byte) 3)
            .principal("User:" + user)
            .host("*")
            .operation((byte) 3)
            .permissionType((byte) 3)
            .build();
    var _ =
        site.call(
            CreateAclsResponse.class,
            ApiKey.CREATE_ACLS,
            2,
            CreateAclsRequest.builder().creations(List.of(acl)).build());
  }

  private void changeQuota(boolean isRemoved) {
    var entry =
        AlterClientQuotasRequest.EntryData.builder()
            .entity(
                List.of(
                    AlterClientQuotasRequest.EntityData.builder()
                        .entityType("user")
                        .entityName("ann")
                        .build()))
            .ops(
                List.of(
                    AlterClientQuotasRequest.OpData.builder()
                        .key("producer_byte_rate")
                        .value(1000)
                        .remove(isRemoved)
                        .build()))
            .build();
    var _ =
        east.call(
            AlterClientQuotasResponse.class,
            ApiKey.ALTER_CLIENT_QUOTAS,
            1,
            AlterClientQuotasRequest.builder().entries(List.of(entry)).build());
  }

  @Test
  void onlyCopiedAclsAndQuotasAreRemovedWithTheSources() {
    start(WITH_ACLS);
    allow(east, "ann");
    allow(west, "bob");
    changeQuota(false);
    mirror();
    assertThat(west.cluster.image().accessRules().byId().values())
        .extracting(Acl::principal)
        .containsExactlyInAnyOrder("User:ann", "User:bob");
    assertThat(west.cluster.image().quotas().byOwner())
        .hasSize(1)
        .isEqualTo(east.cluster.image().quotas().byOwner());

    byte any = 1;
    var all =
        DeleteAclsRequest.DeleteAclsFilter.builder()
            .resourceTypeFilter(any)
            .resourceNameFilter(null)
            .patternTypeFilter(any)
            .principalFilter(null)
            .hostFilter(null)
            .operation(any)
            .permissionType(any)
            .build();
    var _ =
        east.call(
            DeleteAclsResponse.class,
            ApiKey.DELETE_ACLS,
            2,
            DeleteAclsRequest.builder().filters(List.of(all)).build());
    changeQuota(true);
    pass(7);
    assertThat(west.cluster.image().accessRules().byId().values())
        .extracting(Acl::principal)
        .containsExactly("User:bob");
    assertThat(west.cluster.image().quotas().byOwner()).isEmpty();
  }

  @Test
  void protectedRecordsAreNotCopiedToAnOpenCluster() {
    start(new MirrorSite(simulation, "east", 1, WITH_ACLS), new MirrorSite(simulation, "west", 1));
    allow(east, "ann");

    assertThatThrownBy(this::mirror).hasMessageContaining("would let everybody read");
    assertThat(west.order(command("add", east).skipsAccess(true))).contains("Mirroring 1 topic");
  }

  @Test
  void aReplicaThatIsAwayAndAConsumerBothLearnOfATruncation() {
    start(new MirrorSite(simulation, "east", 1), new MirrorSite(simulation, "west", 3));
    mirror();
    SimulatedCluster.Copy earlier = east.cluster.copy();
    east.write("a", "lost");
    west.awaitCopied();
    west.commit("local", A, 3);
    west.cluster.node(3).kill();
    east.cluster.putBack(earlier);
    east.cluster.node(1).restart();
    awaitHalted("a");
    assertThatThrownBy(() -> west.order(command("resume").truncates(true)))
        .hasMessageContaining("when all are in sync");
    assertThat(ReplicaBatches.find(west.cluster.node(1), A).orElseThrow().endOfEpoch(0).endOffset())
        .isEqualTo(2);
    assertThat(west.offsets("local")).isEqualTo(Map.of(A, 2L));

    east.write("a", "other");
    west.cluster.node(3).restart();
    west.awaitCopied();
    pass(2);
    assertThat(ReplicaBatches.of(simulation, west.cluster.node(3), A))
        .isEqualTo(ReplicaBatches.of(simulation, east.cluster.node(1), A));
  }

  @Test
  void aPromotedTopicThatIsPurgedIsNotCopiedAgain() {
    start();
    mirror();
    west.order(command("promote").topics(List.of("a")));
    west.run(client -> client.admin().topics().purge("a"));
    pass(12);

    assertThat(west.cluster.image().topic("a")).isEmpty();
    west.order(command("remove"));
    assertThat(west.cluster.image().mirrors()).isEqualTo(Mirrors.NONE);
  }

  @Test
  void checkNamesLowerLimitsAndTheSourcesDefaultsAreCopied() {
    start(
        new MirrorSite(
            simulation,
            "east",
            1,
            "offsets.retention.minutes",
            "100000",
            "log.message.timestamp.after.max.ms",
            "9000000"),
        new MirrorSite(simulation, "west", 1));

    assertThat(west.order(command("check", east))).contains("offsets.retention.minutes=100000");
    mirror();
    assertThat(west.cluster.image().config(ConfigResource.topic("a")))
        .containsEntry("message.timestamp.after.max.ms", "9000000");
  }

  @Test
  void verifyDoesNotPassACopyThatIsBehind() {
    start();
    mirror();
    west.order(command("pause"));
    east.write("a", "z");
    var topic = west.status("a");

    assertThat(west.ask(client -> MirrorSite.mirrors(client).verify(topic)).differences())
        .singleElement()
        .asString()
        .contains("the copy is paused");
  }

  @Test
  void anAclThatIsRevokedAtTheNewSiteIsRevokedAtTheOld() {
    start(WITH_ACLS);
    allow(east, "ann");
    mirror();
    west.order(command("promote"));
    east.order(command("reverse", west));
    assertThat(east.cluster.image().accessRules().byId()).hasSize(1);
    west.run(client -> client.admin().accessRules().remove(client.admin().accessRules().list()));
    pass(7);

    assertThat(east.cluster.image().accessRules().byId()).isEmpty();
  }

  @Test
  void storedGroupsFollowWithTheirAcls() {
    start(WITH_ACLS);
    east.run(
        client -> {
          client.admin().users().join("ann", List.of("interns", "staff"));
          client
              .admin()
              .accessRules()
              .add(AclSyntax.acls("Group:interns", "read", List.of("topic:pay"), "*", false));
        });
    west.run(client -> client.admin().users().join("ann", List.of("own")));
    mirror();
    east.run(client -> client.admin().users().leave("ann", List.of("staff")));
    pass(7);
    west.losePower();

    assertThat(west.cluster.image().memberships().of("ann")).containsExactly("interns", "own");
    assertThat(west.cluster.image().accessRules().byId().values())
        .extracting(Acl::principal)
        .containsExactly("Group:interns");
  }
}
