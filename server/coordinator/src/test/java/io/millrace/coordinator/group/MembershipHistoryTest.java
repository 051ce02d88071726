package io.millrace.coordinator.group;

import static io.millrace.coordinator.group.consumer.ConsumerShard.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.group.classic.ClassicGroup;
import io.millrace.coordinator.group.classic.ClassicMember;
import io.millrace.coordinator.group.classic.ClassicShard;
import io.millrace.coordinator.group.consumer.ConsumerGroup;
import io.millrace.coordinator.group.consumer.ConsumerShard;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.Group;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.HeartbeatRequest;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.JoinGroupResponse;
import io.millrace.protocol.message.SyncGroupRequest;
import io.millrace.protocol.message.SyncGroupResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random histories of a group that changes between the protocols. A member that sends its
/// heartbeats in time is never removed, whatever happens to others; one that does not is removed
/// within its timeouts.
@Tag("slow")
class MembershipHistoryTest {
  private static final int SEEDS = 25 * Integer.getInteger("millrace.rounds", 1);
  private static final int STEPS = 250;
  private static final int SESSION_MS = 10_000;
  private static final int REBALANCE_MS = 20_000;

  /// The maximum time between two requests of a client.
  private static final int LONGEST_SILENCE_MS = 4_000;

  /// A member may die while a rebalance waits for others, and only then its own session counts.
  private static final long REMOVED_WITHIN_MS = 45_000 + 2 * REBALANCE_MS + SESSION_MS;

  private final ConsumerShard cluster = new ConsumerShard();
  private final List<Client> clients = new ArrayList<>();
  private final List<Client> dead = new ArrayList<>();
  private SplittableRandom random = new SplittableRandom(0);
  private String what = "";

  /// Whether parts of the log get lost.
  private boolean losesRecords;

  private static final class Client {
    final boolean isClassic;
    final @Nullable String instanceId;
    String id;
    int epoch;
    boolean hasToJoin = true;

    /// Whether the log has it as a member.
    boolean isWritten;

    long seenMs;
    @Nullable Answer<JoinGroupResponse> joining;
    @Nullable Answer<SyncGroupResponse> syncing;

    Client(String id, boolean isClassic, @Nullable String instanceId, long nowMs) {
      this.id = id;
      this.isClassic = isClassic;
      this.instanceId = instanceId;
      this.seenMs = nowMs;
    }
  }

  @Test
  void onlySilentMembersAreRemoved() {
    for (long seed = 0; seed < SEEDS; seed++) {
      new MembershipHistoryTest().run(seed);
    }
  }

  /// As for groups that are too large for a command to compute their target.
  @Test
  void computationsThatTakeTimeRemoveNobody() {
    for (long seed = 0; seed < SEEDS; seed++) {
      MembershipHistoryTest history = new MembershipHistoryTest();
      history.cluster.maxCommandSteps = 0;
      history.losesRecords = seed % 2 == 0;
      history.run(seed);
      history.settle();
    }
  }

  /// Members that the log has lost rejoin, and there is no other effect.
  @Test
  void aGroupGetsOnWithoutWhatItsLogHasLost() {
    for (long seed = 0; seed < SEEDS; seed++) {
      MembershipHistoryTest history = new MembershipHistoryTest();
      history.losesRecords = true;
      history.run(seed);
      history.settle();
    }
  }

  /// In the end the members are exactly the live clients.
  private void settle() {
    for (int i = 0; i < 2 * REMOVED_WITHIN_MS / 1000; i++) {
      cluster.shard.advance(Duration.ofSeconds(1));
      clients.forEach(this::go);
    }
    TreeSet<String> ids = new TreeSet<>();
    clients.forEach(client -> ids.add(client.id));
    Group group = MachineParts.of(cluster.shard.machine()).groups().find(GROUP);
    assertThat(memberIds(group)).as(what).isEqualTo(ids);
    if (group instanceof ConsumerGroup) {
      int assigned = ids.stream().mapToInt(id -> cluster.targetOf(id).size()).sum();
      assertThat(assigned).as("%s: %s", what, group).isEqualTo(ids.isEmpty() ? 0 : 5);
    }
  }

  private static Set<String> memberIds(@Nullable Group group) {
    return switch (group) {
      case ConsumerGroup consumers -> new TreeSet<>(consumers.members().keySet());
      case ClassicGroup classic ->
          classic.members().stream().map(ClassicMember::id).collect(Collectors.toSet());
      case null, default -> Set.of();
    };
  }

  private void run(long seed) {
    random = new SplittableRandom(seed);
    cluster.brokerSettings.put("group.consumer.migration.policy", "bidirectional");
    cluster.brokerSettings.put("group.initial.rebalance.delay.ms", "0");
    cluster.createTopic("t", 5);
    for (int step = 0; step < STEPS; step++) {
      what = "seed " + seed + ", step " + step;
      switch (random.nextInt(16)) {
        case 0, 1 -> come(step);
        case 2 -> die();
        case 3 -> comeBackByTheOtherProtocol(step);
        case 4 -> moveCoordinator();
        default -> {}
      }
      cluster.shard.advance(Duration.ofMillis(random.nextInt(200, 1_500)));
      for (Client client : clients) {
        if (random.nextInt(4) > 0 || nowMs() - client.seenMs > LONGEST_SILENCE_MS - 1_500) {
          goMaybeRefused(client);
        }
      }
      dead.removeIf(this::isGone);
    }
  }

  private long nowMs() {
    return cluster.shard.now().wallMs();
  }

  private void come(int step) {
    if (clients.size() < 5) {
      boolean isClassic = random.nextBoolean();
      String instanceId = random.nextInt(3) == 0 ? "i" + step : null;
      clients.add(new Client(isClassic ? "" : "m" + step, isClassic, instanceId, nowMs()));
    }
  }

  private void die() {
    if (!clients.isEmpty()) {
      Client client = clients.remove(random.nextInt(clients.size()));
      client.seenMs = nowMs();
      dead.add(client);
    }
  }

  /// A static member is restarted with another setting.
  private void comeBackByTheOtherProtocol(int step) {
    for (int i = 0; i < clients.size(); i++) {
      Client old = clients.get(i);
      if (old.instanceId != null && old.isWritten && !old.hasToJoin) {
        if (!old.isClassic) {
          cluster.heartbeat(ConsumerShard.beat(old.id, -2).instanceId(old.instanceId));
        }
        String id = old.isClassic ? "again" + step : "";
        clients.set(i, new Client(id, !old.isClassic, old.instanceId, nowMs()));
        return;
      }
    }
  }

  /// The next coordinator does not know unwritten state; waiting requests are resent.
  private void moveCoordinator() {
    int written = cluster.shard.log().size();
    if (losesRecords && written > 0 && random.nextBoolean()) {
      int from = random.nextInt(written);
      cluster.shard.lose(from, from + random.nextInt(1, 1 + Math.min(20, written - from)));
      clients.forEach(client -> client.isWritten = false);
      dead.clear();
    }
    cluster.shard.reload();
    // The next coordinator starts a new session for every member.
    dead.forEach(client -> client.seenMs = nowMs());
    for (Client client : clients) {
      if (client.joining != null || client.syncing != null) {
        client.joining = null;
        client.syncing = null;
        client.hasToJoin = true;
      }
    }
  }

  private boolean isGone(Client client) {
    Group group = MachineParts.of(cluster.shard.machine()).groups().find(GROUP);
    boolean isMember = memberIds(group).contains(client.id);
    assertThat(isMember && nowMs() - client.seenMs > REMOVED_WITHIN_MS)
        .as("%s: %s is dead and still a member", what, client.id)
        .isFalse();
    return !isMember;
  }

  /// Now and then nothing fits into the log: the request is refused, and changes nothing.
  private void goMaybeRefused(Client client) {
    int limit = cluster.shard.maxBatchBytes;
    if (random.nextInt(12) == 0) {
      cluster.shard.maxBatchBytes = random.nextInt(1, 1_000);
    }
    go(client);
    cluster.shard.maxBatchBytes = limit;
  }

  private void go(Client client) {
    client.seenMs = nowMs();
    if (client.isClassic) {
      goClassic(client);
    } else {
      beat(client);
    }
  }

  private void beat(Client client) {
    ConsumerGroupHeartbeatRequest request =
        (client.hasToJoin
                ? ConsumerShard.join(client.id, "t").rebalanceTimeoutMs(REBALANCE_MS)
                : ConsumerShard.beat(client.id, client.epoch).topicPartitions(List.of()))
            .instanceId(client.instanceId)
            .build();
    Caller caller = cluster.caller(1);
    Answer<ConsumerGroupHeartbeatResponse> answer =
        cluster.shard.submit(new GroupCommand.ConsumerHeartbeat(request, caller));
    if (cluster.shard.error(answer) != ErrorCode.NONE) {
      return;
    }
    ConsumerGroupHeartbeatResponse response = cluster.shard.result(answer);
    if (losesRecords && ConsumerShard.error(response) != ErrorCode.NONE) {
      client.hasToJoin = true;
      return;
    }
    if (ConsumerShard.error(response) == ErrorCode.INVALID_REQUEST) {
      assertThat(cluster.shard.maxBatchBytes).as("%s: %s", what, response).isLessThan(1_000);
      return;
    }
    assertThat(ConsumerShard.error(response))
        .as("%s: %s", what, response)
        .isEqualTo(ErrorCode.NONE);
    client.hasToJoin = false;
    client.isWritten = true;
    client.epoch = response.memberEpoch();
  }

  private void goClassic(Client client) {
    if (client.joining == null && client.syncing == null && !client.hasToJoin) {
      HeartbeatRequest request =
          HeartbeatRequest.builder()
              .groupId(GROUP)
              .memberId(client.id)
              .groupInstanceId(client.instanceId)
              .generationId(client.epoch)
              .build();
      take(client, cluster.shard.ask(new GroupCommand.Heartbeat(request)).errorCode());
    }
    if (client.hasToJoin && client.joining == null && client.syncing == null) {
      join(client);
    }
    if (client.joining != null && client.joining.isReady()) {
      joined(client, client.joining);
    }
    if (client.syncing != null && client.syncing.isReady()) {
      Answer<SyncGroupResponse> answer = client.syncing;
      client.syncing = null;
      client.hasToJoin = true;
      if (cluster.shard.error(answer) == ErrorCode.NONE
          && take(client, cluster.shard.result(answer).errorCode())) {
        client.hasToJoin = false;
        client.isWritten = true;
      }
    }
  }

  /// Returns whether there is no error. A rebalance may cause any error except an unknown member.
  private boolean take(Client client, short code) {
    ErrorCode error = ErrorCode.forCode(code);
    if (error == ErrorCode.UNKNOWN_MEMBER_ID || error == ErrorCode.FENCED_INSTANCE_ID) {
      assertThat(client.isWritten && !losesRecords)
          .as("%s: %s was removed", what, client.id)
          .isFalse();
      client.id = "";
    }
    client.hasToJoin = client.hasToJoin || error != ErrorCode.NONE;
    return error == ErrorCode.NONE;
  }

  private void join(Client client) {
    JoinGroupRequest request =
        JoinGroupRequest.builder()
            .groupId(GROUP)
            .memberId(client.id)
            .groupInstanceId(client.instanceId)
            .protocolType("consumer")
            .sessionTimeoutMs(SESSION_MS)
            .rebalanceTimeoutMs(REBALANCE_MS)
            .protocols(List.of(ClassicShard.protocol("range", "t")))
            .build();
    Caller caller = cluster.caller(5);
    client.joining = cluster.shard.submit(new GroupCommand.Join(request, caller));
  }

  private void joined(Client client, Answer<JoinGroupResponse> answer) {
    client.joining = null;
    if (cluster.shard.error(answer) != ErrorCode.NONE) {
      return;
    }
    JoinGroupResponse response = cluster.shard.result(answer);
    if (response.errorCode() == ErrorCode.MEMBER_ID_REQUIRED.code()) {
      client.id = response.memberId();
      return;
    }
    if (!take(client, response.errorCode())) {
      return;
    }
    client.id = response.memberId();
    client.epoch = response.generationId();
    SyncGroupRequest request =
        SyncGroupRequest.builder()
            .groupId(GROUP)
            .memberId(client.id)
            .groupInstanceId(client.instanceId)
            .generationId(client.epoch)
            .build();
    client.syncing = cluster.shard.submit(new GroupCommand.Sync(request, (short) 3));
  }
}
