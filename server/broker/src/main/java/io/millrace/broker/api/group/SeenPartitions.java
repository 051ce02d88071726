package io.millrace.broker.api.group;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.host.Clock;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.protocol.Uuid;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Waits for partitions that a client may have seen on another broker before this one learned of
/// them.
///
/// @param isLeading whether this node is the active controller, which always learns first
public record SeenPartitions(BooleanSupplier isLeading, ClusterMetadata metadata, Clock clock) {
  private static final Duration LIMIT = Duration.ofMillis(300);

  /// Returns once the partitions exist, or after a short time if they do not.
  public void await(Predicate<ClusterImage> areThere) throws InterruptedException {
    if (!areThere.test(metadata.committed()) && !isLeading.getAsBoolean()) {
      metadata.awaitInForce(areThere, clock.deadlineIn(LIMIT));
    }
  }

  /// Whether the topic exists and has all partitions up to `highest`.
  ///
  /// @param id zero if the topic is identified by name
  public static boolean isThere(ClusterImage image, String name, Uuid id, int highest) {
    Optional<Topic> topic = id.isZero() ? image.topic(name) : image.topic(id);
    return topic.isPresent() && highest < topic.get().partitionCount();
  }
}
