package io.millrace.metadata.controller.config;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.ConfigChange;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.ConfigOutcome;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.Edit;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs.EditKind;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Setting;
import io.millrace.metadata.controller.decision.Situation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Replaces all settings of resources. Settings that the command does not name revert to their
/// defaults.
public record AlterConfigs(List<NewConfig> resources, boolean validateOnly)
    implements Command<List<ConfigOutcome>> {

  /// The complete new settings of a resource.
  public record NewConfig(ConfigResource resource, List<Setting> settings) {}

  @Override
  public Decision<List<ConfigOutcome>> decide(Situation situation) {
    List<ConfigChange> changes =
        resources.stream().map(wanted -> change(situation.image(), wanted)).toList();
    return new IncrementalAlterConfigs(changes, validateOnly).decide(situation);
  }

  private static ConfigChange change(ClusterImage image, NewConfig wanted) {
    List<Edit> edits = new ArrayList<>();
    Set<String> kept = new HashSet<>();
    for (Setting setting : wanted.settings()) {
      edits.add(new Edit(setting.name(), EditKind.SET, setting.value()));
      kept.add(setting.name());
    }
    for (String name : image.config(wanted.resource()).keySet()) {
      if (!kept.contains(name) && !ConfigRules.isFixed(image, wanted.resource(), name)) {
        edits.add(new Edit(name, EditKind.DELETE, null));
      }
    }
    return new ConfigChange(wanted.resource(), edits);
  }
}
