package io.millrace.listeners.login;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// What the ACLs have recently allowed on one connection. A client asks for the same things again
/// and again, and a decision among hundreds of groups can cost as much as a produce request.
public final class RecentAllows {
  private static final int MAX_QUESTIONS = 256;

  /// The names of topics fit. Those of groups can be far longer.
  private static final int MAX_NAME_CHARS = 255;

  /// An operation on a resource, by their codes in the protocol.
  public record Question(byte operation, byte resourceType, String name) {}

  private record Answers(Object rules, Principal principal, String host, Set<Question> allowed) {}

  private volatile @Nullable Answers answers;

  /// Whether [#add] was called with these arguments.
  public boolean contains(Object rules, Principal principal, String host, Question question) {
    Answers known = current(rules, principal, host);
    return known != null && known.allowed.contains(question);
  }

  /// Remembers an allow, and forgets those of other rules, principals and hosts.
  ///
  /// @param rules stands for one state of the ACLs and the stored groups, by its identity
  public void add(Object rules, Principal principal, String host, Question question) {
    if (question.name.length() > MAX_NAME_CHARS) {
      return;
    }
    Answers known = current(rules, principal, host);
    if (known == null || known.allowed.size() >= MAX_QUESTIONS) {
      known = new Answers(rules, principal, host, ConcurrentHashMap.newKeySet());
      answers = known;
    }
    known.allowed.add(question);
  }

  @SuppressWarnings("ReferenceEquality") // comparing the groups would take longer than a decision
  private @Nullable Answers current(Object rules, Principal principal, String host) {
    Answers known = answers;
    return known != null
            && known.rules == rules
            && known.principal == principal
            && known.host.equals(host)
        ? known
        : null;
  }
}
