package io.millrace.client.internal.work;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.group.CommitPosition;
import io.millrace.client.internal.group.GroupOffsets;
import io.millrace.client.internal.group.Membership;
import io.millrace.client.internal.group.Membership.Member;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.observe.Metric;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Commits a member's offsets, and retries while its epoch lags behind the coordinator's.
final class Commits {
  private static final int ATTEMPTS = 10;

  private final Cluster cluster;
  private final GroupOffsets offsets;
  private final @Nullable String instanceId;
  private final Supplier<@Nullable Membership> membership;
  private final Consumer<Map<TopicPartition, CommitPosition>> onCommitted;

  /// Serializes commits, so that an older one cannot overwrite a newer one.
  private final ReentrantLock lock = new ReentrantLock();

  /// @param instanceId the static member's instance id; null for a dynamic member
  /// @param membership supplies the committing member; commits wait while it returns null
  /// @param onCommitted called before the next commit starts
  Commits(
      Cluster cluster,
      GroupOffsets offsets,
      @Nullable String instanceId,
      Supplier<@Nullable Membership> membership,
      Consumer<Map<TopicPartition, CommitPosition>> onCommitted) {
    this.cluster = cluster;
    this.offsets = offsets;
    this.instanceId = instanceId;
    this.membership = membership;
    this.onCommitted = onCommitted;
  }

  /// Returns false if the partitions were reassigned or no longer exist.
  ///
  /// @param wanted evaluated for every attempt, because partitions may be revoked in between
  boolean commit(Supplier<Map<TopicPartition, CommitPosition>> wanted) {
    lock.lock();
    try {
      for (int i = 0; i < ATTEMPTS; i++) {
        // Read first: a member that has joined again must not commit what it had before.
        Membership joined = membership.get();
        Member member = joined == null ? Member.NONE : joined.member();
        Map<TopicPartition, CommitPosition> done = wanted.get();
        if (done.isEmpty()) {
          return false;
        }
        if (joined != null) {
          ErrorCode error = offsets.commitRead(done, member, instanceId);
          if (error == ErrorCode.NONE) {
            onCommitted.accept(done);
            cluster.observation().metrics().add(Metric.COMMITS, 1);
            return true;
          }
          if (!isAhead(error) || !joined.member().id().equals(member.id())) {
            report(error.toString(), null);
            return false;
          }
          joined.refresh();
        }
        cluster.host().clock().sleep(cluster.pause(i));
      }
      report("the group is rebalancing", null);
      return false;
    } catch (ClientException.TimedOut e) {
      report(e.getMessage(), e);
      throw e;
    } catch (ClientException.Refused e) {
      report(e.getMessage(), e);
      if (isAboutMissingTopic(e)) {
        // The topic may have been recreated.
        cluster.metadata().refresh();
        return false;
      }
      throw e;
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted("committing offsets");
    } finally {
      lock.unlock();
    }
  }

  void report(@Nullable String reason, @Nullable Throwable cause) {
    cluster.observation().metrics().add(Metric.COMMIT_FAILURES, 1);
    cluster
        .observation()
        .events()
        .report(
            ClientEvent.Kind.COMMIT_FAILED,
            "group '" + offsets.groupId() + "'",
            "offsets were not committed, so their records may be handled again: " + reason,
            cause);
  }

  static boolean isAboutMissingTopic(ClientException.Refused refusal) {
    return refusal.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        || refusal.code() == ErrorCode.UNKNOWN_TOPIC_ID;
  }

  /// Whether the group has given the partition of the topic with this id to this member. If not,
  /// asks for the current assignment.
  boolean isOwner(TopicPartition partition, Uuid topic) {
    Membership joined = membership.get();
    boolean isOwner = joined != null && joined.owns(partition, topic);
    if (joined != null && !isOwner) {
      joined.refresh();
    }
    return isOwner;
  }

  /// Whether the coordinator is one epoch ahead of the member, which will catch up shortly.
  private static boolean isAhead(ErrorCode error) {
    return switch (error) {
      case STALE_MEMBER_EPOCH, ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS -> true;
      default -> false;
    };
  }

  Member member() {
    Membership joined = membership.get();
    return joined == null ? Member.NONE : joined.member();
  }

  /// Commits an offset in a transaction.
  ///
  /// @throws ClientException.Aborted if the group currently rejects the offset
  void commit(TransactionalProducer transaction, TopicPartition partition, CommitPosition done) {
    try {
      transaction.commitRead(offsets.groupId(), member(), Map.of(partition, done));
    } catch (ClientException.Refused e) {
      if (isAboutMissingTopic(e)) {
        cluster.metadata().refresh();
        throw new ClientException.Aborted(partition + " does not exist", e);
      }
      throw e;
    }
  }
}
