package io.millrace.listeners.access;

import io.millrace.metadata.identity.Memberships;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The users and groups of `super.users`.
public final class SuperUsers {
  private final Set<String> principals = new HashSet<>();
  private final List<String> groups = new ArrayList<>();

  public SuperUsers(String setting) {
    for (String each : setting.split(";", -1)) {
      principals.add(each.strip());
      if (each.strip().startsWith(Memberships.PREFIX)) {
        groups.add(each.strip().substring(Memberships.PREFIX.length()));
      }
    }
  }

  /// Returns the principal that makes a requester a super user.
  public Optional<String> find(Requester requester) {
    if (principals.contains(requester.user())) {
      return Optional.of(requester.user());
    }
    for (String group : groups) {
      if (requester.isIn(group)) {
        return Optional.of(Memberships.PREFIX + group);
      }
    }
    return Optional.empty();
  }
}
