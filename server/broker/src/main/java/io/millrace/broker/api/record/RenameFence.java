package io.millrace.broker.api.record;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Deletion;
import io.millrace.protocol.Uuid;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Keeps records that are meant for a topic's former name out of it. A topic that is undeleted
/// under another name keeps its id, and Produce names only the id. A producer that was idle
/// meanwhile cannot be told from one that means the new name, so every connection is first refused
/// for a moment, which makes its client refresh the metadata.
final class RenameFence {
  /// Three times the age at which clients refresh their metadata by default.
  private static final Duration MAX_METADATA_AGE = Duration.ofMinutes(15);

  /// Covers the requests that were in flight, and retries that overtake the refresh.
  private static final Duration REFUSAL = Duration.ofSeconds(2);

  private static final int MAX_CONNECTIONS = 50_000;

  private record Key(Net.Endpoint client, Uuid topicId, int returnEpoch) {}

  private final Supplier<ClusterImage> images;
  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();

  /// When each refusal ends, the oldest first.
  @GuardedBy("lock")
  private final LinkedHashMap<Key, Deadline> refusals = new LinkedHashMap<>();

  RenameFence(Supplier<ClusterImage> images, Clock clock) {
    this.images = images;
    this.clock = clock;
  }

  /// Returns why the client may not produce to this topic id yet; empty if it may.
  Optional<String> refusal(Uuid topicId, Net.Endpoint client) {
    ClusterImage image = images.get();
    if (image.topics().trash().isEmpty()) {
      return Optional.empty();
    }
    for (Deletion deletion : image.topics().trash().deletionsOf(topicId).reversed()) {
      if (clock.wallMs() - deletion.deletedMs() < MAX_METADATA_AGE.toMillis()
          && !deletion.isUndoneIn(image)) {
        return image
            .topic(topicId)
            .filter(_ -> isRefused(new Key(client, topicId, deletion.key().returnEpoch())))
            .map(
                topic ->
                    "topic '%s' was undeleted as '%s'; refresh the metadata and retry"
                        .formatted(deletion.key().name(), topic.name()));
      }
    }
    return Optional.empty();
  }

  private boolean isRefused(Key key) {
    lock.lock();
    try {
      Deadline end = refusals.computeIfAbsent(key, _ -> clock.deadlineIn(REFUSAL));
      if (refusals.size() > MAX_CONNECTIONS) {
        refusals.pollFirstEntry();
      }
      return !clock.isPast(end);
    } finally {
      lock.unlock();
    }
  }
}
