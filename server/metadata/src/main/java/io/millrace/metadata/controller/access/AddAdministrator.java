package io.millrace.metadata.controller.access;

import io.millrace.metadata.Acl;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.UserScramCredentialRecord;
import java.util.ArrayList;
import java.util.List;

/// Creates the first user of a cluster, with ACLs that allow it everything. Does nothing once a
/// user exists.
public record AddAdministrator(List<UserScramCredentialRecord> passwords, List<Acl> rules)
    implements Command<Boolean> {
  @Override
  public Decision<Boolean> decide(Situation situation) {
    if (!situation.image().passwords().byUser().isEmpty()) {
      return Decision.unchanged(false);
    }
    List<MetadataRecord> records = new ArrayList<>(passwords);
    records.addAll(CreateAcls.records(situation, rules));
    return new Decision<>(records, true);
  }
}
