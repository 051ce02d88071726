package io.millrace.metadata.controller.access;

import io.millrace.metadata.AccessRule;
import io.millrace.metadata.AccessRuleFilter;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.RemoveAccessControlEntryRecord;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Removes ACLs. The result lists the ACLs that each filter matched.
public record RemoveAccessRules(List<AccessRuleFilter> filters)
    implements Command<List<List<AccessRule>>> {
  @Override
  public Decision<List<List<AccessRule>>> decide(Situation situation) {
    SortedMap<Uuid, AccessRule> removed = new TreeMap<>();
    List<List<AccessRule>> answer = new ArrayList<>();
    for (AccessRuleFilter filter : filters) {
      List<AccessRule> fitting = new ArrayList<>();
      for (Map.Entry<Uuid, AccessRule> entry : situation.image().accessRules().byId().entrySet()) {
        if (filter.fits(entry.getValue())) {
          fitting.add(entry.getValue());
          removed.put(entry.getKey(), entry.getValue());
        }
      }
      answer.add(fitting);
    }
    List<MetadataRecord> records = new ArrayList<>();
    removed
        .keySet()
        .forEach(id -> records.add(RemoveAccessControlEntryRecord.builder().id(id).build()));
    return new Decision<>(records, answer);
  }
}
