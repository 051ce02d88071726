package io.millrace.undelete;

import io.millrace.broker.transactions.TransactionEndHook;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.transaction.TransactionFollowUps;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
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
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Has the controller record the outcome of a transaction for deleted topics, which no marker
/// reaches ([Deletion]).
public final class DeletedTopicMarkers implements TransactionEndHook {
  /// How far the clocks of coordinator and controller may differ.
  private static final long CLOCK_SKEW_MS = Duration.ofMinutes(10).toMillis();

  private final ClusterMetadata metadata;
  private final TrashChannel controller;
  private final Clock clock;

  /// The topics whose deletion this broker has just seen. For those, no wall clock is trusted.
  private final Map<Uuid, Deadline> recent = new ConcurrentHashMap<>();

  public DeletedTopicMarkers(ClusterMetadata metadata, TrashChannel controller, Clock clock) {

    this.metadata = metadata;
    this.controller = controller;
    this.clock = clock;
  }

  void noteDeletions(ImageDelta delta) {
    if (!delta.deletedTopics().isEmpty()) {
      recent.values().removeIf(clock::isPast);
      Deadline end = clock.deadlineIn(Duration.ofMillis(CLOCK_SKEW_MS));
      delta.deletedTopics().forEach(topic -> recent.put(topic.id(), end));
    }
  }

  @Override
  public List<ErrorCode> afterMarkers(
      List<TopicPartition> partitions,
      TransactionFollowUps.Ending ending,
      ClusterImage before,
      List<ErrorCode> written)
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
      if (error != ErrorCode.NONE) {
        errors.set(i, error);
      }
    }
    return errors;
  }

  /// Spares the controller the transactions of a later topic with the same name. A start in the
  /// future shows that a clock was set back, and proves nothing.
  private boolean beganAfter(TransactionFollowUps.Ending ending, Deletion deletion) {
    Deadline end = recent.get(deletion.key().topicId());
    return (end == null || clock.isPast(end))
        && ending.startMs() > deletion.deletedMs() + CLOCK_SKEW_MS
        && ending.startMs() <= clock.wallMs();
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
                  .transactionVersion(ending.transactionVersion()));
      if (!outcome.isDone()) {
        return outcome.error();
      }
    }
    return ErrorCode.NONE;
  }
}
