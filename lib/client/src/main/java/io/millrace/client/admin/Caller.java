package io.millrace.client.admin;

import java.util.List;
import java.util.Optional;

/// Who a cluster takes a client for.
///
/// @param address the client's, as ACLs see it
/// @param claimedGroups the groups from its token
/// @param storedGroups its groups in the cluster
/// @param hasAuthorizer whether ACLs are enforced
/// @param superUser the principal by which it has all permissions
/// @param acls the number of ACLs for the user, its groups, or all users
public record Caller(
    String user,
    String address,
    List<String> claimedGroups,
    List<String> storedGroups,
    boolean hasAuthorizer,
    Optional<String> superUser,
    int acls) {
  /// Says in words where the permissions come from.
  public String permissions() {
    if (!hasAuthorizer) {
      return "all, because ACLs are off";
    }
    return superUser
        .map(principal -> "all, because " + principal + " is a super user")
        .orElse(
            acls == 0
                ? "no ACL names this user or one of its groups"
                : "by " + acls + (acls == 1 ? " ACL" : " ACLs"));
  }
}
