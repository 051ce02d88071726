package io.millrace.client.internal.group;

import io.millrace.client.error.ClientException;
import io.millrace.protocol.TopicPartition;
import java.util.List;
import java.util.Set;

/// This program's part in a group. Tells the owner which partitions are its own.
public interface Membership extends AutoCloseable {
  /// Works on the partitions that the group gives it. The calls come one after the other.
  interface Owner {
    void assigned(Set<TopicPartition> partitions);

    /// Others wait for these partitions. Returns when no handler works on them any more.
    void revoked(Set<TopicPartition> partitions);

    /// Others may have these partitions already, so nothing of them can be committed.
    void lost(Set<TopicPartition> partitions);

    /// The membership has ended for good.
    void failed(ClientException reason);
  }

  /// By what the coordinator knows this member, for commits.
  Member member();

  /// Something was refused because the group has moved on: asks for news.
  void refresh();

  /// Changes the topics that this member wants. Does not wait.
  default void subscribe(List<String> topics) {
    throw new UnsupportedOperationException("the topics of this member are fixed");
  }

  /// Leaves the group. The partitions have been given up before.
  @Override
  void close();

  /// A member as the coordinator knows it.
  ///
  /// @param epoch the generation in a classic group; -1 for somebody who is no member
  record Member(String id, int epoch) {
    public static final Member NONE = new Member("", -1);
  }
}
