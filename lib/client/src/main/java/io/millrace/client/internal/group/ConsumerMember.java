package io.millrace.client.internal.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.CoordinatorKind;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.RetryTracker;
import io.millrace.client.observe.ClientEvent;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest.TopicPartitions;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A member that uses the consumer group protocol (KIP-848). The coordinator computes the
/// assignment; members send heartbeats, release revoked partitions, and report the partitions they
/// own.
///
/// One task sends heartbeats. A second one applies assignments, which can take as long as the
/// running handlers do.
public final class ConsumerMember implements Membership {
  private static final int NEWEST = 1;
  private static final int LEAVE = -1;
  private static final int STATIC_LEAVE = -2;
  private static final int NOT_JOINED = 0;

  private final Cluster cluster;
  private final GroupSettings settings;
  private final Owner owner;
  private final String memberId;
  private final Tasks.Task beating;
  private final Tasks.Task following;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private int epoch = NOT_JOINED;

  /// The partitions that this member owns.
  @GuardedBy("lock")
  private final Set<TopicPartition> owned = new TreeSet<>();

  /// The same partitions, with the topic ids under which they were assigned.
  @GuardedBy("lock")
  private List<Part> ownedParts = List.of();

  /// The target assignment; null if it has not changed.
  @GuardedBy("lock")
  private @Nullable List<Part> target;

  /// The coordinator's last assignment; null while there is none.
  @GuardedBy("lock")
  private @Nullable List<Part> lastAssignment;

  /// Whether the next heartbeat must report the owned partitions.
  @GuardedBy("lock")
  private boolean mustReport = true;

  /// Whether the partitions are lost because the coordinator removed this member.
  @GuardedBy("lock")
  private boolean isLost;

  /// Whether the owner has yet to give up lost partitions. The member joins again only then,
  /// because the new epoch would make their old offsets valid.
  @GuardedBy("lock")
  private boolean isReleasing;

  @GuardedBy("lock")
  private boolean isHurried;

  /// Whether the coordinator may know this member.
  @GuardedBy("lock")
  private boolean hasAsked;

  /// Whether assignments are no longer applied.
  @GuardedBy("lock")
  private boolean isClosing;

  /// Whether heartbeats have stopped too.
  @GuardedBy("lock")
  private boolean isClosed;

  @GuardedBy("lock")
  private List<String> topics;

  /// Whether the next heartbeat must report a changed subscription.
  @GuardedBy("lock")
  private boolean mustSubscribe;

  private final RetryTracker trouble;

  private record Part(Uuid topic, List<Integer> partitions) {}

  public ConsumerMember(Cluster cluster, GroupSettings settings, Owner owner) {
    this.cluster = cluster;
    this.settings = settings;
    this.owner = owner;
    this.topics = settings.topics();
    this.trouble = cluster.observation().retryTracker(settings.subject());
    this.memberId =
        new Uuid(cluster.host().entropy().nextLong(), cluster.host().entropy().nextLong())
            .toString();
    String name = "group " + settings.groupId();
    this.beating = cluster.host().tasks().start(name + " heartbeats", this::sendHeartbeats);
    this.following = cluster.host().tasks().start(name + " assignment", this::follow);
  }

  @Override
  public Member member() {
    lock.lock();
    try {
      return new Member(memberId, epoch);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean owns(TopicPartition partition, Uuid topic) {
    lock.lock();
    try {
      return ownedParts.stream()
          .anyMatch(
              part -> part.topic.equals(topic) && part.partitions.contains(partition.partition()));
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void refresh() {
    lock.lock();
    try {
      isHurried = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void subscribe(List<String> others) {
    lock.lock();
    try {
      topics = others;
      mustSubscribe = true;
      // An assigned id may have a new name after an undelete. The assignment stays the same then.
      target = lastAssignment;
      refresh();
    } finally {
      lock.unlock();
    }
  }

  private void reportIgnoredSessionTimeout() {
    if (!settings.sessionTimeout().equals(GroupSettings.SESSION_TIMEOUT)) {
      cluster
          .observation()
          .events()
          .report(
              ClientEvent.Kind.SETTING_IGNORED,
              settings.subject(),
              "sessionTimeout has no effect, because the group uses the consumer protocol (KIP-848), in which the cluster decides. Set consumer.session.timeout.ms=%d for the group: kafka-configs.sh --alter --entity-type groups"
                  .formatted(settings.sessionTimeout().toMillis()),
              null);
    }
  }

  /// The loop of the heartbeat task.
  private void sendHeartbeats() throws InterruptedException {
    int failures = 0;
    boolean isFull = true;
    boolean hasJoined = false;
    Deadline next = cluster.host().clock().deadlineIn(Duration.ZERO);
    while (awaitBeat(next)) {
      Duration pause;
      try {
        ConsumerGroupHeartbeatResponse response = send(request(isFull));
        ErrorCode error = ErrorCode.forCode(response.errorCode());
        isFull = error != ErrorCode.NONE;
        if (error == ErrorCode.NONE) {
          accept(response);
          trouble.end();
          if (!hasJoined) {
            hasJoined = true;
            reportIgnoredSessionTimeout();
          }
          failures = 0;
          pause = Duration.ofMillis(response.heartbeatIntervalMs());
        } else if (handle(error, response.errorMessage())) {
          trouble.retry(error.message() + " (" + error + ")", null);
          pause = cluster.pause(failures++);
        } else {
          return;
        }
      } catch (IOException e) {
        cluster.forgetCoordinator(CoordinatorKind.GROUP, settings.groupId());
        trouble.retry(e);
        isFull = true;
        pause = cluster.pause(failures++);
      } catch (ClientException e) {
        end();
        owner.failed(e);
        return;
      }
      next = cluster.host().clock().deadlineIn(pause);
    }
  }

  /// Waits until the next heartbeat is due. Returns false once this member is closed.
  private boolean awaitBeat(Deadline next) throws InterruptedException {
    lock.lock();
    try {
      while (!isClosed && (isReleasing || (!isHurried && !cluster.host().clock().isPast(next)))) {
        cluster.host().clock().await(lock, changed, isReleasing ? Deadline.NEVER : next);
      }
      isHurried = false;
      return !isClosed;
    } finally {
      lock.unlock();
    }
  }

  private ConsumerGroupHeartbeatResponse send(ConsumerGroupHeartbeatRequest request)
      throws IOException {
    return (ConsumerGroupHeartbeatResponse)
        cluster.once(
            cluster.coordinator(CoordinatorKind.GROUP, settings.groupId()).endpoint(),
            VersionedRequest.of(ApiKey.CONSUMER_GROUP_HEARTBEAT, NEWEST, request));
  }

  /// @param isFull whether to send all fields, because the coordinator may not know them
  private ConsumerGroupHeartbeatRequest request(boolean isFull) {
    lock.lock();
    try {
      hasAsked = true;
      var request =
          ConsumerGroupHeartbeatRequest.builder()
              .groupId(settings.groupId())
              .memberId(memberId)
              .memberEpoch(epoch)
              .instanceId(settings.instanceId())
              .rebalanceTimeoutMs(-1)
              .subscribedTopicNames(null)
              .topicPartitions(null);
      if (isFull || epoch == NOT_JOINED || (mustSubscribe && epoch > NOT_JOINED)) {
        mustSubscribe = false;
        request
            .rebalanceTimeoutMs((int) settings.rebalanceTimeout(cluster).toMillis())
            .subscribedTopicNames(topics);
      }
      if (epoch >= NOT_JOINED && (isFull || mustReport || epoch == NOT_JOINED)) {
        request.topicPartitions(ownedByTopic());
        mustReport = false;
      }
      return request.build();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private List<TopicPartitions> ownedByTopic() {
    if (epoch == NOT_JOINED) {
      return List.of();
    }
    return ownedParts.stream()
        .map(
            part ->
                TopicPartitions.builder().topicId(part.topic).partitions(part.partitions).build())
        .toList();
  }

  private void accept(ConsumerGroupHeartbeatResponse response) {
    lock.lock();
    try {
      if (isClosed) {
        return;
      }
      epoch = response.memberEpoch();
      if (response.assignment() != null) {
        target =
            response.assignment().topicPartitions().stream()
                .map(topic -> new Part(topic.topicId(), topic.partitions()))
                .toList();
        lastAssignment = target;
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Returns false if the membership has ended.
  private boolean handle(ErrorCode error, @Nullable String message) {
    if (Cluster.isMoved(error)) {
      cluster.forgetCoordinator(CoordinatorKind.GROUP, settings.groupId());
      return true;
    }
    if (error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
        || error == ErrorCode.UNRELEASED_INSTANCE_ID) {
      return true;
    }
    if (error == ErrorCode.FENCED_MEMBER_EPOCH || error == ErrorCode.UNKNOWN_MEMBER_ID) {
      lock.lock();
      try {
        if (isClosing) {
          return true;
        }
        epoch = NOT_JOINED;
        isLost = true;
        isReleasing = true;
        target = null;
        lastAssignment = null;
        changed.signalAll();
        return true;
      } finally {
        lock.unlock();
      }
    }
    end();
    String group = settings.subject();
    owner.failed(
        error == ErrorCode.FENCED_INSTANCE_ID
            ? new ClientException.Fenced(
                "another program is member '" + settings.instanceId() + "' of " + group)
            : ClientException.Refused.because("joining " + group, error, message));
    return false;
  }

  /// Stops both tasks.
  private void end() {
    stopFollowing();
    stopBeating();
  }

  private void stopFollowing() {
    lock.lock();
    try {
      isClosing = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void stopBeating() {
    lock.lock();
    try {
      isClosed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// The loop of the task that applies assignments.
  private void follow() throws InterruptedException {
    int failures = 0;
    RetryTracker assignment =
        cluster.observation().retryTracker("the assignment of " + settings.subject());
    while (awaitUpdate()) {
      Update news = takeUpdate();
      try {
        if (news.isLost) {
          release(news.before);
        }
        if (news.target != null) {
          take(news.isLost ? Set.of() : news.before, news.target);
        }
        failures = 0;
        assignment.end();
      } catch (ClientException.TimedOut e) {
        assignment.retry(e);
        putBack(news);
        cluster.host().clock().sleep(cluster.pause(failures++));
      } catch (ClientException e) {
        end();
        owner.failed(e);
      }
    }
  }

  private void release(Set<TopicPartition> lost) {
    try {
      owner.lost(lost);
    } finally {
      lock.lock();
      try {
        isReleasing = false;
        changed.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  /// The changes that the assignment task has not applied yet.
  ///
  /// @param before the partitions that this member owned
  /// @param isLost whether those partitions were lost
  /// @param target the target assignment; null if it has not changed
  private record Update(Set<TopicPartition> before, boolean isLost, @Nullable List<Part> target) {}

  private Update takeUpdate() {
    lock.lock();
    try {
      Update news = new Update(new TreeSet<>(owned), isLost, target);
      if (isLost) {
        owned.clear();
        ownedParts = List.of();
      }
      isLost = false;
      target = null;
      return news;
    } finally {
      lock.unlock();
    }
  }

  /// Requeues an assignment, unless a newer one has arrived.
  private void putBack(Update news) {
    lock.lock();
    try {
      if (target == null && !isLost) {
        target = news.target;
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean awaitUpdate() throws InterruptedException {
    lock.lock();
    try {
      while (!isClosing && target == null && !isLost) {
        changed.await();
      }
      return !isClosing;
    } finally {
      lock.unlock();
    }
  }

  private Set<TopicPartition> resolve(List<Part> parts) {
    Set<TopicPartition> partitions = new TreeSet<>();
    Map<Uuid, String> names = new HashMap<>();
    for (Part part : parts) {
      String name = names.computeIfAbsent(part.topic, cluster::topicName);
      part.partitions.forEach(index -> partitions.add(new TopicPartition(name, index)));
    }
    return partitions;
  }

  private void take(Set<TopicPartition> before, List<Part> parts) {
    Set<TopicPartition> now = resolve(parts);
    Set<TopicPartition> taken = new TreeSet<>(before);
    taken.removeAll(now);
    Set<TopicPartition> added = new TreeSet<>(now);
    added.removeAll(before);
    if (!taken.isEmpty()) {
      owner.revoked(taken);
    }
    lock.lock();
    try {
      if (isLost) {
        owned.removeAll(taken);
        return;
      }
      owned.clear();
      owned.addAll(now);
      ownedParts = parts;
      mustReport = true;
      isHurried = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    if (!added.isEmpty()) {
      owner.assigned(added);
    }
  }

  @Override
  public void close() {
    stopFollowing();
    try {
      // A revocation may be in progress, and its commit requires a valid membership.
      following.join();
      stopBeating();
      beating.join();
      if (prepareToLeave()) {
        send(request(false));
      }
    } catch (IOException | ClientException e) {
      // The coordinator removes the member when its session times out.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      stopBeating();
    }
  }

  /// Sets the leave epoch. Returns false if no heartbeat was ever sent, so there is nothing to
  /// leave.
  private boolean prepareToLeave() {
    lock.lock();
    try {
      epoch = settings.instanceId() == null ? LEAVE : STATIC_LEAVE;
      return hasAsked;
    } finally {
      lock.unlock();
    }
  }
}
