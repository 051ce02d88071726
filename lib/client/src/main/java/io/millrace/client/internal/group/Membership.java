package io.millrace.client.internal.group;

import io.millrace.client.error.ClientException;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.Set;

/// This client's membership in a group. Notifies its owner of assignment changes.
public interface Membership extends AutoCloseable {
  /// Processes the assigned partitions. Its methods are called sequentially.
  interface Owner {
    void assigned(Set<TopicPartition> partitions);

    /// Releases partitions that other members are waiting for. Returns once their handlers have
    /// finished.
    void revoked(Set<TopicPartition> partitions);

    /// Other members may already own these partitions, so their offsets cannot be committed.
    void lost(Set<TopicPartition> partitions);

    /// The membership has failed permanently.
    void failed(ClientException reason);
  }

  /// Returns the member id and epoch to use for commits.
  Member member();

  /// Whether an assigned partition is this member's in the topic with this id. The consumer
  /// protocol assigns partitions by topic id. The classic protocol and manual assignment use names.
  default boolean owns(TopicPartition partition, Uuid topic) {
    return true;
  }

  /// Requests an update after a request was rejected for a stale epoch.
  void refresh();

  /// Changes the subscribed topics. Does not block.
  default void subscribe(List<String> topics) {
    throw new UnsupportedOperationException("the topics of this member are fixed");
  }

  /// Leaves the group. The caller has already released the partitions.
  @Override
  void close();

  /// A member's id and epoch.
  ///
  /// @param epoch the member epoch, or the generation in a classic group; -1 for a non-member
  record Member(String id, int epoch) {
    public static final Member NONE = new Member("", -1);
  }
}
