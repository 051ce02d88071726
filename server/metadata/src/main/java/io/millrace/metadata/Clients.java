package io.millrace.metadata;

import io.millrace.metadata.identity.Memberships;
import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.metadata.record.ClientQuotaRecord;
import io.millrace.metadata.record.DelegationTokenRecord;
import io.millrace.metadata.record.MembershipRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.RemoveAccessControlEntryRecord;
import io.millrace.metadata.record.RemoveDelegationTokenRecord;
import io.millrace.metadata.record.RemoveUserScramCredentialRecord;
import io.millrace.metadata.record.UserScramCredentialRecord;
import java.util.ArrayList;
import java.util.List;

/// The credentials, groups, ACLs and quotas of clients: a part of the [ClusterImage].
public record Clients(
    ScramCredentials passwords,
    DelegationTokens tokens,
    Acls accessRules,
    Quotas quotas,
    Memberships memberships) {
  static final Clients NONE =
      new Clients(
          ScramCredentials.NONE, DelegationTokens.NONE, Acls.NONE, Quotas.NONE, Memberships.NONE);

  Clients apply(UserScramCredentialRecord record) {
    return new Clients(passwords.apply(record), tokens, accessRules, quotas, memberships);
  }

  Clients apply(RemoveUserScramCredentialRecord record) {
    return new Clients(passwords.apply(record), tokens, accessRules, quotas, memberships);
  }

  Clients apply(DelegationTokenRecord record) {
    return new Clients(passwords, tokens.apply(record), accessRules, quotas, memberships);
  }

  Clients apply(RemoveDelegationTokenRecord record) {
    return new Clients(passwords, tokens.apply(record), accessRules, quotas, memberships);
  }

  Clients apply(AccessControlEntryRecord record) {
    return new Clients(passwords, tokens, accessRules.apply(record), quotas, memberships);
  }

  Clients apply(RemoveAccessControlEntryRecord record) {
    return new Clients(passwords, tokens, accessRules.apply(record), quotas, memberships);
  }

  Clients apply(ClientQuotaRecord record) {
    return new Clients(passwords, tokens, accessRules, quotas.apply(record), memberships);
  }

  Clients apply(MembershipRecord record) {
    return new Clients(passwords, tokens, accessRules, quotas, memberships.apply(record));
  }

  /// The records that rebuild this state from scratch.
  public List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = new ArrayList<>(passwords.toRecords());
    records.addAll(tokens.toRecords());
    records.addAll(memberships.toRecords());
    records.addAll(accessRules.toRecords());
    records.addAll(quotas.toRecords());
    return records;
  }
}
