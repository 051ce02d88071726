package io.millrace.metadata.controller.access;

import io.millrace.metadata.Acl;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Adds ACLs. Existing ACLs are unchanged.
public record CreateAcls(List<Acl> rules) implements Command<Outcome> {
  @Override
  public Decision<Outcome> decide(Situation situation) {
    return new Decision<>(records(situation, rules), Outcome.DONE);
  }

  /// The records that add the ACLs that do not exist yet.
  static List<MetadataRecord> records(Situation situation, List<Acl> rules) {
    Set<Acl> known = new HashSet<>(situation.image().accessRules().byId().values());
    List<MetadataRecord> records = new ArrayList<>();
    for (Acl rule : rules) {
      if (known.add(rule)) {
        records.add(
            rule.toRecord(
                new Uuid(situation.entropy().nextLong(), situation.entropy().nextLong())));
      }
    }
    return records;
  }
}
