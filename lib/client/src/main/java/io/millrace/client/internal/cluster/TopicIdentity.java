package io.millrace.client.internal.cluster;

import io.millrace.protocol.Uuid;

/// A topic's name and id. The name alone is ambiguous while a topic is being recreated.
///
/// @param id zero if unknown
public record TopicIdentity(String name, Uuid id) implements Comparable<TopicIdentity> {
  @Override
  public int compareTo(TopicIdentity other) {
    int byName = name.compareTo(other.name);
    return byName != 0 ? byName : id.compareTo(other.id);
  }
}
