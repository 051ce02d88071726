package io.millrace.metadata;

import org.jspecify.annotations.Nullable;

/// A filter that selects ACLs. The numeric codes are those of the protocol; a field that is null or
/// [#ANY] matches every ACL.
public record AclFilter(
    byte resourceType,
    @Nullable String resourceName,
    byte patternType,
    @Nullable String principal,
    @Nullable String host,
    byte operation,
    byte permission) {
  public static final byte ANY = 1;

  /// The pattern type that selects every ACL that applies to the named resource.
  public static final byte MATCH = 2;

  private static final byte LITERAL = 3;

  public boolean fits(Acl rule) {
    return isAny(resourceType, rule.resourceType())
        && fitsName(rule)
        && (principal == null || principal.equals(rule.principal()))
        && (host == null || host.equals(rule.host()))
        && isAny(operation, rule.operation())
        && isAny(permission, rule.permission());
  }

  private static boolean isAny(byte wanted, byte given) {
    return wanted == ANY || wanted == given;
  }

  private boolean fitsName(Acl rule) {
    if (patternType != MATCH) {
      return isAny(patternType, rule.patternType())
          && (resourceName == null || resourceName.equals(rule.resourceName()));
    }
    if (resourceName == null) {
      return true;
    }
    return rule.patternType() == LITERAL
        ? rule.resourceName().equals(resourceName) || rule.resourceName().equals("*")
        : resourceName.startsWith(rule.resourceName());
  }
}
