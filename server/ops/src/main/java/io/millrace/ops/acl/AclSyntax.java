package io.millrace.ops.acl;

import io.millrace.client.admin.AccessRule;
import io.millrace.client.admin.AccessRule.Operation;
import io.millrace.client.admin.AccessRule.Resource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The short syntax for ACLs: `alice read,write topic:orders-*`.
public final class AclSyntax {
  private static final String CLUSTER_NAME = "kafka-cluster";

  private AclSyntax() {}

  /// `alice` is short for `User:alice`.
  public static String principal(String user) {
    return user.contains(":") ? user : "User:" + user;
  }

  public static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Formats the resource of an ACL, as [#acls] parses it.
  public static String describe(AccessRule rule) {
    return rule.resource() == Resource.CLUSTER
        ? "cluster"
        : word(rule.resource()) + ":" + rule.name() + (rule.isPrefix() ? "*" : "");
  }

  /// Returns an ACL for each operation and each resource.
  ///
  /// @throws IllegalArgumentException with a message for the user
  public static List<AccessRule> acls(
      String user, String operations, List<String> resources, String host, boolean isAllowed) {
    List<AccessRule> rules = new ArrayList<>();
    for (String operation : operations.split(",", -1)) {
      for (String resource : resources) {
        rules.add(rule(principal(user), operation(operation), resource, host, isAllowed));
      }
    }
    return rules;
  }

  private static Operation operation(String word) {
    return Arrays.stream(Operation.values())
        .filter(operation -> word(operation).equals(word.strip().toLowerCase(Locale.ROOT)))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "there is no operation '%s'; there are %s"
                        .formatted(word, words(Operation.values()))));
  }

  private static String words(Enum<?>... values) {
    return Arrays.stream(values).map(AclSyntax::word).collect(Collectors.joining(", "));
  }

  private static AccessRule rule(
      String principal, Operation operation, String text, String host, boolean isAllowed) {
    int colon = text.indexOf(':');
    String kind = colon < 0 ? text : text.substring(0, colon);
    Resource resource =
        Arrays.stream(Resource.values())
            .filter(each -> word(each).equals(kind.toLowerCase(Locale.ROOT)))
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "'%s' must begin with one of %s, as topic:orders"
                            .formatted(text, words(Resource.values()))));
    String name = resource == Resource.CLUSTER ? CLUSTER_NAME : text.substring(colon + 1);
    if (colon < 0 && resource != Resource.CLUSTER) {
      throw new IllegalArgumentException(
          "'%s' needs a name, as %s:orders, or %s:* for all".formatted(text, kind, kind));
    }
    boolean isPrefix = name.length() > 1 && name.endsWith("*");
    return new AccessRule(
        principal,
        operation,
        resource,
        isPrefix ? name.substring(0, name.length() - 1) : name,
        isPrefix,
        host,
        isAllowed);
  }
}
