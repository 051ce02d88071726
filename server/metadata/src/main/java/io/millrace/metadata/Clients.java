package io.millrace.metadata;

import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.metadata.record.ClientQuotaRecord;
import io.millrace.metadata.record.DelegationTokenRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.RemoveAccessControlEntryRecord;
import io.millrace.metadata.record.RemoveDelegationTokenRecord;
import io.millrace.metadata.record.RemoveUserScramCredentialRecord;
import io.millrace.metadata.record.UserScramCredentialRecord;
import java.util.ArrayList;
import java.util.List;

/// The credentials, ACLs and quotas of clients: a part of the [ClusterImage].
public record Clients(
    ScramCredentials passwords, DelegationTokens tokens, Acls accessRules, Quotas quotas) {
  static final Clients NONE =
      new Clients(ScramCredentials.NONE, DelegationTokens.NONE, Acls.NONE, Quotas.NONE);

  Clients apply(UserScramCredentialRecord record) {
    return new Clients(passwords.apply(record), tokens, accessRules, quotas);
  }

  Clients apply(RemoveUserScramCredentialRecord record) {
    return new Clients(passwords.apply(record), tokens, accessRules, quotas);
  }

  Clients apply(DelegationTokenRecord record) {
    return new Clients(passwords, tokens.apply(record), accessRules, quotas);
  }

  Clients apply(RemoveDelegationTokenRecord record) {
    return new Clients(passwords, tokens.apply(record), accessRules, quotas);
  }

  Clients apply(AccessControlEntryRecord record) {
    return new Clients(passwords, tokens, accessRules.apply(record), quotas);
  }

  Clients apply(RemoveAccessControlEntryRecord record) {
    return new Clients(passwords, tokens, accessRules.apply(record), quotas);
  }

  Clients apply(ClientQuotaRecord record) {
    return new Clients(passwords, tokens, accessRules, quotas.apply(record));
  }

  /// The records that rebuild this state from scratch.
  public List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = new ArrayList<>(passwords.toRecords());
    records.addAll(tokens.toRecords());
    records.addAll(accessRules.toRecords());
    records.addAll(quotas.toRecords());
    return records;
  }
}
