package io.millrace.metadata.controller.trash;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Deletion;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;

/// Records the outcome of a transaction whose marker cannot reach a deleted topic ([Deletion]).
/// Fails if the topic is back under its name: the coordinator must then write the marker.
public record NoteTransactionEnd(Uuid topicId, int returnEpoch, long producerId, Deletion.End end)
    implements Command<Outcome> {
  /// The maximum number of outcomes per deletion. Beyond it the topic is dropped, because it could
  /// not return with whole transactions.
  static final int MAX_ENDS = 10_000;

  @Override
  public Decision<Outcome> decide(Situation situation) {
    ClusterImage image = situation.image();
    for (Deletion deletion : image.topics().trash().deletionsOf(topicId)) {
      if (deletion.key().returnEpoch() != returnEpoch || deletion.ends().containsKey(producerId)) {
        continue;
      }
      if (deletion.isUndoneIn(image)) {
        return Decision.unchanged(
            Outcome.failed(
                ErrorCode.TOPIC_ALREADY_EXISTS, "Topic '" + deletion.key().name() + "' is back"));
      }
      return deletion.ends().size() < MAX_ENDS
          ? new Decision<>(List.of(deletion.recordToAdd(producerId, end)), Outcome.DONE)
          : new EvictTopic(topicId).decide(situation);
    }
    return Decision.unchanged(Outcome.DONE);
  }
}
