package io.millrace.broker.api;

import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.metadata.Topic;
import io.millrace.protocol.Uuid;
import org.jspecify.annotations.Nullable;

/// Finds the names of topics, by which rules know them, where requests name their ids.
public record TopicIds(ClusterMetadata metadata) {
  /// The name of a topic; null if there is no topic with that id. Versions that name topics by id
  /// have an empty name, and the zero id is one that no topic has.
  public @Nullable String name(@Nullable String name, Uuid id) {
    return id.isZero() && name != null && !name.isEmpty()
        ? name
        : metadata.committed().topic(id).map(Topic::name).orElse(null);
  }
}
