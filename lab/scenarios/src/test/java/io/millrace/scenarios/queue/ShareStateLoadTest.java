package io.millrace.scenarios.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.WireClient;
import io.millrace.checker.queue.QueueHistory;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.FindCoordinatorRequest;
import io.millrace.protocol.message.FindCoordinatorResponse;
import io.millrace.protocol.message.InitializeShareGroupStateRequest;
import io.millrace.protocol.message.ReadShareGroupStateRequest;
import io.millrace.protocol.message.ReadShareGroupStateResponse;
import io.millrace.protocol.message.ShareFetchResponse;
import io.millrace.protocol.message.WriteShareGroupStateRequest;
import io.millrace.protocol.message.WriteShareGroupStateResponse;
import io.millrace.scenarios.planted.PlantedNet;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A new leader compares the state of a share group with its log, because an unclean election may
/// have replaced records that the group had finished. The test stands in for the earlier leaders at
/// the share coordinator.
final class ShareStateLoadTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final TopicPartition NAME = new TopicPartition(QueueSetup.TOPIC, 0);
  private static final QueueSetup SETUP = new QueueSetup(Set.of(), 5, Duration.ofSeconds(30));
  private static final byte SHARE_KEY = 2;
  private static final byte ACKNOWLEDGED = 2;

  @AutoClose private final Simulation simulation = new Simulation(1);
  private final SimulatedHost client = simulation.host("admin");
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          simulation, 3, 3, List.of(Path.of("/data")), SETUP.brokerSettings(), new Interposer());
  private final ClusterAdmin admin =
      new ClusterAdmin(
          client, cluster.addresses(), new ClusterHistory(simulation, List.of(), 0), 3, 3);
  private Uuid topicId = Uuid.ZERO;
  private int coordinator;

  /// Runs once, before the coordinator gets the next request to read the state.
  private Tasks.@Nullable Body beforeRead;

  private final class Interposer implements SimulatedCluster.Seams, PlantedNet.Messages {
    @Override
    public Host host(Host host, Supplier<ClusterImage> image) {
      return host.with(new PlantedNet(host.net(), this));
    }

    @Override
    public boolean isConcerned(ApiKey api) {
      return api == ApiKey.READ_SHARE_GROUP_STATE;
    }

    @Override
    public ApiMessage request(ApiKey api, ApiMessage request) {
      Tasks.Body step = beforeRead;
      beforeRead = null;
      try {
        if (step != null) {
          client.tasks().start("before read", step).join();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return request;
    }

    @Override
    public ApiMessage response(ApiKey api, ApiMessage request, ApiMessage response) {
      return response;
    }
  }

  @BeforeEach
  void createState() {
    cluster.start(LIMIT);
    simulation.runUntil(cluster::isWhole, LIMIT);
    QueueWitness witness = new QueueWitness(simulation, cluster, new QueueHistory(SETUP.rules()));
    run(new QueueOperator(client, cluster, SETUP, witness)::create);
    topicId = cluster.image().topic(QueueSetup.TOPIC).orElseThrow().id();
    var find =
        FindCoordinatorRequest.builder()
            .keyType(SHARE_KEY)
            .coordinatorKeys(
                List.of(new SharePartitionKey(QueueSetup.GROUP, topicId, 0).coordinatorKey()))
            .build();
    while (coordinator <= 0) {
      run(
          () ->
              coordinator =
                  ((FindCoordinatorResponse) call(1, ApiKey.FIND_COORDINATOR, find))
                      .coordinators()
                      .getFirst()
                      .nodeId());
      simulation.runFor(Duration.ofMillis(500));
    }
    var state = new InitializeShareGroupStateRequest.PartitionData(0, 1, 0, List.of());
    run(
        () ->
            call(
                coordinator,
                ApiKey.INITIALIZE_SHARE_GROUP_STATE,
                new InitializeShareGroupStateRequest(
                    QueueSetup.GROUP,
                    List.of(
                        new InitializeShareGroupStateRequest.InitializeStateData(
                            topicId, List.of(state), List.of())),
                    List.of())));
  }

  @Test
  void whatADeposedLeaderStoresDuringTheLoadStaysFinished() {
    int first = electAndAppendFive();
    run(() -> finish(first, 0, 4));
    int second = electAndAppendFive();
    electAndAppendFive();
    beforeRead = () -> finish(second, 5, 9);

    assertThat(fetch()).isEqualTo("10-14");
    assertThat(beforeRead).isNull();
  }

  @Test
  void replacedRecordsAreDeliveredEvenIfALeaderFailedRightAfterItsRead() {
    // The first leader had three more records, which the log has lost.
    int first = electAndAppendFive();
    run(() -> finish(first, 0, 7));
    int second = electAndAppendFive();
    run(() -> read(second));
    electAndAppendFive();

    assertThat(fetch()).isEqualTo("5-14");
  }

  private void run(Tasks.Body step) {
    simulation.runUntil(client.tasks().start("step", step)::isDone, LIMIT);
  }

  private ApiMessage call(int broker, ApiKey api, ApiMessage request) throws IOException {
    try (WireClient wire = new WireClient(client, cluster.node(broker).address())) {
      return wire.call(ApiMessage.class, api, api.highestStableVersion(), request);
    }
  }

  private Partition partition() {
    return cluster.image().partition(NAME).orElseThrow();
  }

  /// Elects another leader, which is not the coordinator. Returns its epoch.
  private int electAndAppendFive() {
    List<Integer> replicas = new ArrayList<>(List.of(1, 2, 3));
    replicas.sort(Comparator.comparing(id -> id == coordinator || id == partition().leader()));
    admin.reassign(NAME, replicas);
    simulation.runFor(Duration.ofMillis(200));
    admin.electLeaders();
    simulation.runFor(Duration.ofMillis(500));
    assertThat(partition().leader()).isEqualTo(replicas.getFirst());
    run(
        () -> {
          try (BrokerClient leader =
              new BrokerClient(client, cluster.node(partition().leader()).address())) {
            leader.append(
                NAME.topic(), 0, Batches.at(client.clock().wallMs(), "a", "b", "c", "d", "e"));
          }
        });
    return partition().leaderEpoch();
  }

  private void read(int leaderEpoch) throws IOException {
    var partition = new ReadShareGroupStateRequest.PartitionData(0, leaderEpoch, List.of());
    var response =
        (ReadShareGroupStateResponse)
            call(
                coordinator,
                ApiKey.READ_SHARE_GROUP_STATE,
                new ReadShareGroupStateRequest(
                    QueueSetup.GROUP,
                    List.of(
                        new ReadShareGroupStateRequest.ReadStateData(
                            topicId, List.of(partition), List.of())),
                    List.of()));
    BrokerClient.check(response.results().getFirst().partitions().getFirst().errorCode());
  }

  /// Reads the state as the leader of an epoch, and stores that records are accepted.
  private void finish(int leaderEpoch, long first, long last) throws IOException {
    read(leaderEpoch);
    var partition =
        WriteShareGroupStateRequest.PartitionData.builder()
            .stateEpoch(1)
            .leaderEpoch(leaderEpoch)
            .startOffset(-1)
            .stateBatches(
                List.of(
                    WriteShareGroupStateRequest.StateBatch.builder()
                        .firstOffset(first)
                        .lastOffset(last)
                        .deliveryState(ACKNOWLEDGED)
                        .deliveryCount((short) 1)
                        .build()))
            .build();
    var response =
        (WriteShareGroupStateResponse)
            call(
                coordinator,
                ApiKey.WRITE_SHARE_GROUP_STATE,
                new WriteShareGroupStateRequest(
                    QueueSetup.GROUP,
                    List.of(
                        new WriteShareGroupStateRequest.WriteStateData(
                            topicId, List.of(partition), List.of())),
                    List.of()));
    BrokerClient.check(response.results().getFirst().partitions().getFirst().errorCode());
  }

  /// Returns the offsets that the leader delivers.
  private String fetch() {
    var request =
        ShareMessages.fetch(topicId, List.of(0), new TreeMap<>())
            .memberId("member")
            .maxWaitMs(10_000)
            .maxRecords(100)
            .build();
    List<String> ranges = new ArrayList<>();
    run(
        () ->
            ((ShareFetchResponse) call(partition().leader(), ApiKey.SHARE_FETCH, request))
                .responses()
                .getFirst()
                .partitions()
                .getFirst()
                .acquiredRecords()
                .forEach(each -> ranges.add(each.firstOffset() + "-" + each.lastOffset())));
    return String.join(" ", ranges);
  }
}
