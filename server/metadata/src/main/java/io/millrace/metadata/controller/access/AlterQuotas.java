package io.millrace.metadata.controller.access;

import io.millrace.metadata.QuotaEntity;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Sets and removes client quotas.
public record AlterQuotas(List<Change> changes) implements Command<Outcome> {
  /// A new value for a quota; empty to remove it.
  public record Change(QuotaEntity owner, String key, Optional<Double> value) {}

  @Override
  public Decision<Outcome> decide(Situation situation) {
    List<MetadataRecord> records = new ArrayList<>();
    for (Change change : changes) {
      Optional<Double> before =
          Optional.ofNullable(situation.image().quotas().of(change.owner()).get(change.key()));
      if (!before.equals(change.value())) {
        records.add(change.owner().toRecord(change.key(), change.value()));
      }
    }
    return new Decision<>(records, Outcome.DONE);
  }
}
