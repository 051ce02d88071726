package io.millrace.scenarios.queue;

import io.millrace.broker.fixture.ClusterErrors;
import io.millrace.broker.fixture.Requests;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.Tasks;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FindCoordinatorRequest;
import io.millrace.protocol.message.FindCoordinatorResponse;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A member of the share group that sends single requests. It has a [QueueSession] with each
/// broker. It looks for a new leader when the old one fails or sends it away, and otherwise only
/// now and then. So members may disagree about the leader.
final class QueueMember {
  private static final Duration TIMEOUT = Duration.ofMillis(1_500);
  private static final Duration PAUSE = Duration.ofMillis(150);
  private static final int LEAVE_EPOCH = -1;

  final String id;
  final Host host;
  final ConnectionPool pool;

  private final List<Net.Endpoint> brokers;
  private final QueueSetup setup;
  private final QueueWitness witness;
  private final Map<Integer, Integer> leaders = new TreeMap<>();
  private List<Integer> assigned = List.of();
  private Uuid topicId = Uuid.ZERO;
  private Net.@Nullable Endpoint coordinator;
  private int epoch;

  /// @param brokers in the order of their ids, which begin at 1
  QueueMember(Host host, List<Net.Endpoint> brokers, QueueSetup setup, QueueWitness witness) {
    this.id = "m" + witness.nextNumber();
    this.host = host;
    this.pool = new ConnectionPool(host, id, 1 << 20);
    this.brokers = brokers;
    this.setup = setup;
    this.witness = witness;
  }

  void run(BooleanSupplier stopped) throws InterruptedException {
    List<Tasks.Task> tasks = new ArrayList<>();
    for (int i = 0; i < brokers.size(); i++) {
      QueueSession session = new QueueSession(this, i + 1, brokers.get(i), setup, witness);
      tasks.add(host.tasks().start("session", () -> session.run(stopped)));
    }
    tasks.add(host.tasks().start("leaders", () -> findLeaders(stopped)));
    while (!stopped.getAsBoolean()) {
      host.clock().sleep(heartbeat());
    }
    for (Tasks.Task task : tasks) {
      task.join();
    }
    epoch = LEAVE_EPOCH;
    var _ = heartbeat();
    pool.close();
  }

  Uuid topicId() {
    return topicId;
  }

  /// The assigned partitions that a broker is believed to lead.
  List<Integer> partitionsAt(int broker) {
    return assigned.stream().filter(each -> leaders.getOrDefault(each, -1) == broker).toList();
  }

  void forgetLeader(int partition, int broker) {
    leaders.remove(partition, broker);
  }

  private ApiMessage call(Net.@Nullable Endpoint broker, ApiKey api, ApiMessage request)
      throws IOException {
    return pool.call(
        broker == null ? brokers.get(host.entropy().nextInt(brokers.size())) : broker,
        api,
        api.highestStableVersion(),
        request,
        host.clock().deadlineIn(TIMEOUT));
  }

  private void findLeaders(BooleanSupplier stopped) throws InterruptedException {
    while (!stopped.getAsBoolean()) {
      try {
        if (host.entropy().nextInt(20) == 0) {
          leaders.clear();
        }
        if (!leaders.keySet().containsAll(assigned)) {
          var metadata =
              (MetadataResponse) call(null, ApiKey.METADATA, Requests.metadata(QueueSetup.TOPIC));
          metadata.topics().getFirst().partitions().stream()
              .filter(each -> each.leaderId() > 0)
              .forEach(each -> leaders.putIfAbsent(each.partitionIndex(), each.leaderId()));
        }
      } catch (IOException e) {
        // The next attempt may go to another broker.
      }
      host.clock().sleep(PAUSE);
    }
  }

  /// Returns the time until the next heartbeat.
  private Duration heartbeat() {
    try {
      if (coordinator == null) {
        var request =
            FindCoordinatorRequest.builder().coordinatorKeys(List.of(QueueSetup.GROUP)).build();
        var found =
            ((FindCoordinatorResponse) call(null, ApiKey.FIND_COORDINATOR, request))
                .coordinators()
                .getFirst();
        if (found.errorCode() != ErrorCode.NONE.code()) {
          return PAUSE;
        }
        coordinator = brokers.get(found.nodeId() - 1);
      }
      var request =
          ShareGroupHeartbeatRequest.builder()
              .groupId(QueueSetup.GROUP)
              .memberId(id)
              .memberEpoch(epoch)
              .subscribedTopicNames(epoch == 0 ? List.of(QueueSetup.TOPIC) : null)
              .build();
      return onHeartbeat(
          (ShareGroupHeartbeatResponse) call(coordinator, ApiKey.SHARE_GROUP_HEARTBEAT, request));
    } catch (IOException e) {
      coordinator = null;
      return PAUSE;
    }
  }

  private Duration onHeartbeat(ShareGroupHeartbeatResponse response) {
    ErrorCode error = ErrorCode.forCode(response.errorCode());
    if (error == ErrorCode.UNKNOWN_MEMBER_ID || error == ErrorCode.FENCED_MEMBER_EPOCH) {
      epoch = 0;
      assigned = List.of();
      return PAUSE;
    } else if (error != ErrorCode.NONE) {
      // A member that leaves may never have joined.
      if (epoch != LEAVE_EPOCH) {
        ClusterErrors.requireTemporary("the heartbeat of " + id, error);
      }
      coordinator = null;
      return PAUSE;
    }
    epoch = response.memberEpoch();
    ShareGroupHeartbeatResponse.Assignment assignment = response.assignment();
    if (assignment != null) {
      assigned = List.of();
      for (var topic : assignment.topicPartitions()) {
        topicId = topic.topicId();
        assigned = topic.partitions();
      }
    }
    return Duration.ofMillis(response.heartbeatIntervalMs());
  }
}
