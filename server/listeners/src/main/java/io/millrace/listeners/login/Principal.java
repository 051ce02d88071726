package io.millrace.listeners.login;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;

/// The identity under which requests are sent.
///
/// @param name the user name
/// @param isNode whether it is this node itself, which has no quotas
/// @param hasNodeRights whether it has authenticated as a node, which is allowed everything
/// @param groups those from its token, in order. Stored groups are looked up for each request
public record Principal(String name, boolean isNode, boolean hasNodeRights, Set<String> groups) {
  private static final String PREFIX = "User:";

  /// The principal of clients on listeners without authentication.
  public static final Principal ANONYMOUS = user("ANONYMOUS");

  /// For the requests of this node to itself.
  public static final Principal NODE = new Principal("this node", true, true, Set.of());

  /// The name of a user that ACLs and tokens write as `User:name`.
  public static String nameOf(String principal) {
    return principal.substring(PREFIX.length());
  }

  public static Principal user(String name) {
    return new Principal(name, false, false, Set.of());
  }

  public static Principal user(String name, Collection<String> groups) {
    return new Principal(
        name,
        false,
        false,
        Collections.unmodifiableSet(new LinkedHashSet<>(new TreeSet<>(groups))));
  }

  /// A client that has authenticated with the credential of the nodes.
  static Principal ofNodes(String name) {
    return new Principal(name, false, true, Set.of());
  }

  /// As ACLs name it.
  @Override
  public String toString() {
    return PREFIX + name;
  }
}
