package io.millrace.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterImages;
import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionChangeRecord;
import io.millrace.metadata.record.PartitionRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AssignReplicasToDirsRequest;
import io.millrace.protocol.message.AssignReplicasToDirsResponse;
import io.millrace.replication.BrokerView;
import io.millrace.replication.FetcherOptions;
import io.millrace.replication.LeaderContext;
import io.millrace.replication.Partitions;
import io.millrace.replication.ReplicaFetchers;
import io.millrace.replication.ReplicationThrottle;
import io.millrace.simulator.DiskFaults.Operation;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.log.LogDirectoryOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Broker 1 cannot open the log of a partition that it is to lead.
class LocalPartitionsTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Path DATA = Path.of("/data");
  private static final Uuid TOPIC = new Uuid(7, 7);
  private static final TopicPartition NAME = new TopicPartition("a", 0);

  private final Simulation simulation = new Simulation(3);
  private final SimulatedHost host = simulation.host("node");
  private final Partitions partitions = new Partitions();

  /// The directories reported to the controller.
  private final List<Uuid> reported = new ArrayList<>();

  private final LogDirectories directories;
  private final LocalPartitions local;
  private ClusterImage image = ClusterImage.EMPTY;

  LocalPartitionsTest() {
    List<LogDirectories> opened = new ArrayList<>();
    simulation.run(
        host,
        "open",
        () ->
            opened.add(
                LogDirectories.open(
                    host,
                    DATA,
                    List.of(DATA),
                    LogDirectoryOptions.of(1, Optional.of("cluster")).withJournalBytes(0))));
    directories = opened.getFirst();
    ControllerChannel controller =
        (_, _, request, _) -> {
          ((AssignReplicasToDirsRequest) request)
              .directories()
              .forEach(directory -> reported.add(directory.id()));
          return AssignReplicasToDirsResponse.builder().build();
        };
    DirectoryAssignments assignments =
        new DirectoryAssignments(host, 1, () -> 1, controller, directories);
    assignments.start();

    local =
        new LocalPartitions(
            roles(),
            new LocalPartitions.Storage(
                directories,
                assignments,
                new ReplicaMoves(
                    host, 1, ClusterImages.committed(() -> image), directories, assignments),
                List.of()),
            new BrokerSettings(1, BrokerConfigs.read(Map.of())));
  }

  private ReplicaRoles roles() {
    ReplicationThrottle throttle = new ReplicationThrottle(host.clock());
    return new ReplicaRoles(
        new LeaderContext(1, host.clock(), BrokerView.NONE, (_, _) -> {}, LIMIT, false, throttle),
        new ReplicaFetchers(
            host,
            leader -> {
              throw new IOException("broker " + leader + " is not reached");
            },
            new FetcherOptions(
                new FetcherOptions.Identity(1, () -> 1, -1),
                LIMIT,
                1,
                1 << 20,
                1 << 20,
                LIMIT,
                true)),
        partitions,
        List.of());
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  private void announce(MetadataRecord... records) {
    ImageDelta delta = ImageDelta.of(image, image.offset() + 1, 1, List.of(records));
    image = delta.after();
    simulation.run(host, "announce", () -> local.onImage(delta));
  }

  private void announceTopic() {
    Uuid directory = directories.metadata().directoryId();
    announce(
        TopicRecord.builder().name(NAME.topic()).topicId(TOPIC).build(),
        PartitionRecord.builder()
            .topicId(TOPIC)
            .partitionId(NAME.partition())
            .replicas(List.of(1, 2))
            .isr(List.of(1, 2))
            .leader(1)
            .leaderEpoch(0)
            .partitionEpoch(0)
            .directories(List.of(directory, new Uuid(8, 8)))
            .build());
  }

  private static PartitionChangeRecord.Builder change() {
    return PartitionChangeRecord.builder().topicId(TOPIC).partitionId(NAME.partition());
  }

  private void awaitReport() {
    awaitReport(LogDirectories.LOST);
    assertThat(partitions.find(NAME)).isEmpty();
  }

  private void awaitReport(Uuid directory) {
    simulation.runUntil(() -> !reported.isEmpty(), LIMIT);
    // One image may cause the same report twice. The second must not count for the next image.
    simulation.runFor(Duration.ofMillis(100));
    assertThat(reported).containsOnly(directory);
    reported.clear();
  }

  /// The directory checks its free space every second.
  private void makeRoom() {
    host.disk().setCapacity(1L << 40);
    simulation.runFor(Duration.ofSeconds(2));
  }

  @Test
  void anotherReplicaLeadsWhileThereIsNoRoomForTheLog() {
    host.disk().setCapacity(host.disk().usedBytes());
    announceTopic();
    awaitReport();
    announce(change().isr(List.of(2)).leader(2).build());
    assertThat(partitions.findFollowed(NAME)).isEmpty();
    makeRoom();
    announce();
    assertThat(partitions.findFollowed(NAME)).isPresent();
  }

  /// The controller has removed the other replica from the ISR before it learns that this one is
  /// unreadable, so it leaves this one as the leader.
  @Test
  void theOnlyCompleteReplicaIsTriedAgain() throws IOException {
    host.disk().createDirectories(DATA.resolve(NAME.toString()));
    host.disk().faults().fail(Operation.READ, DATA.resolve(NAME.toString()));
    announceTopic();
    awaitReport();
    host.disk().faults().heal();
    announce(change().isr(List.of(1)).build());
    assertThat(partitions.find(NAME)).isPresent();
  }

  /// An administrator may give up the records that only this replica has.
  @Test
  void theOnlyCompleteReplicaMakesWayUntilThereIsRoom() {
    Uuid directory = directories.metadata().directoryId();
    host.disk().setCapacity(host.disk().usedBytes());
    announceTopic();
    awaitReport();
    announce(change().isr(List.of(1)).build());
    awaitReport(directory.asUnusable());
    announce(
        change()
            .isr(List.of())
            .eligibleLeaderReplicas(List.of(1))
            .leader(-1)
            .directories(List.of(directory.asUnusable(), new Uuid(8, 8)))
            .build());
    assertThat(local.hasWorkToRetry()).isTrue();
    makeRoom();
    announce();
    awaitReport(directory);
    assertThat(local.hasWorkToRetry()).isFalse();
  }
}
