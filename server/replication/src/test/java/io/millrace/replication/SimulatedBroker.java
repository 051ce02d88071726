package io.millrace.replication;

import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.simulator.SimulatedHost;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A broker without a network: one process on a simulated host that applies the controller's state
/// after a delay, and fetches from the others by direct calls.
final class SimulatedBroker {
  static final Duration MAX_LAG = Duration.ofMillis(400);

  private static final Duration NEWS = Duration.ofMillis(3);

  final int id;
  final SimulatedHost host;
  private final ReplicatedCluster cluster;

  /// The state of the running process; null while it is down.
  @Nullable Incarnation process;

  public SimulatedBroker(int id, SimulatedHost host, ReplicatedCluster cluster) {
    this.id = id;
    this.host = host;
    this.cluster = cluster;
  }

  /// The state that is lost when the process ends.
  final class Incarnation implements BrokerView {
    final Partitions partitions = new Partitions();
    final Map<TopicPartition, Replica> hosted = new TreeMap<>();
    final long epoch;
    final FetchServer server;
    final ReplicaFetchers fetchers;
    private final LeaderContext context;
    @Nullable LogDirectory directory;
    SimulatedController.State applied;

    Incarnation(boolean hasLostRecords) {
      epoch = cluster.controller.register(id, hasLostRecords);
      applied = new SimulatedController.State(-1, Map.of(), Map.of(), new TreeSet<>(), 1);
      FetchSessions sessions =
          new FetchSessions(host, 10, partitions, _ -> ErrorCode.NOT_LEADER_OR_FOLLOWER);
      server = new FetchServer(sessions, host.clock());
      fetchers =
          new ReplicaFetchers(
              host,
              leader -> new Connection(cluster.broker(leader)),
              new FetcherOptions(
                  new FetcherOptions.Identity(id, () -> epoch, -1),
                  Duration.ofMillis(100),
                  1,
                  1 << 20,
                  1 << 10,
                  Duration.ofMillis(200),
                  true));
      ReplicationThrottle throttle = new ReplicationThrottle(host.clock());
      context = new LeaderContext(id, host.clock(), this, this::propose, MAX_LAG, false, throttle);
      throttle.limitTo(cluster.throttledRate);
      fetchers.throttles().configured().limitTo(cluster.throttledRate);
    }

    void run() throws IOException, InterruptedException {
      LogDirectory opened =
          LogDirectory.open(host, Path.of("/data"), LogDirectoryOptions.of(id, Optional.empty()));
      directory = opened;
      host.tasks().start("review", this::review);
      boolean isUnfenced = false;
      while (true) {
        awaitNews();
        host.clock().sleep(cluster.delay(20));
        SimulatedController.State state = cluster.controller.state();
        for (Map.Entry<TopicPartition, PartitionRegistration> each :
            state.partitions().entrySet()) {
          apply(each.getKey(), each.getValue(), state.minInsyncReplicas(), opened);
        }
        boolean haveBrokersChanged =
            !state.fenced().equals(applied.fenced())
                || !state.brokerEpochs().equals(applied.brokerEpochs());
        applied = state;
        if (haveBrokersChanged) {
          partitions.led().forEach(LedPartition::reviewReplicas);
        }
        if (!isUnfenced) {
          isUnfenced = true;
          cluster.controller.unfence(id);
        }
      }
    }

    /// Without a lock that brokers share: one that dies in its queue would keep the others waiting.
    private void awaitNews() throws InterruptedException {
      while (cluster.controller.version() == applied.version()) {
        host.clock().sleep(NEWS);
      }
    }

    private void review() throws InterruptedException {
      while (true) {
        host.clock().sleep(MAX_LAG.dividedBy(4));
        context.reviews().runRound();
      }
    }

    private void apply(
        TopicPartition name,
        PartitionRegistration registration,
        int minInsyncReplicas,
        LogDirectory opened)
        throws IOException {
      Optional<LedPartition> led = partitions.find(name);
      Optional<FollowedPartition> followed = partitions.findFollowed(name);
      boolean leads = registration.leader() == id;
      if (leads && led.isPresent() && isSame(led.get(), registration)) {
        led.get().update(registration, minInsyncReplicas);
        return;
      }
      if (!leads && followed.isPresent() && isSame(followed.get(), registration)) {
        followed.get().update(registration);
        return;
      }
      partitions.remove(name);
      partitions.removeFollowed(name).ifPresent(fetchers::unfollow);
      if (registration.leader() < 0) {
        return;
      }
      Replica replica = hosted.get(name);
      if (replica == null) {
        LogConfig config = SimulatedLogs.config(cluster.durability);
        replica = new Replica(opened.openLog(name, SimulatedLogs.TOPIC_ID, config));
        replica.throttle(new Replica.Throttled(cluster.isThrottled, cluster.isThrottled));
        hosted.put(name, replica);
        acceptDamage(replica, leads);
      }
      if (leads) {
        partitions.add(new LedPartition(replica, registration, context, minInsyncReplicas));
      } else {
        FollowedPartition follower = new FollowedPartition(replica, registration);
        partitions.add(follower);
        fetchers.follow(follower);
      }
    }

    /// A replica that lost all its files, because they were never flushed, copies everything again.
    private static void acceptDamage(Replica replica, boolean leads) throws IOException {
      PartitionLog log = replica.log();
      if (log.damage().isUnresolved()) {
        if (!leads && log.logStartOffset() == log.logEndOffset()) {
          replica.resetTo(0);
        }
        log.damage().accept();
      }
    }

    private static boolean isSame(HostedPartition partition, PartitionRegistration registration) {
      return partition.leaderEpoch() == registration.leaderEpoch();
    }

    private void propose(IsrChanges.Proposal proposal, Consumer<IsrChanges.Outcome> answer) {
      host.tasks()
          .start(
              "propose",
              () -> {
                host.clock().sleep(cluster.delay(10));
                boolean isLost = cluster.rarely();
                IsrChanges.Outcome outcome =
                    isLost && cluster.rarely()
                        ? new IsrChanges.Outcome.Unknown()
                        : cluster.controller.alter(id, proposal);
                host.clock().sleep(cluster.delay(10));
                answer.accept(isLost ? new IsrChanges.Outcome.Unknown() : outcome);
              });
    }

    @Override
    public long epoch(int brokerId) {
      return applied.brokerEpochs().getOrDefault(brokerId, -1L);
    }

    @Override
    public boolean isEligible(PartitionKey partition, int brokerId, long brokerEpoch) {
      return !applied.fenced().contains(brokerId)
          && (brokerEpoch < 0 || epoch(brokerId) == brokerEpoch);
    }

    @Override
    public Optional<String> rack(int brokerId) {
      return Optional.empty();
    }

    @Override
    public boolean hasControllerContact() {
      return true;
    }
  }

  /// Starts the process.
  public void start(boolean hasLostRecords) {
    Incarnation started = new Incarnation(hasLostRecords);
    process = started;
    host.tasks().start("broker", started::run);
  }

  /// After the process has died.
  void noteDown() {
    process = null;
  }

  boolean isUp() {
    return process != null;
  }

  /// Messages that arrive in their order, each after a delay. Like [#NEWS] it has no lock.
  private final class Wire<T> {
    private record Message<T>(T value, Deadline arrival) {}

    private final ArrayDeque<Message<T>> messages = new ArrayDeque<>();

    void put(T value) {
      messages.add(new Message<>(value, host.clock().deadlineIn(cluster.delay(4))));
    }

    boolean hasArrived() {
      return !messages.isEmpty() && host.clock().isPast(messages.element().arrival);
    }

    @Nullable T poll() {
      return hasArrived() ? messages.remove().value : null;
    }
  }

  private final class Connection implements LeaderConnection {
    private static final Duration POLL = Duration.ofMillis(2);

    private final SimulatedBroker leader;
    private final Incarnation target;
    private final @Nullable Incarnation origin = process;
    private final Wire<FetchRequest> requests = new Wire<>();
    private final Wire<FetchResponse> responses = new Wire<>();
    private boolean isClosed;

    Connection(SimulatedBroker leader) throws IOException {
      Incarnation running = leader.process;
      if (running == null || cluster.isCut(id, leader.id)) {
        throw new IOException("broker " + leader.id + " is not reached");
      }
      this.leader = leader;
      this.target = running;
      leader.host.tasks().start("serve " + id, this::serve);
    }

    private boolean isBroken() {
      isClosed |= leader.process != target || process != origin || cluster.isCut(id, leader.id);
      return isClosed;
    }

    /// A third of the processes are of an earlier version. Requests may outlive their connection.
    private void serve() throws InterruptedException {
      while (!isBroken() || !requests.messages.isEmpty()) {
        FetchRequest request = requests.poll();
        if (request == null) {
          leader.host.clock().sleep(POLL);
          continue;
        }
        Tasks.Body responder =
            target.server.serve(request, target.epoch % 3 != 0, this::isBroken, responses::put);
        if (responder != null) {
          leader.host.tasks().start("respond " + id, responder);
        }
      }
    }

    @Override
    public void send(FetchRequest request, Deadline deadline) throws IOException {
      isClosed |= cluster.rarely();
      if (isBroken()) {
        throw new IOException("the connection broke");
      }
      requests.put(request);
    }

    @Override
    public FetchResponse receive(Deadline deadline) throws IOException, InterruptedException {
      while (!isBroken() && !host.clock().isPast(deadline)) {
        FetchResponse response = responses.poll();
        if (response != null) {
          return response;
        }
        host.clock().sleep(POLL);
      }
      throw new IOException("no response");
    }

    @Override
    public boolean hasResponse() {
      return responses.hasArrived();
    }

    @Override
    public boolean hasInput() {
      return !responses.messages.isEmpty();
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }
}
