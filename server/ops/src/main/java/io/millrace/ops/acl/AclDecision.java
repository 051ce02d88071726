package io.millrace.ops.acl;

import io.millrace.client.Client;
import io.millrace.client.admin.AccessRule;
import io.millrace.client.admin.Setting;
import io.millrace.listeners.access.AclIndex;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.ResourceType;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Whether an operation is allowed.
///
/// @param text the decision, with the ACL that made it
public record AclDecision(boolean isAllowed, String text) {
  private static final String ALL = "*";

  /// Decides as the brokers do, from their ACLs and settings.
  ///
  /// @param asked the operations to check, written as ACLs that would allow them
  public static List<AclDecision> all(Client client, List<AccessRule> asked) {
    List<AccessRule> rules = client.admin().accessRules().list();
    AclIndex index = new AclIndex(rules.stream().map(AclDecision::stored).toList());
    List<Setting> settings = client.admin().settings().ofAnyBroker();
    return asked.stream().map(question -> decide(question, index, settings)).toList();
  }

  private static AclDecision decide(AccessRule question, AclIndex index, List<Setting> settings) {
    List<String> superUsers =
        Arrays.stream(value(settings, "super.users").split(";", -1)).map(String::strip).toList();
    AclIndex.Found found =
        index.find(
            question.principal(),
            question.host().equals(ALL) ? "" : question.host(),
            Operation.valueOf(question.operation().name()),
            ResourceType.valueOf(question.resource().name()),
            question.name());
    String why;
    boolean isAllowed = true;
    if (superUsers.contains(question.principal())) {
      why = "it is one of super.users";
    } else if (found.deciding().isPresent()) {
      isAllowed = found.isAllowed();
      why = "by the ACL '" + shown(found.deciding().get()) + "'";
    } else if (!found.hasAcls()
        && value(settings, "allow.everyone.if.no.acl.found").equals("true")) {
      why = "no ACL matches it, and allow.everyone.if.no.acl.found is set";
    } else {
      isAllowed = false;
      why = "no ACL allows it";
    }
    String what = question.toString().replace(" may not ", " may ");
    return new AclDecision(
        isAllowed, (isAllowed ? what : what.replace(" may ", " may not ")) + ": " + why);
  }

  private static String value(List<Setting> settings, String name) {
    return settings.stream()
        .filter(setting -> setting.name().equals(name))
        .map(setting -> Objects.requireNonNullElse(setting.value(), ""))
        .findFirst()
        .orElse("");
  }

  private static io.millrace.metadata.Acl stored(AccessRule rule) {
    return new io.millrace.metadata.Acl(
        rule.resource().id(),
        rule.name(),
        (byte) (rule.isPrefix() ? 4 : 3),
        rule.principal(),
        rule.host(),
        rule.operation().id(),
        (byte) (rule.isAllowed() ? 3 : 2));
  }

  private static AccessRule shown(io.millrace.metadata.Acl rule) {
    return new AccessRule(
        rule.principal(),
        Arrays.stream(AccessRule.Operation.values())
            .filter(operation -> operation.id() == rule.operation())
            .findFirst()
            .orElseThrow(),
        Arrays.stream(AccessRule.Resource.values())
            .filter(resource -> resource.id() == rule.resourceType())
            .findFirst()
            .orElseThrow(),
        rule.resourceName(),
        rule.patternType() == 4,
        rule.host(),
        rule.permission() == 3);
  }
}
