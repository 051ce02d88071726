package io.millrace.metadata.controller.node;

import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.UnregisterControllerRecord;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;

/// Removes a controller from the metadata (KIP-919).
public record UnregisterController(int controllerId) implements Command<Outcome> {

  @Override
  public Decision<Outcome> decide(Situation situation) {
    if (!situation.image().controllers().containsKey(controllerId)) {
      return Decision.unchanged(
          Outcome.failed(
              ErrorCode.CONTROLLER_ID_NOT_REGISTERED,
              "Controller " + controllerId + " is not registered"));
    }
    return new Decision<>(
        List.of(UnregisterControllerRecord.builder().controllerId(controllerId).build()),
        Outcome.DONE);
  }
}
