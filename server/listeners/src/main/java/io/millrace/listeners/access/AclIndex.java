package io.millrace.listeners.access;

import io.millrace.metadata.Acl;
import io.millrace.metadata.HostPattern;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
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
  private static final String EVERYBODY = "User:*";
  private static final String EVERYWHERE = "*";
  private static final byte DENY = 2;
  private static final byte LITERAL = 3;

  private final Map<ResourceType, OfType> byType = new EnumMap<>(ResourceType.class);

  /// The ACLs of one resource type, by literal name or prefix, and then by principal.
  private static final class OfType {
    final Map<String, Map<String, List<Entry>>> literal = new HashMap<>();
    final Map<String, Map<String, List<Entry>>> prefixed = new HashMap<>();
    final Set<Integer> prefixLengths = new TreeSet<>();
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
          .computeIfAbsent(rule.resourceName(), _ -> new HashMap<>())
          .computeIfAbsent(rule.principal(), _ -> new ArrayList<>())
          .add(new Entry(rule, HostPattern.parse(rule.host())));
    }
  }

  /// Finds the ACL that allows or denies an operation.
  public Found find(
      String principal, String host, Operation operation, ResourceType type, String name) {
    @Nullable OfType ofType = byType.get(type);
    if (ofType == null) {
      return new Found(Optional.empty(), false);
    }
    Search search = new Search(principal, host, operation);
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
  boolean isAllowedSomewhere(
      String principal, String host, Operation operation, ResourceType type) {
    @Nullable OfType ofType = byType.get(type);
    if (ofType == null) {
      return false;
    }
    return ofType.literal.keySet().stream()
            .anyMatch(name -> find(principal, host, operation, type, name).isAllowed())
        || ofType.prefixed.keySet().stream()
            .anyMatch(name -> find(principal, host, operation, type, name).isAllowed());
  }

  /// Scans ACLs until one denies.
  private static final class Search {
    private final String principal;
    private final String host;
    private final Operation operation;
    private final Set<Operation> included;

    /// The host, parsed when the first ACL needs it.
    private @Nullable HostPattern address;

    private boolean hasRules;
    private @Nullable Acl allowing;
    private @Nullable Acl denying;

    Search(String principal, String host, Operation operation) {
      this.principal = principal;
      this.host = host;
      this.operation = operation;
      this.included = operation.includedIn();
    }

    void look(@Nullable Map<String, List<Entry>> rules) {
      if (rules == null || denying != null) {
        return;
      }
      hasRules = true;
      look(rules.get(principal));
      look(rules.get(EVERYBODY));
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
