package io.millrace.metadata;

import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.protocol.Uuid;
import java.util.Optional;

/// A rule about who may do what (an ACL). The numbers are those of the protocol.
///
/// @param resourceType what it is about: topics, groups, the cluster and so on
/// @param patternType whether `resourceName` is a name or the beginning of names
/// @param principal who it is about, as `User:alice`; `User:*` is everybody
/// @param host the address or subnet that it holds for; `*` is all
/// @param permission whether it allows or denies
public record AccessRule(
    byte resourceType,
    String resourceName,
    byte patternType,
    String principal,
    String host,
    byte operation,
    byte permission) {

  static AccessRule of(AccessControlEntryRecord record) {
    return new AccessRule(
        record.resourceType(),
        record.resourceName(),
        record.patternType(),
        record.principal(),
        record.host(),
        record.operation(),
        record.permissionType());
  }

  /// Why no client can ever match this ACL; empty if one can.
  public Optional<String> obstacle() {
    if (!principal.matches("(?s)User:.+")) {
      return Optional.of("'" + principal + "' must be a principal as User:alice");
    }
    return host.equals("*") || HostPattern.parse(host).isPresent()
        ? Optional.empty()
        : Optional.of(
            "host '%s' must be *, an IP address, or a subnet as 10.0.0.0/8 or 2001:db8::/32"
                .formatted(host));
  }

  /// A line for people about an ACL with an [#obstacle].
  public Optional<String> warning() {
    return obstacle()
        .map(
            why ->
                "An ACL of %s for '%s' matches no client: %s"
                    .formatted(principal, resourceName, why));
  }

  /// The record that adds this rule under an id.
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
