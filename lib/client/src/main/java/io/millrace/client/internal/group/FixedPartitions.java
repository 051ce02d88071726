package io.millrace.client.internal.group;

import io.millrace.protocol.TopicPartition;
import java.util.Set;

/// A manual assignment. The group is used only to store offsets.
public final class FixedPartitions implements Membership {
  public FixedPartitions(Set<TopicPartition> partitions, Owner owner) {
    owner.assigned(partitions);
  }

  @Override
  public Member member() {
    return Member.NONE;
  }

  @Override
  public void refresh() {}

  @Override
  public void close() {}
}
