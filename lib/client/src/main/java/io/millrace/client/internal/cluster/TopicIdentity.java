package io.millrace.client.internal.cluster;

import io.millrace.protocol.Uuid;

/// Which topic is meant. While one takes the place of another, both have the same name.
///
/// @param id zero if it is not known
public record TopicIdentity(String name, Uuid id) implements Comparable<TopicIdentity> {
  @Override
  public int compareTo(TopicIdentity other) {
    int byName = name.compareTo(other.name);
    return byName != 0 ? byName : id.compareTo(other.id);
  }
}
