package io.millrace.client.internal.queue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.CoordinatorKind;
import io.millrace.client.cluster.Node;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.RetryTracker;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.StopSignal;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The membership in a share group. Members never wait for each other, and their locks depend on
/// their share sessions, so all that heartbeats yield is the partitions to fetch from.
public final class ShareMember {
  private static final int NEWEST = 1;
  private static final int JOIN = 0;
  private static final int LEAVE = -1;

  /// Receives the results of heartbeats.
  public interface Owner {
    /// Called after each attempt, whatever its result.
    ///
    /// @param assignment the indexes of the partitions, by topic id
    void update(SortedMap<Uuid, List<Integer>> assignment);

    void failed(ClientException reason);
  }

  private final Cluster cluster;
  private final QueueSettings settings;
  private final String id;
  private final Owner owner;
  private final StopSignal stop;
  private final RetryTracker trouble;
  private SortedMap<Uuid, List<Integer>> assignment = new TreeMap<>();
  private int epoch = JOIN;
  private int failures;

  /// Whether the coordinator may know this member.
  private boolean hasAsked;

  public ShareMember(Cluster cluster, QueueSettings settings, String id, Owner owner) {
    this.cluster = cluster;
    this.settings = settings;
    this.id = id;
    this.owner = owner;
    this.stop = new StopSignal(cluster.host().clock());
    this.trouble = cluster.observation().retryTracker(settings.subject());
  }

  /// Sends heartbeats until [#leave] is called, and then leaves the group.
  public void run() throws InterruptedException {
    try {
      for (Duration pause = Duration.ZERO; !stop.await(pause); ) {
        pause = beat();
        owner.update(assignment);
      }
    } catch (ClientException e) {
      owner.failed(e);
    }
    try {
      if (hasAsked) {
        send(LEAVE, null);
      }
    } catch (IOException | ClientException e) {
      // The coordinator removes the member when its session times out.
    }
  }

  /// Does not block.
  public void leave() {
    stop.give();
  }

  /// Returns the pause before the next heartbeat.
  private Duration beat() {
    ShareGroupHeartbeatResponse response;
    try {
      // The subscription makes the coordinator repeat an assignment whose response was lost.
      response = send(epoch, epoch == JOIN || failures > 0 ? settings.topics() : null);
    } catch (IOException e) {
      cluster.forgetCoordinator(CoordinatorKind.GROUP, settings.groupId());
      cluster.metadata().refresh();
      trouble.retry(e);
      return cluster.pause(failures++);
    }
    Refusal error = Refusal.of(response.errorCode(), response.errorMessage());
    if (error.isError()) {
      handle(error);
      trouble.retry(error.describe(), null);
      return cluster.pause(failures++);
    }
    trouble.end();
    failures = 0;
    epoch = response.memberEpoch();
    if (response.assignment() != null) {
      SortedMap<Uuid, List<Integer>> next = new TreeMap<>();
      response
          .assignment()
          .topicPartitions()
          .forEach(topic -> next.put(topic.topicId(), topic.partitions()));
      assignment = next;
    }
    return Duration.ofMillis(response.heartbeatIntervalMs());
  }

  /// Prepares the next attempt, or throws if none can succeed.
  private void handle(Refusal error) {
    ErrorCode code = error.code();
    if (Cluster.isMoved(code)) {
      cluster.forgetCoordinator(CoordinatorKind.GROUP, settings.groupId());
    } else if (code == ErrorCode.FENCED_MEMBER_EPOCH
        || code == ErrorCode.UNKNOWN_MEMBER_ID
        || (code == ErrorCode.GROUP_ID_NOT_FOUND && epoch != JOIN)) {
      epoch = JOIN;
    } else if (code == ErrorCode.UNSUPPORTED_VERSION && error.message() == null) {
      throw ClientException.Refused.because(
          "joining " + settings.subject(),
          code,
          "the cluster has share groups turned off; raise its feature share.version");
    } else if (!code.isRetriable()) {
      throw error.toException(
          "joining share " + settings.subject() + " for the topics " + settings.topics());
    }
  }

  @CanIgnoreReturnValue
  private ShareGroupHeartbeatResponse send(int memberEpoch, @Nullable List<String> topics)
      throws IOException {
    Node coordinator = cluster.coordinator(CoordinatorKind.GROUP, settings.groupId());
    ShareGroupHeartbeatRequest request =
        ShareGroupHeartbeatRequest.builder()
            .groupId(settings.groupId())
            .memberId(id)
            .memberEpoch(memberEpoch)
            .subscribedTopicNames(topics)
            .build();
    hasAsked = true;
    return (ShareGroupHeartbeatResponse)
        cluster.once(
            coordinator.endpoint(),
            VersionedRequest.of(ApiKey.SHARE_GROUP_HEARTBEAT, NEWEST, request));
  }
}
