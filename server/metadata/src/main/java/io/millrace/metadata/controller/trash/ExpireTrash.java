package io.millrace.metadata.controller.trash;

import io.millrace.metadata.Trash;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.MetadataRecord;
import java.time.Duration;

/// Drops the deleted topics whose time is over.
public record ExpireTrash() implements Command<Outcome> {
  @Override
  public Decision<Outcome> decide(Situation situation) {
    Duration retention = situation.brokerSettings().get(BrokerKeys.DELETED_TOPIC_RETENTION_MS);
    return new Decision<>(
        Trash.expired(situation.image(), retention, situation.nowMs()).stream()
            .<MetadataRecord>map(Trash::recordToDrop)
            .toList(),
        Outcome.DONE);
  }
}
