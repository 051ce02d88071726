package io.millrace.metadata;

import io.millrace.metadata.identity.Memberships;
import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.metadata.record.ClientQuotaRecord;
import io.millrace.metadata.record.DelegationTokenRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.RemoveAccessControlEntryRecord;
import io.millrace.metadata.record.RemoveDelegationTokenRecord;
import io.millrace.metadata.record.RemoveUserScramCredentialRecord;
import io.millrace.metadata.record.UserScramCredentialRecord;
import java.util.List;
import java.util.Optional;

/// The records for users, delegation tokens, ACLs and quotas. Nodes of the first version do not
/// know them, and exit when they read one. So newer nodes advertise support, and no such record is
/// written until every node has done so.
public final class ClientRecords {
  /// The feature that a node advertises in its registration.
  public static final String FEATURE = "millrace.clients";

  private ClientRecords() {}

  /// Returns a node that is too old to read `records`, if there is one.
  ///
  /// @param self the node that is about to write them
  public static Optional<Integer> unsupportingNode(
      List<MetadataRecord> records, ClusterImage image, int self) {
    if (records.stream().anyMatch(Memberships::isAbout)) {
      return image.nodes().firstWithout(Memberships.FEATURE, self);
    }
    return records.stream().anyMatch(ClientRecords::isClientRecord)
        ? image.nodes().firstWithout(FEATURE, self)
        : Optional.empty();
  }

  private static boolean isClientRecord(MetadataRecord record) {
    return record instanceof UserScramCredentialRecord
        || record instanceof RemoveUserScramCredentialRecord
        || record instanceof DelegationTokenRecord
        || record instanceof RemoveDelegationTokenRecord
        || record instanceof AccessControlEntryRecord
        || record instanceof RemoveAccessControlEntryRecord
        || record instanceof ClientQuotaRecord;
  }
}
