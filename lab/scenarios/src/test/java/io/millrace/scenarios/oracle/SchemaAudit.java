package io.millrace.scenarios.oracle;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Judges the schema registry. It keeps every schema under its ID, and gives no ID twice.
public final class SchemaAudit {
  public static final String TOPIC = "_schemas";
  private static final String NAME = "schema";

  private final Ledger ledger;
  private final SortedMap<String, Registration> byName = new TreeMap<>();
  private final SortedMap<Integer, Registration> byId = new TreeMap<>();

  private static final class Registration {
    final int number;
    final String name;
    Span span;

    /// When it was acknowledged, unless a rewind may have lost it.
    long dueNanos = Entry.NEVER;

    Registration(int number, String name, Span span) {
      this.number = number;
      this.name = name;
      this.span = span;
    }
  }

  public SchemaAudit(Ledger ledger) {
    this.ledger = ledger;
  }

  /// Notes a registration that is about to be sent.
  ///
  /// @param name of a new subject, and of its schema
  public void onRequest(String name, Span span) {
    byName.put(name, new Registration(byName.size(), name, span));
  }

  /// Notes the ID that a schema has got.
  ///
  /// @param logEnd the end of the registry's log now
  public void onRegistered(String name, int id, long logEnd) {
    Registration registration = Objects.requireNonNull(byName.get(name));
    registration.span = registration.span.until(logEnd);
    registration.dueNanos = ledger.nanos();
    Registration other = byId.put(id, registration);
    if (other != null) {
      throw new AssertionError(
          "the schema ID %d is given twice: to %s and to %s".formatted(id, other.name, name));
    }
  }

  /// Notes that no registration is in progress, so that none is at `logEnd` or later.
  public void onIdle(long logEnd) {
    byName.values().stream()
        .filter(each -> each.span.isOpen())
        .forEach(each -> each.span = each.span.until(logEnd));
  }

  /// The IDs that the registry has to know.
  public List<Integer> dueIds() {
    return byId.entrySet().stream()
        .filter(each -> each.getValue().dueNanos != Entry.NEVER)
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Checks that an ID still has its schema.
  ///
  /// @param response the status and the body with which the registry responds to an ID
  public void check(int id, String response) {
    Registration registration = Objects.requireNonNull(byId.get(id));
    if (!response.contains(registration.name)) {
      Supplier<String> failure =
          () -> "%s had the ID %d, which now gives %s".formatted(registration.name, id, response);
      Checks.require(response.startsWith("404"), failure);
      requireLost(registration, failure);
    }
  }

  /// Like [#check], for the registry of a mirror.
  ///
  /// @throws IllegalStateException if the schema may still arrive
  public void checkCopied(int id, String response) {
    if (response.startsWith("404")
        && !ledger.mayBeLost(TOPIC, Objects.requireNonNull(byId.get(id)).span)) {
      throw new IllegalStateException("the mirror lacks the schema " + id);
    }
    check(id, response);
  }

  /// Compares the subjects. Until a restart, a registry keeps in memory what its log has lost.
  public void checkRestart(List<String> before, List<String> after) {
    Checks.require(
        before.containsAll(after),
        () -> "a restart has changed the subjects %s to %s".formatted(before, after));
    before.stream()
        .filter(name -> !after.contains(name))
        .forEach(
            name ->
                requireLost(
                    Objects.requireNonNull(byName.get(name)),
                    () -> "a restart has removed the subject " + name));
  }

  private void requireLost(Registration registration, Supplier<String> failure) {
    Checks.require(ledger.mayBeLost(TOPIC, registration.span), failure);
    ledger.excuses().count(NAME, registration.number, Excuse.LOST_SCHEMA);
  }

  /// Releases the registry from the schemas after the time of a rewind.
  ///
  /// @param hasTopic whether the cluster has the registry's topic. Without it, it has a registry of
  ///   its own
  public void onRewind(Rewind rewind, boolean hasTopic) {
    byId.values()
        .removeIf(each -> !hasTopic || (!rewind.isRestore() && each.dueNanos >= rewind.nanos()));
    byId.values().stream()
        .filter(each -> each.dueNanos >= rewind.nanos())
        .forEach(each -> each.dueNanos = Entry.NEVER);
  }
}
