package io.millrace.metadata.controller.config;

import io.millrace.metadata.Features;
import io.millrace.metadata.SharedSettings;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// Sets the initial feature levels of a new cluster, and the settings that must be the same on all
/// nodes ([SharedSettings]). This is the first command of a new controller.
///
/// After that only users change levels: a feature without a level may have been disabled on
/// purpose.
public record FinalizeFeatures(SortedMap<String, Short> levels) implements Command<Outcome> {

  @Override
  public Decision<Outcome> decide(Situation situation) {
    List<MetadataRecord> records = new ArrayList<>();
    if (situation.image().features().levels().isEmpty()) {
      for (Map.Entry<String, Short> each : levels.entrySet()) {
        records.add(Features.toRecord(each.getKey(), each.getValue()));
      }
      if (situation.image().topics().names().isEmpty()) {
        records.add(Features.toRecord(Features.BALANCER, (short) 1));
      }
    }
    records.addAll(SharedSettings.missing(situation.started(), situation.image()));
    return new Decision<>(records, Outcome.DONE);
  }
}
