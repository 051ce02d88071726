package io.millrace.listeners.access;

import io.millrace.metadata.identity.Memberships;
import java.util.Set;

/// A user with its groups and its address: all that an ACL can name.
///
/// @param user as `User:alice`
/// @param claimed the groups from its token
/// @param stored its groups in the metadata
public record Requester(String user, Set<String> claimed, Set<String> stored, String host) {
  /// Whether a principal is this user, or one of its groups.
  public boolean is(String principal) {
    return principal.startsWith(Memberships.PREFIX)
        ? isIn(principal.substring(Memberships.PREFIX.length()))
        : principal.equals(user);
  }

  boolean isIn(String group) {
    return claimed.contains(group) || stored.contains(group);
  }
}
