package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.host.jdk.JdkHost;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Uuid;
import io.millrace.quorum.engine.EngineInternals;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;

/// Voters in one process, which can be killed and restarted. The engine runs on real time, so tests
/// wait for conditions.
final class TestQuorum implements AutoCloseable {
  final List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());
  final Host host = new JdkHost((task, failure) -> failures.add(failure));
  final CuttableNetwork network = new CuttableNetwork(host.clock());
  final Map<Integer, Node> nodes = new TreeMap<>();
  private final Path directory;
  private final int entriesBetweenSnapshots;
  private Duration electionTimeout = Duration.ofMillis(600);

  record Node(int id, RatisMetadataLog log, Recorder recorder) {}

  TestQuorum(Path directory, int entriesBetweenSnapshots) {
    this.directory = directory;
    this.entriesBetweenSnapshots = entriesBetweenSnapshots;
  }

  static RunningEngine engine(Node node) throws ReflectiveOperationException {
    return (RunningEngine) EngineInternals.field(node.log(), "running");
  }

  static RaftServer.Division division(Node node) throws Exception {
    return engine(node).division();
  }

  /// The header of a request that a test sends in the name of a node.
  static RaftRpcRequestProto header(RaftServer.Division from, RaftServer.Division to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(from.getId().toByteString())
        .setReplyId(to.getId().toByteString())
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(from.getGroup().getGroupId()))
        .build();
  }

  static Voter voter(int id) {
    return new Voter(id, new Uuid(5, id), "CONTROLLER", "node" + id, 9093);
  }

  static List<Voter> voters(int... ids) {
    List<Voter> voters = new ArrayList<>();
    for (int id : ids) {
      voters.add(voter(id));
    }
    return voters;
  }

  QuorumSettings settings(int id, List<Voter> voters) {
    return new QuorumSettings(
        network.whereItIs(voter(id)),
        "cluster",
        directory.resolve("node" + id).resolve(QuorumSettings.DIRECTORY),
        voters.stream().map(network::whereItIs).toList(),
        electionTimeout.dividedBy(2),
        electionTimeout,
        entriesBetweenSnapshots);
  }

  /// Sets the election timeout for nodes started from now on.
  void electAfter(Duration silence) {
    electionTimeout = silence;
  }

  /// Starts nodes concurrently, because the first start needs all voters.
  void startAll(int... ids) throws IOException, InterruptedException {
    startAll(ids, voters(ids));
  }

  /// Starts some of the voters at the same time.
  void startAll(int[] ids, List<Voter> voters) throws IOException, InterruptedException {
    List<Tasks.Task> starting = new ArrayList<>();
    for (int id : ids) {
      Node node = open(id, voters);
      starting.add(
          host.tasks().startDedicated("start-" + id, () -> node.log.follow(node.recorder)));
    }
    for (Tasks.Task task : starting) {
      task.join();
    }
  }

  Node start(int id, List<Voter> voters) throws IOException {
    Node node = open(id, voters);
    node.log.follow(node.recorder);
    return node;
  }

  /// Opens the log of a node, formatting it if it is new. The node responds, but does not follow.
  Node open(int id, List<Voter> voters) throws IOException {
    return open(settings(id, voters));
  }

  Node open(QuorumSettings settings) throws IOException {
    int id = settings.self().nodeId();
    if (!RatisMetadataLog.isFormatted(host, settings)) {
      host.disk().createDirectories(directory.resolve("node" + id));
      RatisMetadataLog.format(host, settings);
    }
    RatisMetadataLog log = RatisMetadataLog.open(host, settings, network.from(id));
    Node node = new Node(id, log, new Recorder());
    network.attach(id, log);
    nodes.put(id, node);
    return node;
  }

  Node node(int id) {
    return Objects.requireNonNull(nodes.get(id));
  }

  /// Stops a node cleanly.
  void stop(int id) throws IOException {
    Node node = node(id);
    nodes.remove(id);
    node.log.close();
    network.detach(id);
    network.awaitAnswered(id);
  }

  void kill(int id) throws IOException {
    network.detach(id);
    Node node = node(id);
    nodes.remove(id);
    node.log.halt();
    network.awaitAnswered(id);
    assertThat(node.recorder.violations()).isEmpty();
  }

  /// Waits until one of the running nodes leads.
  Node leader() throws InterruptedException {
    return leaderAmong(nodes.values());
  }

  /// The node that leads now, if one does.
  Optional<Node> leaderNow() {
    return nodes.values().stream().filter(node -> node.recorder.leadingEpoch() >= 0).findFirst();
  }

  Node leaderAmong(Collection<Node> candidates) throws InterruptedException {
    // The node may lose its lead at any moment, so it is taken within the condition.
    List<Node> found = new ArrayList<>();
    await(
        "a leader",
        () -> {
          candidates.stream()
              .filter(node -> node.recorder.leadingEpoch() >= 0)
              .max((a, b) -> Integer.compare(a.recorder.leadingEpoch(), b.recorder.leadingEpoch()))
              .ifPresent(found::add);
          return !found.isEmpty();
        });
    return found.getFirst();
  }

  void await(String what, BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(failures).isEmpty();
      assertThat(System.nanoTime() - deadline).as("waiting for %s", what).isNegative();
      host.clock().sleep(Duration.ofMillis(1));
    }
  }

  /// Appends one record to the current leader, retrying until it is committed; returns its offset.
  long commit(String name) throws Exception {
    return commit(List.of(Recorder.record(name)));
  }

  /// Appends records with long names at once.
  long commit(String name, int count, int nameLength) throws Exception {
    List<MetadataRecord> records = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      records.add(Recorder.record(name + "-" + i + "-" + "x".repeat(nameLength)));
    }
    return commit(records);
  }

  /// Cuts the leader of three voters off, and leaves a record in its log that is not committed.
  void appendAlone(String name) throws Exception {
    Node leader = leader();
    int epoch = leader.recorder.leadingEpoch();
    long end = leader.log.flushedIndex();
    network.isolate(leader.id, List.of(leader.id % 3 + 1, (leader.id + 1) % 3 + 1));
    var _ = leader.log.append(epoch, List.of(Recorder.record(name)));
    await("the record to be flushed", () -> leader.log.flushedIndex() > end);
  }

  private long commit(List<MetadataRecord> records) throws Exception {
    long offset = -1;
    while (true) {
      Node leader = leader();
      int epoch = leader.recorder.leadingEpoch();
      // The next leader may have committed an attempt whose leader lost its epoch.
      if (offset >= 0
          && leader.recorder.size() > offset
          && leader.recorder.record(offset).equals(records.getLast())) {
        return offset;
      }
      try {
        // An append that fails may be committed all the same.
        offset = leader.recorder.size() + records.size() - 1L;
        offset = leader.log.append(epoch, records);
        if (leader.recorder.awaitCommitted(offset, epoch)) {
          assertThat(leader.recorder.record(offset)).isEqualTo(records.getLast());
          return offset;
        }
      } catch (MetadataLog.NotLeaderException e) {
        host.clock().sleep(Duration.ofMillis(1));
      }
    }
  }

  interface Change {
    void make(Quorum leader) throws CommandFailedException, InterruptedException;
  }

  /// A leader that is to be removed only hands its leadership over.
  void change(Change change) throws Exception {
    while (true) {
      try {
        change.make(leader().log().quorum());
        return;
      } catch (CommandFailedException e) {
        switch (e.error()) {
          case NOT_CONTROLLER, REQUEST_TIMED_OUT -> host.clock().sleep(QuorumRpc.RETRY_PAUSE);
          case DUPLICATE_VOTER, VOTER_NOT_FOUND -> {
            return; // An earlier attempt has succeeded.
          }
          default -> throw e;
        }
      }
    }
  }

  void awaitEverywhere(long offset) throws InterruptedException {
    for (Node node : nodes.values()) {
      await("offset " + offset + " on " + node.id, () -> node.recorder.size() > offset);
    }
  }

  /// Waits until the leader knows that all nodes have the committed records.
  void awaitCaughtUp() throws InterruptedException {
    Quorum quorum = leader().log.quorum();
    await(
        "followers to be known as caught up",
        () -> {
          Quorum.Description now = quorum.describe();
          return now.replicas().stream()
              .allMatch(replica -> replica.logEndOffset() == now.highWatermark());
        });
  }

  void assertAllEqual() throws InterruptedException {
    int size = nodes.values().stream().mapToInt(node -> node.recorder.size()).max().orElseThrow();
    awaitEverywhere(size - 1L);
    List<String> names = nodes.values().iterator().next().recorder.names();
    for (Node node : nodes.values()) {
      assertThat(node.recorder.names()).as("node %d", node.id).isEqualTo(names);
      assertThat(node.recorder.violations()).isEmpty();
    }
    assertThat(failures).isEmpty();
  }

  @Override
  public void close() throws IOException {
    for (int id : List.copyOf(nodes.keySet())) {
      kill(id);
    }
  }
}
