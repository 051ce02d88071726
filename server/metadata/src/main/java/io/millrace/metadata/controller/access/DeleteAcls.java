package io.millrace.metadata.controller.access;

import io.millrace.metadata.Acl;
import io.millrace.metadata.AclFilter;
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
public record DeleteAcls(List<AclFilter> filters) implements Command<List<List<Acl>>> {
  @Override
  public Decision<List<List<Acl>>> decide(Situation situation) {
    SortedMap<Uuid, Acl> removed = new TreeMap<>();
    List<List<Acl>> answer = new ArrayList<>();
    for (AclFilter filter : filters) {
      List<Acl> fitting = new ArrayList<>();
      for (Map.Entry<Uuid, Acl> entry : situation.image().accessRules().byId().entrySet()) {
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
