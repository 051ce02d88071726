package io.millrace.metadata;

import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.RemoveAccessControlEntryRecord;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The ACLs of the cluster: a part of [Clients].
///
/// @param byId each ACL under the id that is used to remove it
public record Acls(PSortedMap<Uuid, Acl> byId) {
  static final Acls NONE = new Acls(TreePMap.empty());

  Acls apply(AccessControlEntryRecord record) {
    return new Acls(byId.plus(record.id(), Acl.of(record)));
  }

  Acls apply(RemoveAccessControlEntryRecord record) {
    return new Acls(byId.minus(record.id()));
  }

  /// The records that rebuild these ACLs from scratch.
  List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = new ArrayList<>();
    byId.forEach((id, rule) -> records.add(rule.toRecord(id)));
    return records;
  }
}
