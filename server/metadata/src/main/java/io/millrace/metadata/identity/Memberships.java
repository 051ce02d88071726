package io.millrace.metadata.identity;

import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.metadata.record.DelegationTokenRecord;
import io.millrace.metadata.record.MembershipRecord;
import io.millrace.metadata.record.MetadataRecord;
import java.util.List;
import java.util.Set;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The groups that users have in the metadata. A user needs no stored password for that.
///
/// @param byUser by user, and then by group
public record Memberships(PSortedMap<String, PSortedMap<String, MembershipRecord>> byUser) {
  /// The feature that a node advertises in its registration. An older node ignores a group's deny.
  public static final String FEATURE = "millrace.user.groups";

  /// The beginning of a principal that is a group.
  public static final String PREFIX = "Group:";

  /// A user has at most so many stored groups, and as many from a token.
  public static final int MAX_GROUPS = 1_000;

  public static final int MAX_NAME_CHARS = 1_000;

  public static final Memberships NONE = new Memberships(TreePMap.empty());

  /// The groups of a user, in order.
  public Set<String> of(String user) {
    PSortedMap<String, MembershipRecord> groups = byUser.get(user);
    return groups == null ? Set.of() : groups.keySet();
  }

  public Memberships apply(MembershipRecord record) {
    PSortedMap<String, MembershipRecord> before =
        byUser.getOrDefault(record.user(), TreePMap.empty());
    PSortedMap<String, MembershipRecord> after =
        record.isRemoved() ? before.minus(record.group()) : before.plus(record.group(), record);
    return new Memberships(
        after.isEmpty() ? byUser.minus(record.user()) : byUser.plus(record.user(), after));
  }

  /// The records that rebuild this from scratch.
  public List<MembershipRecord> toRecords() {
    return byUser.values().stream().flatMap(groups -> groups.values().stream()).toList();
  }

  /// Whether only a node with [#FEATURE] understands a record.
  public static boolean isAbout(MetadataRecord record) {
    return record instanceof MembershipRecord
        || (record instanceof AccessControlEntryRecord acl && acl.principal().startsWith(PREFIX))
        || (record instanceof DelegationTokenRecord token && !token.groups().isEmpty());
  }
}
