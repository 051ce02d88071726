package io.millrace.coordinator.share;

import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.Uuid;
import java.util.Comparator;
import java.util.Optional;

/// A partition as one share group consumes it.
public record SharePartitionKey(String groupId, Uuid topicId, int partition)
    implements Comparable<SharePartitionKey> {
  private static final Comparator<SharePartitionKey> ORDER =
      Comparator.comparing(SharePartitionKey::groupId)
          .thenComparing(SharePartitionKey::topicId)
          .thenComparingInt(SharePartitionKey::partition);

  /// The key that selects the partition of `__share_group_state`, in Kafka's format.
  public String coordinatorKey() {
    return groupId + ":" + topicId + ":" + partition;
  }

  /// Parses a [#coordinatorKey] from its end, because a group id may contain colons.
  public static Optional<SharePartitionKey> parse(String key) {
    int second = key.lastIndexOf(':');
    int first = key.lastIndexOf(':', second - 1);
    if (first <= 0) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new SharePartitionKey(
              key.substring(0, first),
              Uuid.parse(key.substring(first + 1, second)),
              Integer.parseInt(key.substring(second + 1))));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /// A key that sorts before all keys of a group, and after those of earlier groups.
  public static SharePartitionKey before(String groupId) {
    return new SharePartitionKey(groupId, Uuid.ZERO, -1);
  }

  /// Whether the image has the partition.
  public boolean existsIn(ClusterImage image) {
    return partition >= 0
        && image.topic(topicId).filter(topic -> partition < topic.partitionCount()).isPresent();
  }

  /// Whether the partition exists, or can be undeleted.
  boolean isKeptIn(ClusterImage image) {
    return existsIn(image) || image.topics().trash().find(topicId).isPresent();
  }

  @Override
  public int compareTo(SharePartitionKey other) {
    return ORDER.compare(this, other);
  }
}
