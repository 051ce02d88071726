package io.millrace.metadata;

import org.jspecify.annotations.Nullable;

/// A filter that selects access rules. The numbers are those of the protocol; a part that is null
/// or [#ANY] fits every rule.
public record AccessRuleFilter(
    byte resourceType,
    @Nullable String resourceName,
    byte patternType,
    @Nullable String principal,
    @Nullable String host,
    byte operation,
    byte permission) {
  public static final byte ANY = 1;

  /// As a pattern: every rule that holds for the resource of that name.
  public static final byte MATCH = 2;

  private static final byte LITERAL = 3;

  public boolean fits(AccessRule rule) {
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

  private boolean fitsName(AccessRule rule) {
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
