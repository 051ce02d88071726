package io.millrace.undelete;

import io.millrace.broker.transactions.TransactionEndHook;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.transaction.TransactionFollowUps;
import io.millrace.coordinator.transaction.TransactionMarkers;
import io.millrace.host.Clock;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Deletion;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AlterTrashRequest;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Has the controller record the outcome of a transaction for deleted topics, which no marker
/// reaches ([Deletion]).
public final class DeletedTopicMarkers implements TransactionEndHook {
  /// How far the clocks of coordinator and controller may differ.
  private static final long CLOCK_SKEW_MS = Duration.ofMinutes(10).toMillis();

  private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(1);

  private final ClusterMetadata metadata;
  private final TrashChannel controller;
  private final Clock clock;

  private final long startNanos;

  /// When this broker saw each deletion, by its monotonic clock.
  private final Map<Uuid, Long> seenNanos = new ConcurrentHashMap<>();

  public DeletedTopicMarkers(ClusterMetadata metadata, TrashChannel controller, Clock clock) {

    this.metadata = metadata;
    this.controller = controller;
    this.clock = clock;
    this.startNanos = clock.nanos();
  }

  void noteDeletions(ImageDelta delta) {
    if (!delta.deletedTopics().isEmpty()) {
      Set<Uuid> kept = new HashSet<>();
      delta.after().topics().trash().oldestFirst().forEach(topic -> kept.add(topic.id()));
      seenNanos
          .entrySet()
          .removeIf(
              each -> !kept.contains(each.getKey()) && ageMs(each.getValue()) > CLOCK_SKEW_MS);
      delta.deletedTopics().forEach(topic -> seenNanos.put(topic.id(), clock.nanos()));
    }
  }

  @Override
  public List<ErrorCode> afterMarkers(
      List<TopicPartition> partitions,
      TransactionFollowUps.Ending ending,
      ClusterImage before,
      List<ErrorCode> written,
      TransactionMarkers markers)
      throws InterruptedException {
    if (metadata.committed().topics().trash().isEmpty()) {
      return written;
    }
    Map<String, ErrorCode> noted = new TreeMap<>();
    List<ErrorCode> errors = new ArrayList<>(written);
    for (int i = 0; i < partitions.size(); i++) {
      String topic = partitions.get(i).topic();
      ErrorCode error = noted.get(topic);
      if (error == null) {
        error = note(topic, ending, before);
        noted.put(topic, error);
      }
      if (error == ErrorCode.NONE) {
        error = writeToRenamed(partitions.get(i), ending, markers);
      }
      if (error != ErrorCode.NONE) {
        errors.set(i, error);
      }
    }
    return errors;
  }

  /// Spares the controller the transactions of a later topic with the same name. The time of the
  /// deletion may come from a wrong clock, so the transaction must also be younger than this
  /// broker's knowledge of it. A start in the future proves nothing.
  private boolean beganAfter(TransactionFollowUps.Ending ending, Deletion deletion) {
    Long seen = seenNanos.get(deletion.key().topicId());
    long knownMs = seen == null ? ageMs(startNanos) : ageMs(seen) - CLOCK_SKEW_MS;
    long openMs = clock.wallMs() - ending.startMs();
    return openMs >= 0
        && openMs < knownMs
        && ending.startMs() > deletion.deletedMs() + CLOCK_SKEW_MS;
  }

  private long ageMs(long nanos) {
    return Duration.ofNanos(clock.nanos() - nanos).toMillis();
  }

  /// Returns a retriable error unless the outcome is safe for all topics that had this name.
  private ErrorCode note(String name, TransactionFollowUps.Ending ending, ClusterImage before)
      throws InterruptedException {
    ClusterImage image = metadata.committed();
    Machine.EndMarker marker = ending.marker();
    for (Deletion deletion : image.topics().trash().deletionsOf(name)) {
      if ((image.topic(name).isPresent() && beganAfter(ending, deletion))
          || deletion.ends().containsKey(marker.producerId())) {
        continue;
      }
      if (deletion.isUndoneIn(image)) {
        if (deletion.isUndoneIn(before)) {
          continue;
        }
        return ErrorCode.LEADER_NOT_AVAILABLE; // it was still deleted when the markers were written
      }
      Outcome outcome =
          controller.send(
              AlterTrashRequest.builder()
                  .action(TrashChannel.END_TRANSACTION)
                  .topicId(deletion.key().topicId())
                  .returnEpoch(deletion.key().returnEpoch())
                  .producerId(marker.producerId())
                  .producerEpoch(marker.producerEpoch())
                  .isCommit(marker.isCommit())
                  .decidedMs(marker.decidedMs())
                  .transactionVersion(ending.transactionVersion()));
      if (!outcome.isDone()) {
        return outcome.error();
      }
      // Only an image with the outcome shows whether the topic has returned before it.
      if (!metadata.awaitInForce(
          now -> hasEnd(now, deletion.key(), marker.producerId()),
          clock.deadlineIn(METADATA_TIMEOUT))) {
        return ErrorCode.REQUEST_TIMED_OUT;
      }
    }
    return ErrorCode.NONE;
  }

  private static boolean hasEnd(ClusterImage image, Deletion.Key key, long producerId) {
    Deletion deletion = image.topics().trash().deletions().get(key);
    return deletion == null || deletion.ends().containsKey(producerId);
  }

  /// Writes the marker to topics that are back under another name. Their leaders would do so too,
  /// but the producer's next transaction could come first, and both would get its outcome.
  private ErrorCode writeToRenamed(
      TopicPartition partition, TransactionFollowUps.Ending ending, TransactionMarkers markers)
      throws InterruptedException {
    ClusterImage image = metadata.committed();
    Machine.EndMarker marker = ending.marker();
    var end =
        new Deletion.End(
            marker.producerEpoch(),
            marker.isCommit(),
            ending.transactionVersion(),
            marker.decidedMs());
    List<TopicPartition> renamed =
        image.topics().trash().deletionsOf(partition.topic()).stream()
            .filter(
                each ->
                    Stream.ofNullable(each.ends().get(marker.producerId()))
                            .anyMatch(end::hasOutcomeOf)
                        && !each.isUndoneIn(image)
                        && !beganAfter(ending, each))
            .flatMap(each -> image.topic(each.key().topicId()).stream())
            .filter(
                topic ->
                    topic.partition(partition.partition()) != null
                        && !image.mirrors().isMirrored(topic.id()))
            .map(topic -> new TopicPartition(topic.name(), partition.partition()))
            .distinct()
            .toList();
    return renamed.isEmpty()
        ? ErrorCode.NONE
        : markers.write(renamed, ending).stream()
            .filter(
                error -> error != ErrorCode.NONE && error != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
            .findFirst()
            .orElse(ErrorCode.NONE);
  }
}
