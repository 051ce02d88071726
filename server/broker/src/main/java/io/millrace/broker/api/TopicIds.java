package io.millrace.broker.api;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.metadata.Topic;
import io.millrace.protocol.Uuid;
import org.jspecify.annotations.Nullable;

/// Resolves the topic ids in requests to names, which is what ACLs match on.
public record TopicIds(ClusterMetadata metadata) {
  /// Returns the name of a topic, or null if no topic has that id. Versions that use topic ids send
  /// an empty name, and no topic has the zero id.
  public @Nullable String name(@Nullable String name, Uuid id) {
    return id.isZero() && name != null && !name.isEmpty()
        ? name
        : metadata.committed().topic(id).map(Topic::name).orElse(null);
  }
}
