package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.admin.AccessRule;
import io.millrace.client.admin.Caller;
import io.millrace.ops.acl.AclDecision;
import io.millrace.ops.acl.AclSyntax;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// Users and ACLs.
final class AccessPages {
  private AccessPages() {}

  static void users(Client client, Lines lines) throws IOException {
    for (Map.Entry<String, List<String>> user : client.admin().users().list().entrySet()) {
      lines.add(
          new JsonLine()
              .put("user", user.getKey())
              .put("logins", String.join(", ", user.getValue())));
    }
  }

  static void memberships(Client client, Lines lines) throws IOException {
    for (Map.Entry<String, List<String>> user : client.admin().users().groups().entrySet()) {
      for (String group : user.getValue()) {
        lines.add(new JsonLine().put("user", user.getKey()).put("group", group));
      }
    }
  }

  static void caller(Client client, Lines lines) throws IOException {
    Caller caller = client.admin().users().whoAmI();
    lines.add(
        new JsonLine()
            .put("user", caller.user())
            .put("claimed", caller.claimedGroups().stream().map(JsonLine::quoted).toList())
            .put("stored", caller.storedGroups().stream().map(JsonLine::quoted).toList())
            .put("permissions", caller.permissions())
            .put(
                "isUnmatched",
                caller.hasAuthorizer() && caller.superUser().isEmpty() && caller.acls() == 0));
  }

  /// Sends all ACLs, or those that apply to the parameter `topic` or `group`.
  static void acls(Client client, Parameters given, Lines lines) throws IOException {
    for (AccessRule rule : client.admin().accessRules().list()) {
      if (!appliesTo(rule, AccessRule.Resource.TOPIC, given.text("topic", ""))
          || !appliesTo(rule, AccessRule.Resource.GROUP, given.text("group", ""))) {
        continue;
      }
      lines.add(
          new JsonLine()
              .put("user", rule.principal())
              .put("isAllowed", rule.isAllowed())
              .put("operation", AclSyntax.word(rule.operation()))
              .put("resource", AclSyntax.describe(rule))
              .put("host", rule.host()));
    }
  }

  /// @param name empty for any resource
  private static boolean appliesTo(AccessRule rule, AccessRule.Resource type, String name) {
    return name.isEmpty()
        || (rule.resource() == type
            && (rule.isPrefix()
                ? name.startsWith(rule.name())
                : rule.name().equals(name) || rule.name().equals("*")));
  }

  /// Reports whether an operation is allowed, and which ACL decides.
  static void decide(Client client, Parameters given, Lines lines) throws IOException {
    for (AclDecision decision :
        AclDecision.all(
            client,
            named(given),
            List.of(given.text("groups", "").strip().split("\\s*,\\s*", -1)))) {
      lines.add(new JsonLine().put("text", decision.text()));
    }
  }

  /// Returns the ACLs that a form describes.
  static List<AccessRule> named(Parameters given) {
    return AclSyntax.acls(
        given.text("user"),
        given.text("operation"),
        List.of(given.text("resource")),
        given.text("host", "*"),
        !given.text("isAllowed", "true").equals("false"));
  }
}
