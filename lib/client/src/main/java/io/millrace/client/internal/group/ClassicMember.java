package io.millrace.client.internal.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Attempts;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.CoordinatorKind;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.group.Assignor.Candidate;
import io.millrace.client.internal.observe.RetryTracker;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.JoinGroupResponse;
import io.millrace.protocol.message.SyncGroupRequest.SyncGroupRequestAssignment;
import io.millrace.protocol.message.SyncGroupResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// A member that uses the classic group protocol, for clusters without the consumer protocol.
///
/// It rebalances cooperatively, so that only partitions that move are stopped. If other members do
/// not support that, it falls back to eager rebalancing and revokes all partitions before each
/// rebalance.
public final class ClassicMember implements Membership {
  private static final Duration HEARTBEAT = Duration.ofSeconds(3);
  private static final List<Assignor> COOPERATIVE = List.of(new StickyAssignor(true));
  private static final List<Assignor> EAGER =
      List.of(new RangeAssignor(), new StickyAssignor(false));

  private final Cluster cluster;
  private final GroupSettings settings;
  private final Owner owner;
  private final ClassicCalls calls;
  private final Tasks.Task joining;
  private final Tasks.Task beating;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private String memberId = "";

  @GuardedBy("lock")
  private int generation = -1;

  @GuardedBy("lock")
  private boolean needsRebalance = true;

  /// Whether this member is waiting for a rebalance to complete. It sends no heartbeats then: the
  /// coordinator knows it is alive, and would only report the ongoing rebalance.
  @GuardedBy("lock")
  private boolean isJoining;

  /// Whether partitions are being revoked. Interrupting that would leave finished records
  /// uncommitted.
  @GuardedBy("lock")
  private boolean isHandingOver;

  /// The partition counts when this member computed the assignment; empty if it did not.
  @GuardedBy("lock")
  private SortedMap<String, Integer> assignedCounts = new TreeMap<>();

  /// Whether the coordinator has removed this member.
  @GuardedBy("lock")
  private boolean isLost;

  @GuardedBy("lock")
  private boolean isClosed;

  /// Used by the joining task only.
  private final Set<TopicPartition> owned = new TreeSet<>();

  private List<Assignor> assignors = COOPERATIVE;

  private final RetryTracker trouble;
  private volatile List<String> topics;

  /// The topics in the last JoinGroup request.
  private volatile List<String> joinedTopics = List.of();

  public ClassicMember(Cluster cluster, GroupSettings settings, Owner owner) {
    this.cluster = cluster;
    this.settings = settings;
    this.owner = owner;
    this.topics = settings.topics();
    this.trouble = cluster.observation().retryTracker(settings.subject());
    // The group leader must detect new partitions.
    cluster.metadata().watch();
    this.calls = new ClassicCalls(cluster, settings);
    settings.topics().forEach(cluster.metadata()::use);
    String name = "group " + settings.groupId();
    this.joining = cluster.host().tasks().start(name + " rebalances", this::follow);
    this.beating = cluster.host().tasks().start(name + " heartbeats", this::sendHeartbeats);
  }

  @Override
  public Member member() {
    lock.lock();
    try {
      return new Member(memberId, generation);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void refresh() {}

  /// The next heartbeat notices the change.
  @Override
  public void subscribe(List<String> others) {
    topics = others;
  }

  private boolean isCooperative() {
    return assignors.equals(COOPERATIVE);
  }

  /// The loop of the rebalance task.
  private void follow() throws InterruptedException {
    int failures = 0;
    while (awaitRebalance()) {
      try {
        releaseLostPartitions();
        if (!isCooperative()) {
          revoke(new TreeSet<>(owned));
        }
        setJoining(true);
        if (rebalance()) {
          failures = 0;
          continue;
        }
      } catch (IOException e) {
        if (!isClosed()) {
          trouble.retry(e);
        }
        cluster.forgetCoordinator(CoordinatorKind.GROUP, settings.groupId());
      } catch (ClientException e) {
        if (!isClosed()) {
          owner.failed(e);
        }
        return;
      } finally {
        setJoining(false);
      }
      rebalanceAgain();
      cluster.host().clock().sleep(cluster.pause(failures++));
    }
  }

  private boolean awaitRebalance() throws InterruptedException {
    lock.lock();
    try {
      while (!isClosed && !needsRebalance) {
        changed.await();
      }
      needsRebalance = false;
      return !isClosed;
    } finally {
      lock.unlock();
    }
  }

  private void rebalanceAgain() {
    lock.lock();
    try {
      needsRebalance = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void setJoining(boolean now) {
    lock.lock();
    try {
      isJoining = now;
      if (now) {
        // This join satisfies all earlier rebalance requests, unless the membership was lost.
        needsRebalance = isLost;
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void releaseLostPartitions() {
    lock.lock();
    try {
      if (!isLost) {
        return;
      }
      isLost = false;
    } finally {
      lock.unlock();
    }
    owner.lost(new TreeSet<>(owned));
    owned.clear();
  }

  private void revoke(Set<TopicPartition> partitions) {
    if (partitions.isEmpty()) {
      return;
    }
    setHandingOver(true);
    try {
      owner.revoked(partitions);
    } finally {
      setHandingOver(false);
    }
    owned.removeAll(partitions);
  }

  private void setHandingOver(boolean now) {
    lock.lock();
    try {
      isHandingOver = now;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private boolean isClosed() {
    lock.lock();
    try {
      return isClosed;
    } finally {
      lock.unlock();
    }
  }

  /// Joins the group and applies the assignment. Returns false if that must be retried.
  private boolean rebalance() throws IOException {
    JoinGroupResponse joined = join();
    ErrorCode error = ErrorCode.forCode(joined.errorCode());
    if (error == ErrorCode.MEMBER_ID_REQUIRED) {
      setMember(joined.memberId(), -1);
      joined = join();
      error = ErrorCode.forCode(joined.errorCode());
    }
    if (error == ErrorCode.INCONSISTENT_GROUP_PROTOCOL && isCooperative()) {
      assignors = EAGER;
      return false;
    }
    if (!checkResponse(error, "joining")) {
      return false;
    }
    setMember(joined.memberId(), joined.generationId());
    SyncGroupResponse synced = sync(joined);
    if (!checkResponse(ErrorCode.forCode(synced.errorCode()), "joining")) {
      return false;
    }
    setJoining(false);
    take(ClassicProtocol.partitions(synced.assignment()));
    return true;
  }

  private void setMember(String id, int now) {
    lock.lock();
    try {
      memberId = id;
      generation = now;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Handles a response's error code. Returns whether the request succeeded.
  ///
  /// @throws ClientException if the error ends the membership
  private boolean checkResponse(ErrorCode error, String what) {
    switch (error) {
      case NONE -> {
        trouble.end();
        return true;
      }
      case UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION -> loseMembership(error);
      case REBALANCE_IN_PROGRESS,
          COORDINATOR_LOAD_IN_PROGRESS,
          COORDINATOR_NOT_AVAILABLE,
          NOT_COORDINATOR -> {
        trouble.retry(error.message() + " (" + error + ")", null);
        cluster.forgetCoordinator(CoordinatorKind.GROUP, settings.groupId());
      }
      case FENCED_INSTANCE_ID ->
          throw new ClientException.Fenced(
              "another program is member '%s' of group '%s'"
                  .formatted(settings.instanceId(), settings.groupId()));
      default ->
          throw ClientException.Refused.because(
              what + " group '" + settings.groupId() + "'", error, null);
    }
    return false;
  }

  private void loseMembership(ErrorCode error) {
    lock.lock();
    try {
      if (error == ErrorCode.UNKNOWN_MEMBER_ID) {
        memberId = "";
      }
      generation = -1;
      isLost = true;
      needsRebalance = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private JoinGroupResponse join() throws IOException {
    Member member = member();
    joinedTopics = topics;
    List<JoinGroupRequest.JoinGroupRequestProtocol> protocols = new ArrayList<>();
    for (Assignor assignor : assignors) {
      protocols.add(
          JoinGroupRequest.JoinGroupRequestProtocol.builder()
              .name(assignor.name())
              .metadata(ClassicProtocol.subscription(joinedTopics, owned, member.epoch()))
              .build());
    }
    return calls.join(member, protocols);
  }

  private SyncGroupResponse sync(JoinGroupResponse joined) throws IOException {
    boolean isLeader = joined.leader().equals(joined.memberId()) && !joined.skipAssignment();
    remember(new TreeMap<>());
    if (joined.skipAssignment()) {
      // A returning static leader computes no assignment, but must still detect new partitions,
      // including those added while it was away (KIP-814).
      SortedMap<String, Integer> counts = calls.assignedPartitionCounts();
      candidates(joined)
          .forEach(each -> each.topics().forEach(topic -> counts.putIfAbsent(topic, 0)));
      remember(counts);
    }
    return calls.sync(joined, isLeader ? assign(joined) : List.of());
  }

  private static List<Candidate> candidates(JoinGroupResponse joined) {
    return joined.members().stream()
        .map(member -> ClassicProtocol.candidate(member.memberId(), member.metadata()))
        .toList();
  }

  private List<SyncGroupRequestAssignment> assign(JoinGroupResponse joined) {
    Assignor chosen =
        assignors.stream()
            .filter(assignor -> assignor.name().equals(joined.protocolName()))
            .findFirst()
            .orElseThrow();
    List<Candidate> members = candidates(joined);
    SortedMap<String, Integer> partitions = new TreeMap<>();
    for (Candidate member : members) {
      for (String topic : member.topics()) {
        partitions.computeIfAbsent(topic, this::partitionCount);
      }
    }
    remember(partitions);
    List<SyncGroupRequestAssignment> assignments = new ArrayList<>();
    for (Map.Entry<String, Set<TopicPartition>> member :
        chosen.assign(members, partitions).entrySet()) {
      assignments.add(
          SyncGroupRequestAssignment.builder()
              .memberId(member.getKey())
              .assignment(ClassicProtocol.assignment(member.getValue()))
              .build());
    }
    return assignments;
  }

  private void remember(SortedMap<String, Integer> counts) {
    lock.lock();
    try {
      assignedCounts = counts;
    } finally {
      lock.unlock();
    }
  }

  /// Returns 0 for a topic that does not exist yet.
  private int partitionCount(String topic) {
    Deadline soon = cluster.host().clock().deadlineIn(cluster.settings().requestTimeout());
    try {
      return cluster.metadata().describe(topic, soon).partitions().size();
    } catch (ClientException.Refused | ClientException.TimedOut e) {
      return 0;
    }
  }

  private void take(Set<TopicPartition> now) {
    Set<TopicPartition> taken = new TreeSet<>(owned);
    taken.removeAll(now);
    Set<TopicPartition> added = new TreeSet<>(now);
    added.removeAll(owned);
    revoke(taken);
    owned.addAll(added);
    if (!added.isEmpty()) {
      owner.assigned(added);
    }
    if (isCooperative() && !taken.isEmpty()) {
      // Rejoin, so that the revoked partitions can be assigned to other members.
      rebalanceAgain();
    }
  }

  /// The loop of the heartbeat task.
  private void sendHeartbeats() throws InterruptedException {
    Deadline next = cluster.host().clock().deadlineIn(HEARTBEAT);
    while (awaitBeat(next)) {
      next = cluster.host().clock().deadlineIn(HEARTBEAT);
      Member member = member();
      try {
        ErrorCode error = calls.heartbeat(member);
        if (isCurrent(member)) {
          if (error == ErrorCode.REBALANCE_IN_PROGRESS
              || detectNewPartitions()
              || !topics.equals(joinedTopics)) {
            rebalanceAgain();
          } else {
            checkBeat(error);
          }
        }
      } catch (IOException e) {
        cluster.forgetCoordinator(CoordinatorKind.GROUP, settings.groupId());
        trouble.retry(e);
        next = cluster.host().clock().deadlineIn(Attempts.waitAfter(cluster.host(), 5));
      } catch (ClientException e) {
        owner.failed(e);
        return;
      }
    }
  }

  /// Whether a heartbeat response still applies to this member's current state.
  private boolean isCurrent(Member asked) {
    lock.lock();
    try {
      return !isJoining && asked.equals(member());
    } finally {
      lock.unlock();
    }
  }

  /// Whether a partition count has changed since this member computed the assignment.
  private boolean detectNewPartitions() {
    SortedMap<String, Integer> before;
    lock.lock();
    try {
      before = assignedCounts;
    } finally {
      lock.unlock();
    }
    for (Map.Entry<String, Integer> topic : before.entrySet()) {
      TopicView now = cluster.metadata().follow(topic.getKey());
      if (now != null && now.partitions().size() != topic.getValue()) {
        return true;
      }
    }
    return false;
  }

  private void checkBeat(ErrorCode error) {
    if (!checkResponse(error, "staying in")) {
      cluster.forgetCoordinator(CoordinatorKind.GROUP, settings.groupId());
    }
  }

  /// Waits until the next heartbeat is due. Only a member that has joined sends heartbeats.
  private boolean awaitBeat(Deadline next) throws InterruptedException {
    lock.lock();
    try {
      while (!isClosed && (isQuiet() || !cluster.host().clock().isPast(next))) {
        cluster.host().clock().await(lock, changed, isQuiet() ? Deadline.NEVER : next);
      }
      return !isClosed;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean isQuiet() {
    return generation < 0 || isJoining;
  }

  /// Stops both tasks once no revocation is in progress. Heartbeats continue until then, because a
  /// removed member cannot commit its offsets.
  private void end() throws InterruptedException {
    lock.lock();
    try {
      try {
        while (isHandingOver) {
          changed.await();
        }
      } finally {
        isClosed = true;
        changed.signalAll();
        joining.cancel();
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    cluster.metadata().unwatch();
    try {
      end();
      joining.join();
      beating.join();
      Member member = member();
      if (!member.id().isEmpty() && settings.instanceId() == null) {
        calls.leave(member);
      }
    } catch (IOException | ClientException e) {
      // The coordinator removes the member when its session times out.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
