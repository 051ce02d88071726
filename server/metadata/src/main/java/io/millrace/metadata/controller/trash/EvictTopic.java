package io.millrace.metadata.controller.trash;

import io.millrace.metadata.Trash;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.protocol.Uuid;
import java.util.List;

/// Drops a deleted topic early, because a broker needs its space. A broker removes its copies only
/// after this, so the cluster never counts on a copy that is gone.
public record EvictTopic(Uuid id) implements Command<Outcome> {
  @Override
  public Decision<Outcome> decide(Situation situation) {
    return situation.image().topics().trash().find(id).isPresent()
        ? new Decision<>(List.of(Trash.recordToDrop(id)), Outcome.DONE)
        : Decision.unchanged(Outcome.DONE);
  }
}
