package io.millrace.metadata.controller.node;

import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.decision.UrgentCommand;

/// Checks whether an offset is beyond everything this quorum has decided. A broker that has seen
/// such an offset got it from different metadata: the controllers restarted empty or from a backup.
public record IsBeyondLog(long offset) implements UrgentCommand<Boolean> {
  @Override
  public Decision<Boolean> decide(Situation situation) {
    return Decision.unchanged(offset > situation.image().offset());
  }
}
