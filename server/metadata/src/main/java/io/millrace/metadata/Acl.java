package io.millrace.metadata;

import io.millrace.metadata.identity.Memberships;
import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.protocol.Uuid;
import java.util.Optional;

/// An ACL. The numeric codes are those of the protocol.
///
/// @param resourceType the kind of resource: topic, group, cluster and so on
/// @param patternType whether `resourceName` is a literal name or a prefix
/// @param principal the principal, such as `User:alice` or `Group:ops`; `User:*` matches all
/// @param host the address or subnet that it applies to; `*` matches all
/// @param permission whether it allows or denies
public record Acl(
    byte resourceType,
    String resourceName,
    byte patternType,
    String principal,
    String host,
    byte operation,
    byte permission) {

  static Acl of(AccessControlEntryRecord record) {
    return new Acl(
        record.resourceType(),
        record.resourceName(),
        record.patternType(),
        record.principal(),
        record.host(),
        record.operation(),
        record.permissionType());
  }

  public boolean isForGroup() {
    return principal.startsWith(Memberships.PREFIX);
  }

  /// Returns why no client can ever match this ACL; empty if one can.
  public Optional<String> obstacle() {
    if (!principal.matches("(?s)(User|Group):.+") || principal.equals("Group:*")) {
      return Optional.of(
          "'" + principal + "' must be a principal such as User:alice, Group:ops or User:*");
    }
    return host.equals("*") || HostPattern.parse(host).isPresent()
        ? Optional.empty()
        : Optional.of(
            "host '%s' must be *, an IP address, or a subnet such as 10.0.0.0/8 or 2001:db8::/32"
                .formatted(host));
  }

  /// A warning for the operator if the ACL has an [#obstacle].
  public Optional<String> warning() {
    return obstacle()
        .map(
            why ->
                "An ACL of %s for '%s' matches no client: %s"
                    .formatted(principal, resourceName, why));
  }

  /// The record that adds this ACL under `id`.
  public AccessControlEntryRecord toRecord(Uuid id) {
    return AccessControlEntryRecord.builder()
        .id(id)
        .resourceType(resourceType)
        .resourceName(resourceName)
        .patternType(patternType)
        .principal(principal)
        .host(host)
        .operation(operation)
        .permissionType(permission)
        .build();
  }
}
