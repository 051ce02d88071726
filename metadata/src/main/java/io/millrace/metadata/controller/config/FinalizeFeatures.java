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

/// Gives the features of a new cluster their first levels, and sets the settings that must be the
/// same on all nodes ([SharedSettings]). It is the first command of a new controller.
///
/// Later only users change levels. A feature without a level may be one whose use they have ended.
public record FinalizeFeatures(SortedMap<String, Short> levels) implements Command<Outcome> {

  @Override
  public Decision<Outcome> decide(Situation situation) {
    List<MetadataRecord> records = new ArrayList<>();
    if (situation.image().features().levels().isEmpty()) {
      for (Map.Entry<String, Short> each : levels.entrySet()) {
        records.add(Features.toRecord(each.getKey(), each.getValue()));
      }
    }
    records.addAll(SharedSettings.missing(situation.started(), situation.image()));
    return new Decision<>(records, Outcome.DONE);
  }
}
