package io.millrace.scenarios.cluster;

import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.StoreCluster;
import io.millrace.checker.Action;
import io.millrace.checker.Event;
import io.millrace.checker.Mop;
import io.millrace.checker.Operation;
import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.record.Format;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Tasks;
import io.millrace.metadata.ClusterImage;
import io.millrace.ops.cluster.BackupOperations;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.replication.LedPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.workloads.Calls;
import io.millrace.workloads.ProductPipeline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Ends a [SimulatedClusterRun] with the loss of all nodes, restores the backup into an empty
/// cluster, and compares that with the history.
final class ClusterDisaster {
  /// Begins the message of each failure.
  private static final String PREFIX = "after the restore, ";

  private static final Duration LIMIT = Duration.ofMinutes(3);

  /// Times are in whole milliseconds, and a decision may be stamped with the next one.
  private static final long ROUNDING_MS = 2;

  private final Simulation simulation;
  private final ClusterHistory history;
  private final ClusterTiering tiering;
  private final SimulatedHost host;
  private final SplittableRandom random;
  private final ClusterImage lost;
  private final SimulatedCluster cluster;
  private final ProductClients product;

  /// Destroys the cluster.
  ClusterDisaster(
      Simulation simulation, SimulatedCluster old, ClusterHistory history, ClusterTiering tiering) {
    this.simulation = simulation;
    this.history = history;
    this.tiering = tiering;
    this.host = simulation.host("auditor");
    this.random = new SplittableRandom(simulation.seed() * 7919 + 9);
    this.lost = old.image();
    this.cluster = old.replace();
    this.product = new ProductClients(cluster.addresses());
  }

  /// Restores and checks. Returns the number of acknowledged records that had to come back.
  ///
  /// @param pipeline the group that copies exactly once, if the run has one
  long restore(Optional<ProductPipeline> pipeline) {
    long untilMs = random.nextInt(3) == 0 ? host.clock().wallMs() - random.nextInt(8_000) : -1;
    cluster.quorum().calmDown();
    cluster.start(LIMIT);
    RestoreClusterResponse response = ask(client -> restore(client, untilMs));
    List<StoredRecord<byte[], byte[]>> records = ask(this::readAll);
    List<Mop.Read> reads = records.stream().map(history::read).toList();
    long due = checkRecords(reads, response.restoredMs());
    checkGroups(response);
    // Without a common time, a copy may be restored although its source was decided later.
    if (pipeline.isPresent() && !tiering.hadWrongClock()) {
      checkPipeline(pipeline.get(), response, records);
    }
    List<Mop.Read> expected = new ArrayList<>(reads);
    expected.addAll(ask(this::writeMore));
    checkProducerIds();
    await(
        "the cluster is whole, and has copied the backup",
        () ->
            cluster.isWhole()
                && cluster
                    .image()
                    .archive()
                    .allExtents()
                    .noneMatch(each -> cluster.image().archive().isBorrowed(each.stored())));
    List<Mop.Read> again = ask(this::readAll).stream().map(history::read).toList();
    require(
        again.size() == expected.size() && new HashSet<>(again).containsAll(expected),
        () -> "a second read differs from the first");
    return due;
  }

  private RestoreClusterResponse restore(Client client, long untilMs) throws IOException {
    BackupOperations backup = new ClusterOperations(Machinery.of(client)).backup();
    RestoreClusterResponse response =
        backup.restore(
            RestoreClusterRequest.builder()
                .url(StoreCluster.ADDRESS.toString())
                .untilMs(untilMs)
                .build());
    Map<String, String> errors = backup.commit(response.offsets());
    require(
        errors.values().stream().allMatch(String::isEmpty),
        () -> "offsets cannot be committed: " + errors);
    return response;
  }

  private List<StoredRecord<byte[], byte[]>> readAll(Client client) {
    List<StoredRecord<byte[], byte[]>> all = new ArrayList<>();
    for (String topic :
        history.partitions().stream().map(TopicPartition::topic).distinct().toList()) {
      Calls.patiently(client.topic(topic, Format.bytes(), Format.bytes()).read()::untilEnd)
          .forEach(all::add);
    }
    return all;
  }

  private long checkRecords(List<Mop.Read> reads, long restoredMs) {
    Map<Long, Long> offsets = new HashMap<>();
    for (Mop.Read read : reads) {
      require(
          offsets.put(read.value(), read.offset()) == null,
          () -> "a record is there twice: " + read);
    }
    long originMs = host.clock().wallMs() - simulation.nanos() / 1_000_000;
    long dueNanos =
        Duration.ofMillis(Math.max(0, restoredMs - tiering.aheadMs() - ROUNDING_MS - originMs))
            .toNanos();
    long due = 0;
    for (Operation operation : history.history().operations()) {
      List<Mop.Write> writes = ClusterHistory.writes(operation);
      List<Mop.Write> found =
          writes.stream().filter(each -> offsets.containsKey(each.value())).toList();
      require(
          found.isEmpty() || found.size() == writes.size(),
          () -> "a transaction has only %s: %s".formatted(found, operation));
      require(
          found.isEmpty() || operation.type() != Event.Type.FAIL,
          () -> "an aborted record is there: " + operation);
      for (Mop.Write write : found) {
        require(
            !write.hasOffset() || Objects.equals(offsets.get(write.value()), write.offset()),
            () -> "a record has moved: " + write);
      }
      if (operation.isOk() && operation.completion().orElseThrow().nanos() < dueNanos) {
        require(
            found.size() == writes.size(),
            () -> "a record from before %.3fs is lost: %s".formatted(dueNanos / 1e9, operation));
        due += writes.size();
      }
    }
    return due;
  }

  private void checkGroups(RestoreClusterResponse response) {
    for (var each : response.offsets()) {
      TopicPartition name = new TopicPartition(each.topic(), each.partition());
      require(
          each.offset() <= StoreInvariants.archiveOf(cluster.image(), name).restored().end(),
          () -> "a group is ahead of its log: " + each);
    }
  }

  /// The offsets of the group were committed with its output, so they tell what that must be.
  private void checkPipeline(
      ProductPipeline pipeline,
      RestoreClusterResponse response,
      List<StoredRecord<byte[], byte[]>> records) {
    List<StoredRecord<byte[], byte[]>> done =
        records.stream()
            .filter(
                record ->
                    response.offsets().stream()
                        .anyMatch(
                            each ->
                                each.groupId().equals(SimulatedClusterRun.GROUP)
                                    && each.topic().equals(record.topic())
                                    && each.partition() == record.partition()
                                    && record.offset() < each.offset()))
            .toList();
    var _ =
        ask(
            client -> {
              pipeline.check(client, host, done);
              return true;
            });
  }

  /// Writes a record to each partition. None may get an offset that a client has seen before.
  private List<Mop.Read> writeMore(Client client) {
    long[] seen = new long[history.keyCount()];
    for (Event event : history.history().events()) {
      for (Mop mop : event.action() instanceof Action.Work work ? work.mops() : List.<Mop>of()) {
        long offset =
            switch (mop) {
              case Mop.Write write -> write.offset();
              case Mop.Read read -> read.offset();
              case Mop.SentOffset _ -> 0;
            };
        seen[mop.key()] = Math.max(seen[mop.key()], offset);
      }
    }
    List<Mop.Read> written = new ArrayList<>();
    for (int key = 0; key < history.keyCount(); key++) {
      TopicPartition name = history.partition(key);
      long value = history.newValue();
      long offset =
          client
              .topic(name.topic(), Format.bytes(), Format.bytes())
              .send(
                  NewRecord.<byte[], byte[]>of(null, ClusterHistory.payload(key, value))
                      .withPartition(name.partition()))
              .offset();
      require(offset > seen[key], () -> "%s assigns offset %d again".formatted(name, offset));
      written.add(new Mop.Read(key, offset, value));
    }
    return written;
  }

  private void checkProducerIds() {
    for (SimulatedCluster.Node node : cluster.nodes()) {
      for (LedPartition led : node.server().orElseThrow().partitions().led()) {
        require(
            led.log().activeProducers().stream()
                .allMatch(each -> each.producerId() >= lost.producerIds().next()),
            () -> led.name() + " has a producer with an id of the lost cluster");
      }
    }
  }

  private <T> T ask(ClusterFixture.Step<T> step) {
    List<T> result = new ArrayList<>();
    Tasks.Task task =
        host.tasks()
            .start(
                "audit",
                () -> {
                  try (Client client = product.connect(host)) {
                    result.add(step.run(client));
                  } catch (Exception e) {
                    throw new AssertionError(PREFIX + e.getMessage(), e);
                  }
                });
    await("a client is served", task::isDone);
    return result.getFirst();
  }

  private void await(String what, BooleanSupplier condition) {
    for (long end = simulation.nanos() + LIMIT.toNanos();
        !condition.getAsBoolean();
        simulation.runFor(Duration.ofMillis(100))) {
      require(
          simulation.nanos() < end, () -> "it takes more than %s until %s".formatted(LIMIT, what));
    }
  }

  private static void require(boolean holds, Supplier<String> failure) {
    if (!holds) {
      throw new AssertionError(PREFIX + failure.get());
    }
  }
}
