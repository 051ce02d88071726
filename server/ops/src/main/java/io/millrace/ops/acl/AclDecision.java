package io.millrace.ops.acl;

import io.millrace.client.Client;
import io.millrace.client.admin.AccessRule;
import io.millrace.client.admin.Setting;
import io.millrace.listeners.access.AclIndex;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Requester;
import io.millrace.listeners.access.ResourceType;
import io.millrace.listeners.access.SuperUsers;
import io.millrace.metadata.identity.Memberships;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/// Whether an operation is allowed.
///
/// @param text the decision, with the ACL that made it
public record AclDecision(boolean isAllowed, String text) {
  private static final String ALL = "*";

  /// Decides as the brokers do, from their ACLs and settings.
  ///
  /// @param asked the operations to check, written as ACLs that would allow them
  /// @param claimed the groups that the user is assumed to have from a token
  public static List<AclDecision> all(
      Client client, List<AccessRule> asked, Collection<String> claimed) {
    List<AccessRule> rules = client.admin().accessRules().list();
    AclIndex index = new AclIndex(rules.stream().map(AclDecision::stored).toList());
    List<Setting> settings = client.admin().settings().ofAnyBroker();
    Map<String, List<String>> stored = client.admin().users().groups();
    return asked.stream()
        .map(question -> decide(question, requester(question, claimed, stored), index, settings))
        .toList();
  }

  /// A question about a group is one about a member without ACLs of its own.
  private static Requester requester(
      AccessRule question, Collection<String> claimed, Map<String, List<String>> stored) {
    String principal = question.principal();
    String name = principal.substring(principal.indexOf(':') + 1);
    List<String> groups =
        principal.startsWith(Memberships.PREFIX)
            ? List.of(name)
            : stored.getOrDefault(name, List.of());
    return new Requester(
        principal,
        new TreeSet<>(claimed),
        new TreeSet<>(groups),
        question.host().equals(ALL) ? "" : question.host());
  }

  private static AclDecision decide(
      AccessRule question, Requester requester, AclIndex index, List<Setting> settings) {
    Optional<String> superUser = new SuperUsers(value(settings, "super.users")).find(requester);
    AclIndex.Found found =
        index.find(
            requester,
            Operation.valueOf(question.operation().name()),
            ResourceType.valueOf(question.resource().name()),
            question.name());
    String why;
    boolean isAllowed = true;
    if (superUser.isPresent()) {
      why =
          superUser.filter(each -> !each.equals(question.principal())).orElse("it")
              + " is one of super.users";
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
