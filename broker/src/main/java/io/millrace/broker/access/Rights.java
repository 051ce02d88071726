package io.millrace.broker.access;

import io.millrace.broker.login.Principal;

/// The permissions of the sender of one request.
///
/// @param host the address of the sender
public record Rights(Authorizer authorizer, Principal principal, String host) {
  /// Whether the operation is allowed. Logs a denial.
  public boolean may(Operation operation, ResourceType type, String name) {
    boolean isAllowed = could(operation, type, name);
    if (isAllowed) {
      authorizer.noteAllowed(principal, host, operation, type, name);
    } else {
      authorizer.note(principal, host, operation, type, name);
    }
    return isAllowed;
  }

  public boolean mayWithCluster(Operation operation) {
    return may(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /// Like [#may], but logs nothing: for operations that the client did not explicitly request.
  public boolean could(Operation operation, ResourceType type, String name) {
    return authorizer.allows(principal, host, operation, type, name);
  }

  public boolean couldWithCluster(Operation operation) {
    return could(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /// Whether the operation is allowed on at least one resource of a type.
  public boolean couldSomewhere(Operation operation, ResourceType type) {
    return authorizer.allowsSomewhere(principal, host, operation, type);
  }

  /// Like [#among], for the cluster. A client without DESCRIBE on it learns nothing.
  public int amongOfCluster(int operations) {
    return operations < 0 || couldWithCluster(Operation.DESCRIBE)
        ? among(operations, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
        : 0;
  }

  /// Reduces a bit set of operations to the authorized ones (KIP-430).
  ///
  /// @param operations all operations of the resource type; negative if the client did not ask
  public int among(int operations, ResourceType type, String name) {
    if (operations < 0) {
      return operations;
    }
    int allowed = 0;
    for (Operation operation : Operation.values()) {
      if ((operations & operation.bit()) != 0 && could(operation, type, name)) {
        allowed |= operation.bit();
      }
    }
    return allowed;
  }
}
