package io.millrace.listeners.access;

import io.millrace.listeners.login.Principal;
import io.millrace.listeners.login.RecentAllows;

/// The permissions of the sender of one request.
///
/// @param host the address of the sender
/// @param recent those of its connection
public record Permissions(
    Authorizer authorizer, Principal principal, String host, RecentAllows recent) {
  /// Whether the operation is allowed. Logs a denial.
  public boolean authorize(Operation operation, ResourceType type, String name) {
    boolean isAllowed = authorizer.decide(this, operation, type, name);
    if (isAllowed) {
      authorizer.noteAllowed(principal, host, operation, type, name);
    } else {
      authorizer.note(principal, host, operation, type, name);
    }
    return isAllowed;
  }

  public boolean authorizeOnCluster(Operation operation) {
    return authorize(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /// Like [#authorize], but logs nothing: for operations that the client did not explicitly
  /// request.
  public boolean allows(Operation operation, ResourceType type, String name) {
    return authorizer.allows(principal, host, operation, type, name);
  }

  public boolean allowsOnCluster(Operation operation) {
    return allows(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /// Whether the operation is allowed on at least one resource of a type.
  public boolean allowsOnAny(Operation operation, ResourceType type) {
    return authorizer.allowsSomewhere(principal, host, operation, type);
  }

  /// Like [#authorizedOperations], for the cluster. A client without DESCRIBE on it learns nothing.
  public int authorizedClusterOperations(int operations) {
    return operations < 0 || allowsOnCluster(Operation.DESCRIBE)
        ? authorizedOperations(operations, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
        : 0;
  }

  /// Reduces a bit set of operations to the authorized ones (KIP-430).
  ///
  /// @param operations all operations of the resource type; negative if the client did not ask
  public int authorizedOperations(int operations, ResourceType type, String name) {
    if (operations < 0) {
      return operations;
    }
    int allowed = 0;
    for (Operation operation : Operation.values()) {
      if ((operations & operation.bit()) != 0 && allows(operation, type, name)) {
        allowed |= operation.bit();
      }
    }
    return allowed;
  }
}
