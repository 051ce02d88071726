package io.millrace.listeners.access;

import io.millrace.metadata.Acl;
import io.millrace.metadata.HostPattern;
import io.millrace.metadata.identity.Memberships;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The ACLs of one metadata image, indexed so that lookup time barely depends on their number.
/// Decides like Kafka's `StandardAuthorizer`: DENY takes precedence over ALLOW.
public final class AclIndex {
  private static final String EVERYTHING = "*";
  static final String EVERYBODY = "User:*";
  private static final String EVERYWHERE = "*";
  private static final byte DENY = 2;
  private static final byte LITERAL = 3;

  private final Map<ResourceType, OfType> byType = new EnumMap<>(ResourceType.class);

  /// The ACLs of one resource type, by literal name or prefix.
  private static final class OfType {
    final Map<String, OfResource> literal = new HashMap<>();
    final Map<String, OfResource> prefixed = new HashMap<>();
    final Set<Integer> prefixLengths = new TreeSet<>();
  }

  /// The ACLs of one name or prefix. Users are keyed by principal, and groups by name.
  private static final class OfResource {
    final Map<String, List<Entry>> users = new HashMap<>();
    final Map<String, List<Entry>> deniedGroups = new LinkedHashMap<>();
    final Map<String, List<Entry>> allowedGroups = new LinkedHashMap<>();

    void add(Acl rule) {
      Map<String, List<Entry>> groups = rule.permission() == DENY ? deniedGroups : allowedGroups;
      String key = rule.principal().substring(rule.isForGroup() ? Memberships.PREFIX.length() : 0);
      (rule.isForGroup() ? groups : users)
          .computeIfAbsent(key, _ -> new ArrayList<>())
          .add(new Entry(rule, HostPattern.parse(rule.host())));
    }
  }

  /// An ACL with its host parsed, unless the host is `*` or not an address.
  private record Entry(Acl rule, Optional<HostPattern> hosts) {}

  /// The result of an ACL lookup.
  ///
  /// @param deciding the ACL that decided; empty if none matches
  /// @param hasAcls whether the resource has any ACLs
  public record Found(Optional<Acl> deciding, boolean hasAcls) {
    public boolean isAllowed() {
      return deciding.filter(rule -> rule.permission() != DENY).isPresent();
    }
  }

  public AclIndex(Collection<Acl> rules) {
    for (Acl rule : rules) {
      Optional<ResourceType> type = ResourceType.forId(rule.resourceType());
      if (type.isEmpty()) {
        continue;
      }
      OfType ofType = byType.computeIfAbsent(type.get(), _ -> new OfType());
      boolean isLiteral = rule.patternType() == LITERAL;
      if (!isLiteral) {
        ofType.prefixLengths.add(rule.resourceName().length());
      }
      (isLiteral ? ofType.literal : ofType.prefixed)
          .computeIfAbsent(rule.resourceName(), _ -> new OfResource())
          .add(rule);
    }
  }

  /// Finds the ACL that allows or denies an operation.
  public Found find(Requester requester, Operation operation, ResourceType type, String name) {
    @Nullable OfType ofType = byType.get(type);
    if (ofType == null) {
      return new Found(Optional.empty(), false);
    }
    Search search = new Search(requester, operation);
    search.look(ofType.literal.get(name));
    if (!name.equals(EVERYTHING)) {
      search.look(ofType.literal.get(EVERYTHING));
    }
    for (int length : ofType.prefixLengths) {
      if (length > name.length()) {
        break;
      }
      search.look(ofType.prefixed.get(name.substring(0, length)));
    }
    return search.found();
  }

  /// Whether a principal is allowed an operation on at least one resource of a type, whatever its
  /// name.
  boolean isAllowedSomewhere(Requester requester, Operation operation, ResourceType type) {
    @Nullable OfType ofType = byType.get(type);
    if (ofType == null) {
      return false;
    }
    return ofType.literal.keySet().stream()
            .anyMatch(name -> find(requester, operation, type, name).isAllowed())
        || ofType.prefixed.keySet().stream()
            .anyMatch(name -> find(requester, operation, type, name).isAllowed());
  }

  /// Scans ACLs until one denies.
  private static final class Search {
    private final Requester requester;
    private final String host;
    private final Operation operation;
    private final Set<Operation> included;

    /// The host, parsed when the first ACL needs it.
    private @Nullable HostPattern address;

    private boolean hasRules;
    private @Nullable Acl allowing;
    private @Nullable Acl denying;

    Search(Requester requester, Operation operation) {
      this.requester = requester;
      this.host = requester.host();
      this.operation = operation;
      this.included = operation.includedIn();
    }

    void look(@Nullable OfResource rules) {
      if (rules == null || denying != null) {
        return;
      }
      hasRules = true;
      look(rules.users.get(requester.user()));
      look(rules.users.get(EVERYBODY));
      look(rules.deniedGroups, requester.claimed(), true);
      look(rules.deniedGroups, requester.stored(), true);
      look(rules.allowedGroups, requester.claimed(), false);
      look(rules.allowedGroups, requester.stored(), false);
    }

    /// Walks the smaller of the two sets of groups, so that a user's many groups cost nothing where
    /// few have ACLs.
    private void look(Map<String, List<Entry>> rules, Set<String> groups, boolean areDenies) {
      if (rules.isEmpty() || groups.isEmpty()) {
        return;
      }
      boolean walksRules = rules.size() < groups.size();
      for (String group : walksRules ? rules.keySet() : groups) {
        if (denying != null || (allowing != null && !areDenies)) {
          return;
        }
        if (!walksRules || groups.contains(group)) {
          look(rules.get(group));
        }
      }
    }

    private void look(@Nullable List<Entry> rules) {
      if (rules == null) {
        return;
      }
      for (Entry entry : rules) {
        Acl rule = entry.rule();
        if (!isForHost(entry)) {
          continue;
        }
        boolean isAbout =
            rule.operation() == Operation.ALL.id() || rule.operation() == operation.id();
        if (rule.permission() == DENY && isAbout) {
          denying = rule;
        } else if (rule.permission() != DENY && (isAbout || includes(rule))) {
          allowing = rule;
        }
      }
    }

    private boolean isForHost(Entry entry) {
      if (entry.rule().host().equals(EVERYWHERE) || entry.rule().host().equals(host)) {
        return true;
      }
      if (address == null && entry.hosts().isPresent()) {
        address = HostPattern.parse(host).orElse(null);
      }
      return address != null && entry.hosts().isPresent() && entry.hosts().get().contains(address);
    }

    private boolean includes(Acl rule) {
      return included.stream().anyMatch(each -> each.id() == rule.operation());
    }

    Found found() {
      return new Found(Optional.ofNullable(denying == null ? allowing : denying), hasRules);
    }
  }
}
