package io.millrace.metadata.controller.partition;

import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.protocol.Placement;
import io.millrace.protocol.message.ErrorCode;
import org.jspecify.annotations.Nullable;

/// Leaves the partitions of a topic, or of all topics, to the balancer again.
public record Unpin(@Nullable String topic) implements Command<Outcome> {
  @Override
  public Decision<Outcome> decide(Situation situation) {
    if (topic != null && situation.image().topic(topic).isEmpty()) {
      return Decision.unchanged(
          Outcome.failed(
              ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "There is no topic '" + topic + "'"));
    }
    PartitionChanges changes = new PartitionChanges(situation);
    changes.all(
        partition -> partition.placement().isPinned(),
        change -> {
          if (topic == null || topic.equals(change.topic().name())) {
            unpin(change);
          }
        });
    return new Decision<>(changes.records(), Outcome.DONE);
  }

  static void unpin(PartitionChange change) {
    Placement before = change.before().placement();
    change.placement(new Placement(false, before.isBalancing(), before.isThrottled()));
  }
}
