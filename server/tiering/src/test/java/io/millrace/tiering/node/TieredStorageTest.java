package io.millrace.tiering.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.MetricsPage;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedQuorum;
import io.millrace.broker.fixture.StoreCluster;
import io.millrace.client.Client;
import io.millrace.client.Transactions;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.host.StoreAddress;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedStore.Request;
import io.millrace.simulator.StoreFaults.Fault;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.Read;
import io.millrace.storage.segment.AbortedTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tiered topics in the simulator. The first tests each repeat a fault that Kafka or one of its
/// plugins has had.
@Tag("slow")
final class TieredStorageTest {
  private static final TopicPartition COLD = new TopicPartition("cold", 0);

  private static StoreCluster withColdTopic(int brokers, int records, String... settings) {
    StoreCluster site = new StoreCluster(brokers, settings);
    site.create("cold", 1, brokers, StoreCluster.TIERED);
    site.write("cold", 0, records);
    site.awaitCold("cold");
    return site;
  }

  @Test
  void failedUploadsDoNotCountAsRetainedBytes() {
    try (StoreCluster site = withColdTopic(1, 40)) {
      site.set("cold", "retention.bytes", "30000");
      site.store.faults().set(Fault.LOST_RESPONSE, Request.PUT);
      site.write("cold", 40, 80);
      site.await(() -> site.store.storedBytes() > 100_000);
      site.store.faults().heal();
      site.awaitCold("cold");

      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 80));
    }
  }

  @Test
  void smallRecordsAfterLargeOnesAreNotTakenForLarge() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create(
          "cold",
          1,
          1,
          Map.of(
              "remote.storage.enable",
              "true",
              "retention.bytes",
              "500000",
              "compression.type",
              "uncompressed"));
      site.run(
          client ->
              IntStream.range(0, 12)
                  .forEach(_ -> client.topic("cold").send(null, "x".repeat(50_000))));
      site.awaitBackup();

      site.store.faults().set(Fault.DOWN);
      site.run(
          client -> IntStream.range(0, 200).forEach(_ -> client.topic("cold").send(null, "x")));
      site.pass(Duration.ofSeconds(10));
      site.store.faults().heal();
      site.awaitBackup();
      site.pass(Duration.ofMinutes(1));

      assertThat(site.read("cold")).hasSize(212);
    }
  }

  @Test
  void oldTimestampsBehindStoredRecordsLeaveNoHole() {
    try (StoreCluster site = withColdTopic(1, 10, "log.retention.check.interval.ms", "500")) {
      Instant old = Instant.ofEpochMilli(site.host.clock().wallMs()).minus(Duration.ofDays(30));
      site.store.faults().set(Fault.DOWN);
      for (String value : StoreCluster.values(10, 20)) {
        site.run(
            client ->
                client.topic("cold").send(NewRecord.<String, String>of(null, value).withTime(old)));
      }
      site.pass(Duration.ofSeconds(5));
      site.store.faults().heal();
      site.write("cold", 20, 30);
      site.awaitCold("cold");

      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 30));
    }
  }

  @Test
  void aDamagedLocalBatchIsCopiedFromTheStore() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("cold", 1, 1, Map.of("remote.storage.enable", "true"));
      site.write("cold", 0, 20);
      site.awaitBackup();
      SimulatedCluster.Node node = site.leader("cold");
      PartitionLog log = site.log(node, "cold");
      Path file = log.view().segments().first().file().path();
      byte[] bytes = node.host().disk().content(file).orElseThrow();
      bytes[bytes.length / 2]++;
      node.host().disk().tamper(file, Optional.of(bytes));

      site.simulation.run(node.host(), "report", () -> log.home().damages().add(COLD, 0));
      site.pass(Duration.ofMinutes(1));

      assertThat(log.home().damages().foundCount()).isOne();
      assertThat(log.logStartOffset()).isZero();
      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 20));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLocalSegmentThatAStartMissesIsReadFromTheStore(boolean isCrash) {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create(
          "cold", 1, 1, Map.of("remote.storage.enable", "true", "internal.segment.bytes", "1500"));
      site.write("cold", 0, 20);
      site.awaitBackup();
      site.pass(Duration.ofSeconds(10));
      SimulatedCluster.Node node = site.leader("cold");
      var segments = site.log(node, "cold").view().segments();
      Path file = segments.get(1).file().path();
      long next = segments.get(2).baseOffset();

      if (isCrash) {
        node.crash();
      } else {
        node.stop();
        site.await(() -> !node.host().isUp());
      }
      node.host().disk().tamper(file, Optional.empty());
      node.restart();
      site.await(node::isServing);

      assertThat(site.log(node, "cold").logStartOffset()).isEqualTo(next);
      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 20));
    }
  }

  @Test
  void retentionKeepsTheMarkerOfATransactionThatIsOpenInTheStore() {
    try (StoreCluster site = new StoreCluster(1, "log.retention.check.interval.ms", "500")) {
      site.create("cold", 1, 1, StoreCluster.TIERED);
      site.set("cold", "retention.bytes", "8000");
      site.run(
          client -> {
            try (Transactions transactions = client.transactions("t")) {
              assertThatThrownBy(
                      () ->
                          transactions.run(
                              each -> {
                                each.send(client.topic("cold"), "k", "aborted").join();
                                site.await("the upload", () -> site.archive("cold").end() > 0);
                                site.store.setLatency(Duration.ofSeconds(20));
                                client.topic("cold").send("k", "begins an upload");
                                site.sleep(Duration.ofSeconds(3));
                                throw new IllegalStateException("abort");
                              }))
                  .hasMessage("abort");
              StoreCluster.values(0, 150).forEach(value -> client.topic("cold").send("k", value));
              site.sleep(Duration.ofSeconds(3));
              client
                  .admin()
                  .settings()
                  .change(SettingsOf.TOPIC, "cold", Map.of("retention.bytes", Optional.of("-1")));
              site.store.setLatency(Duration.ofMillis(20));
              transactions.run(each -> each.send(client.topic("cold"), "k", "kept").join());
            }
          });
      site.awaitCold("cold");

      assertThat(site.read("cold")).contains("kept").doesNotContain("aborted");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAbortCountsIfTheDiskHasLostTheTransactionAndTheStoreLacksItsMarker(boolean isStillOpen) {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create(
          "cold", 1, 1, Map.of("remote.storage.enable", "true", "internal.segment.bytes", "4000"));
      AtomicBoolean mayAbort = new AtomicBoolean();
      var producer = site.host.tasks().start("producer", () -> abortWhen(site, mayAbort::get));
      site.await(() -> site.archive("cold").end() == 21);
      site.store.faults().set(Fault.LOST_RESPONSE, Request.PUT);
      SimulatedCluster.Node node = site.leader("cold");
      mayAbort.set(!isStillOpen);
      site.await(() -> isStillOpen || site.log(node, "cold").logEndOffset() == 22);
      loseFirstSegment(site, node);

      if (isStillOpen) {
        PartitionLog log = site.log(node, "cold");
        assertThatThrownBy(() -> site.ask(_ -> abortedWithin(site, log, Duration.ofSeconds(5))))
            .hasMessageEndingWith("from offset 0 on is still open");
        mayAbort.set(true);
      }
      site.await(() -> producer.isDone() && site.log(node, "cold").logEndOffset() == 22);
      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 20));
    }
  }

  @Test
  void aTransactionWhoseBeginningOnlyTheStoreHasIsAbortedIfItsMarkerIsLost() {
    try (StoreCluster site = new StoreCluster(1, "transaction.max.timeout.ms", "60000")) {
      site.create("cold", 1, 1, Map.of("remote.storage.enable", "true"));
      AtomicBoolean mayAbort = new AtomicBoolean();
      var producer = site.host.tasks().start("producer", () -> abortWhen(site, mayAbort::get));
      site.await(() -> site.archive("cold").end() == 21);
      site.store.faults().set(Fault.LOST_RESPONSE, Request.PUT);
      SimulatedCluster.Node node = site.leader("cold");
      mayAbort.set(true);
      site.await(() -> producer.isDone() && site.log(node, "cold").logEndOffset() == 22);
      loseFirstSegment(site, node);

      // The store ends before the log begins.
      PartitionLog log = site.log(node, "cold");
      assertThatThrownBy(() -> site.ask(_ -> abortedWithin(site, log, Duration.ofSeconds(5))))
          .hasMessageEndingWith("being downloaded from the store");

      site.store.faults().clear(Fault.LOST_RESPONSE);
      site.write("cold", 20, 21);

      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 21));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 101})
  void aSkippedExtentReleasesNoForgottenTransaction(int lost) {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("cold", 1, 1, Map.of("remote.storage.enable", "true"));
      site.write("cold", 100, 101);
      site.awaitBackup();
      AtomicBoolean mayAbort = new AtomicBoolean();
      var producer = site.host.tasks().start("producer", () -> abortWhen(site, mayAbort::get));
      site.await(() -> site.archive("cold").end() == 22);
      site.write("cold", 101, 102);
      site.await(() -> site.archive("cold").end() == 23);
      SimulatedCluster.Node node = site.leader("cold");
      site.keysWith(StoreCluster.values(lost, lost + 1).getFirst()).forEach(site.store::remove);
      loseFirstSegment(site, node);
      assertThat(site.skipLost()).hasSize(1);

      PartitionLog log = site.log(node, "cold");
      assertThatThrownBy(() -> site.ask(_ -> abortedWithin(site, log, Duration.ofSeconds(5))))
          .hasMessageEndingWith("from offset 1 on is still open");
      mayAbort.set(true);
      site.await(producer::isDone);
    }
  }

  /// Writes one record in a transaction, and twenty outside of it.
  private static void abortWhen(StoreCluster site, BooleanSupplier condition) {
    try (Client client = site.connect(true);
        Transactions transactions = client.transactions("t")) {
      assertThatThrownBy(
              () ->
                  transactions.run(
                      each -> {
                        each.send(client.topic("cold"), "k", "aborted").join();
                        StoreCluster.values(0, 20)
                            .forEach(value -> client.topic("cold").send("k", value));
                        site.await("the abort", condition);
                        throw new IllegalStateException("abort");
                      }))
          .hasMessage("abort");
    }
  }

  private static void loseFirstSegment(StoreCluster site, SimulatedCluster.Node node) {
    Path first = site.log(node, "cold").view().segments().first().file().path();
    node.stop();
    site.await(() -> !node.host().isUp());
    node.host().disk().files(Path.of("/")).stream()
        .filter(
            file -> file.equals(first) || file.toString().matches(".*/cold-0/.*(index|snapshot)"))
        .forEach(file -> node.host().disk().tamper(file, Optional.empty()));
    node.restart();
    site.await(node::isServing);
  }

  private static List<AbortedTransaction> abortedWithin(
      StoreCluster site, PartitionLog log, Duration time) throws IOException, InterruptedException {
    Clock clock = site.host.clock();
    return Read.await(clock, clock.deadlineIn(time), () -> log.abortedTransactions(0, 21))
        .orThrow();
  }

  @Test
  void twoLeadersLeaveNoOverlapAndDeletionGoesOn() {
    try (StoreCluster site = withColdTopic(3, 20, "backup.history.ms", "0")) {
      SimulatedCluster.Node first = site.leader("cold");
      site.store.setLatency(Duration.ofSeconds(5));
      site.write("cold", 20, 40);
      site.pass(Duration.ofSeconds(1));
      site.run(client -> client.admin().topics().lead(COLD, first.id() % 3 + 1));
      site.write("cold", 40, 60);
      site.store.setLatency(Duration.ofMillis(20));
      site.awaitCold("cold");

      assertThat(site.archive("cold").isContiguous()).isTrue();
      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 60));
      site.set("cold", "retention.ms", "1000");
      site.await(() -> site.dataKeys().isEmpty());
      assertThat(site.read("cold")).isEmpty();
    }
  }

  @Test
  void oneFetchDownloadsForAllItsPartitionsAtOnce() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("cold", 8, 1, StoreCluster.TIERED);
      site.run(
          client ->
              IntStream.range(0, 8)
                  .forEach(
                      i ->
                          client
                              .topic("cold")
                              .send(NewRecord.<String, String>of(null, "v").withPartition(i))));
      site.awaitCold("cold");
      site.store.setLatency(Duration.ofSeconds(2));
      long start = site.simulation.nanos();

      assertThat(site.read("cold")).hasSize(8);
      // One after the other, they would take at least eight seconds.
      assertThat(Duration.ofNanos(site.simulation.nanos() - start))
          .isLessThan(Duration.ofSeconds(7));
    }
  }

  @Test
  void aDownloadOutlivesTheFetchesThatGiveUpOnIt() {
    try (StoreCluster site = withColdTopic(1, 1)) {
      site.store.setLatency(Duration.ofSeconds(10));
      long before = site.store.bytesRead();

      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 1));
      assertThat(site.store.bytesRead() - before).isLessThan(20_000);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HANG", "DOWN", "THROTTLE", "DENY"})
  void anOutageIsReportedAndLosesNothing(Fault fault) {
    try (StoreCluster site = withColdTopic(1, 20)) {
      site.create("hot", 1, 1, Map.of());
      site.store.faults().set(fault);
      long start = site.simulation.nanos();
      site.write("cold", 20, 60);
      site.write("hot", 0, 5);
      assertThat(site.read("hot")).hasSize(5);
      assertThat(Duration.ofNanos(site.simulation.nanos() - start))
          .isLessThan(Duration.ofSeconds(3));
      site.pass(Duration.ofSeconds(15));

      assertThat(site.log(site.leader("cold"), "cold").logStartOffset()).isEqualTo(20);
      assertThat(site.status().problems()).isNotEmpty();
      assertThat(site.status().restorableAgeMs()).isGreaterThan(14_000);
      site.store.faults().heal();
      site.awaitCold("cold");
      site.awaitBackup();
      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 60));
      assertThat(site.status().problems()).isEmpty();
    }
  }

  @Test
  void committedReadsNeedOnlyTheIndexesThatAbortSomethingOfTheirRange() {
    try (StoreCluster site = new StoreCluster(3)) {
      site.create("cold", 1, 1, StoreCluster.TIERED);
      site.run(
          client -> {
            try (Transactions transactions = client.transactions("t")) {
              transactions.run(
                  each -> {
                    var _ = each.send(client.topic("cold"), "k", "kept");
                  });
              // The marker of this one is many extents after its record.
              assertThatThrownBy(
                      () ->
                          transactions.run(
                              each -> {
                                each.send(client.topic("cold"), "k", "aborted").join();
                                for (String value : StoreCluster.values(0, 60)) {
                                  client.topic("cold").send("k", value);
                                  site.host.clock().sleep(Duration.ofMillis(200));
                                }
                                throw new IllegalStateException("abort");
                              }))
                  .hasMessage("abort");
            }
          });
      site.write("cold", 60, 200);
      site.awaitCold("cold");
      site.restart();
      site.await(site.cluster::isWhole);
      long before = site.store.count(Request.GET);

      List<AbortedTransaction> aborted =
          site.ask(
              _ ->
                  Read.await(
                          site.host.clock(),
                          Deadline.NEVER,
                          () -> site.log(site.leader("cold"), "cold").abortedTransactions(0, 4))
                      .orThrow());

      assertThat(aborted).extracting(AbortedTransaction::firstOffset).containsExactly(2L);
      assertThat(site.archive("cold").extents()).hasSizeGreaterThan(10);
      assertThat(site.store.count(Request.GET) - before).isLessThan(5);
      assertThat(site.read("cold")).hasSize(201).contains("kept").doesNotContain("aborted");
    }
  }

  @Test
  void theCatalogIsThereAsSoonAsAnyNodeServes() {
    try (StoreCluster site = withColdTopic(3, 30)) {
      site.restart();

      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 30));
    }
  }

  @Test
  void bothTiersJudgeAgeByTheTimestampsOfRecords() {
    try (StoreCluster site =
        new StoreCluster(1, "log.message.timestamp.after.max.ms", "86400000")) {
      site.create(
          "cold",
          1,
          1,
          Map.of(
              "remote.storage.enable",
              "true",
              "local.retention.ms",
              "10000",
              "retention.ms",
              "60000",
              "segment.ms",
              "1000"));
      Instant now = Instant.ofEpochMilli(site.host.clock().wallMs());
      for (int seconds : new int[] {-120, -20, 100}) {
        site.run(
            client ->
                client
                    .topic("cold")
                    .send(
                        NewRecord.<String, String>of(null, "at " + seconds)
                            .withTime(now.plusSeconds(seconds))));
        site.pass(Duration.ofSeconds(3));
      }

      assertThat(site.read("cold")).containsExactly("at -20", "at 100");
      assertThat(site.log(site.leader("cold"), "cold").logStartOffset()).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HANG", "DOWN"})
  void theLagMetricsGrowWhileTheStoreIsAway(Fault fault) {
    String pending = "millrace_store_pending_bytes";
    String age = "millrace_backup_age_seconds";
    try (StoreCluster site = withColdTopic(1, 1, "http.listeners", "http://b1:9404")) {
      site.awaitBackup();
      assertThat(metrics(site).value(pending)).isZero();
      site.store.faults().set(fault);
      for (int round = 1; round <= 2; round++) {
        site.write("cold", 0, 10);
        site.pass(Duration.ofSeconds(5));

        MetricsPage page = metrics(site);
        assertThat(page.value(pending)).isBetween(round * 2_000.0, round * 3_000.0);
        assertThat(page.value(age)).isBetween(round * 5.0, round * 5.0 + 3);
      }
      if (fault == Fault.DOWN) {
        assertThat(metrics(site).value("millrace_store_failing")).isOne();
      }

      site.store.faults().heal();
      site.awaitBackup();
      site.awaitBackup();
      MetricsPage page = metrics(site);
      assertThat(page.value(pending)).isZero();
      assertThat(page.value("millrace_store_failing")).isZero();
      assertThat(page.value(age)).isLessThan(3);
    }
  }

  private static MetricsPage metrics(StoreCluster site) {
    String response =
        site.ask(
            _ -> {
              try (Net.Connection connection =
                  site.host.net().connect(new Net.Endpoint("b1", 9404), Deadline.NEVER)) {
                connection.write(UTF_8.encode("GET /metrics HTTP/1.0\r\n\r\n"));
                ByteBuffer bytes = ByteBuffer.allocate(1 << 20);
                while (connection.read(bytes) >= 0) {}
                return UTF_8.decode(bytes.flip()).toString();
              }
            });
    return MetricsPage.parse(response.substring(response.indexOf("\r\n\r\n") + 4));
  }

  /// The broker gives up on a commit that has succeeded. When its metadata catch up, local
  /// retention deletes those records. An upload that was planned before would replace their extents
  /// with empty ones.
  @Test
  void aCommitThatTheBrokerSeesLateLosesNothing() {
    try (StoreCluster site = new StoreCluster(2)) {
      SimulatedQuorum quorum = site.cluster.quorum();
      quorum.calmDown();
      // More than a broker uploads at a time, so that some wait for the slow store.
      int partitions = 16;
      site.create("cold", partitions, 1, StoreCluster.TIERED);
      writeToAll(site, partitions);
      site.awaitBackup();
      site.store.setLatency(Duration.ofSeconds(3));
      writeToAll(site, partitions);
      int follower = 3 - quorum.leaderId();
      site.pass(Duration.ofSeconds(1));
      quorum.delay(follower);
      site.await(
          () -> site.cluster.image().archive().partitions().allMatch(each -> each.end() == 2));
      site.pass(Duration.ofSeconds(31)); // the timeout of a commit is 30 s
      quorum.delay(Quorum.NOBODY);
      site.store.setLatency(Duration.ofMillis(20));
      site.pass(Duration.ofSeconds(5));

      assertThat(site.cluster.image().archive().allExtents().map(Extent::bytes)).doesNotContain(0);
      assertThat(site.read("cold")).hasSize(2 * partitions);
    }
  }

  /// Each record is large enough for an object of its own.
  private static void writeToAll(StoreCluster site, int partitions) {
    NewRecord<String, String> record = NewRecord.of(null, "x".repeat(2_500));
    site.run(
        client ->
            IntStream.range(0, partitions)
                .forEach(i -> client.topic("cold").send(record.withPartition(i))));
  }

  @Test
  void aNewReplicaCopiesOnlyTheTailAndKnowsTheProducers() {
    try (StoreCluster site = new StoreCluster(3)) {
      site.create("cold", 1, 1, Map.of("remote.storage.enable", "true"));
      site.write("cold", 0, 50);
      site.awaitBackup();
      SimulatedCluster.Node target = site.cluster.node(site.leader("cold").id() % 3 + 1);

      site.run(
          client -> new ClusterOperations(Machinery.of(client)).move(COLD, List.of(target.id())));
      site.await(() -> site.leader("cold") == target && site.cluster.isWhole());
      site.write("cold", 50, 55);

      assertThat(site.log(target, "cold").logStartOffset()).isEqualTo(50);
      assertThat(site.log(target, "cold").activeProducers()).hasSize(2);
      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 55));
    }
  }

  @Test
  void aFollowerThatWasAwayResumesWhereTheStoreEnds() {
    try (StoreCluster site = withColdTopic(3, 10)) {
      SimulatedCluster.Node away = site.cluster.node(site.leader("cold").id() % 3 + 1);
      away.crash();
      site.write("cold", 10, 60);
      site.awaitCold("cold");
      away.restart();
      site.await(site.cluster::isWhole);
      site.run(client -> client.admin().topics().lead(COLD, away.id()));

      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 60));
    }
  }

  @Test
  void offsetsAreFoundByTimeInTheStore() {
    try (StoreCluster site = withColdTopic(1, 60)) {
      List<StoredRecord<String, String>> all = site.records("cold");
      for (StoredRecord<String, String> each :
          List.of(all.getFirst(), all.get(31), all.getLast())) {
        long first =
            all.stream()
                .filter(other -> other.timeMs() >= each.timeMs())
                .findFirst()
                .orElseThrow()
                .offset();

        assertThat(
                site.<Long>ask(
                    client -> {
                      try (var records = client.topic("cold").read().from(each.time()).untilEnd()) {
                        return records.iterator().next().offset();
                      }
                    }))
            .isEqualTo(first);
      }
    }
  }

  @Test
  void deletedRecordsAndOrphansLeaveTheStore() {
    try (StoreCluster site = withColdTopic(1, 60, "backup.history.ms", "0")) {
      site.store.faults().set(Fault.LATE_WRITE, Request.PUT);
      site.write("cold", 60, 70);
      site.pass(Duration.ofSeconds(5));
      site.store.faults().heal();
      site.awaitCold("cold");
      site.run(client -> client.admin().topics().trim(Map.of(COLD, 45L)));
      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(45, 70));
      site.pass(Duration.ofMinutes(3));

      assertThat(site.storeHas(StoreCluster.values(11, 12).getFirst())).isFalse();
      assertThat(site.dataKeys())
          .hasSameSizeAs(
              site.archive("cold").extents().stream().map(Extent::stored).distinct().toList());
    }
  }

  @Test
  void aDamagedObjectIsNeverServed() {
    try (StoreCluster site = withColdTopic(1, 1)) {
      String key = site.dataKeys().getFirst();
      site.store.flipByte(key, 7); // of the base offset, which the batch's own checksum leaves out

      assertThatThrownBy(
              () ->
                  site.ask(
                      _ ->
                          Read.await(
                              site.host.clock(),
                              Deadline.NEVER,
                              () -> site.log(site.leader("cold"), "cold").read(0, 1000, 1, true))))
          .hasStackTraceContaining(key + " in s3://bucket/logs is damaged");
      site.store.flipByte(key, 7);
      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 1));
    }
  }

  @Test
  void withoutABackupOnlySealedSegmentsThatAreDueAreUploaded() {
    try (StoreCluster site = new StoreCluster(1, "backup.enable", "false")) {
      site.create("hot", 1, 1, Map.of());
      site.create(
          "cold",
          1,
          1,
          Map.of(
              "remote.storage.enable",
              "true",
              "internal.segment.bytes",
              "4000",
              "remote.copy.lag.ms",
              "20000"));
      site.write("hot", 0, 5);
      site.write("cold", 0, 20);
      site.pass(Duration.ofSeconds(10));
      assertThat(site.dataKeys()).isEmpty();
      site.pass(Duration.ofSeconds(15));

      assertThat(site.archive("cold").end())
          .isEqualTo(site.log(site.leader("cold"), "cold").view().segments().active().baseOffset())
          .isPositive();
      assertThat(site.archive("hot").extents()).isEmpty();
      assertThat(site.store.keys()).noneMatch(key -> key.matches("manifests/.*/\\d.*"));
    }
  }

  @Test
  void tieringEndsOnlyOnPurpose() {
    try (StoreCluster site = withColdTopic(1, 20)) {
      assertThatThrownBy(() -> site.set("cold", "remote.storage.enable", "false"))
          .hasStackTraceContaining("remote.log.delete.on.disable=true");
      assertThatThrownBy(() -> site.set("cold", "remote.log.copy.disable", "true"))
          .hasStackTraceContaining("to -2");
      site.set("cold", "remote.log.copy.disable", "true", "local.retention.bytes", "-2");
      site.write("cold", 20, 50);
      site.pass(Duration.ofSeconds(5));
      assertThat(site.archive("cold").end()).isEqualTo(20);
      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 50));

      site.set(
          "cold",
          "remote.log.copy.disable",
          "false",
          "remote.storage.enable",
          "false",
          "remote.log.delete.on.disable",
          "true");
      site.await(() -> !site.archive("cold").isTiered());
      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(20, 50));
    }
  }

  @Test
  void aFollowerWithOlderRecordsRejoinsAnIdlePartitionThatIsNoLongerTiered() {
    try (StoreCluster site = withColdTopic(3, 20)) {
      site.set("cold", "local.retention.bytes", "-2");
      site.write("cold", 20, 80);
      site.await(() -> site.archive("cold").end() == 80);
      SimulatedCluster.Node leader = site.leader("cold");
      SimulatedCluster.Node follower = site.cluster.node(1 + leader.id() % 3);
      site.simulation.run(
          leader.host(),
          "local retention",
          () -> site.log(leader, "cold").followLogStartOffset(50));
      site.write("cold", 80, 81);
      site.pass(Duration.ofSeconds(5));
      site.set("cold", "remote.storage.enable", "false", "remote.log.delete.on.disable", "true");
      site.await(() -> !site.archive("cold").isTiered());
      site.pass(Duration.ofSeconds(5));

      follower.host().disk().faults().hang(Path.of("/"));
      site.set("cold", "retention.ms", "-1"); // The broker writes its stamp, and notices the hang.
      site.await(() -> !site.cluster.isWhole());
      follower.host().disk().faults().heal();

      site.await(site.cluster::isWhole);
      assertThat(site.log(follower, "cold").logStartOffset()).isEqualTo(50);
    }
  }

  @Test
  void aNodeWithAnotherAddressUploadsNothing() {
    try (StoreCluster site = withColdTopic(3, 5)) {
      site.cluster.set("remote.storage.url", "s3://other");
      site.restart();
      site.write("cold", 5, 10);
      site.pass(Duration.ofSeconds(5));

      assertThat(site.simulation.store(StoreAddress.parse("s3://other")).keys())
          .noneMatch(key -> key.startsWith("data/"));
      assertThat(site.status().problems())
          .anyMatch(each -> each.contains("is not the store of this cluster"));
    }
  }

  @Test
  void requestsAndTheCatalogDoNotGrowWithPartitionsOrRounds() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("wide", 50, 1, Map.of());
      long before = site.store.count(Request.PUT);
      site.run(
          client -> {
            for (int round = 0; round < 40; round++) {
              IntStream.range(0, 50)
                  .forEach(
                      i ->
                          client
                              .topic("wide")
                              .sendAsync(
                                  NewRecord.<String, String>of(null, "v").withPartition(i),
                                  (_, _) -> {}));
              site.host.clock().sleep(Duration.ofSeconds(1));
            }
          });
      site.awaitBackup();

      assertThat(site.store.count(Request.PUT) - before).isLessThan(3 * 45);
      assertThat(site.archive("wide").end()).isEqualTo(40);
      assertThat(site.archive("wide").extents()).hasSizeLessThan(10);
    }
  }
}
