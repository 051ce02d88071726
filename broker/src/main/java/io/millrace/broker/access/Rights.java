package io.millrace.broker.access;

import io.millrace.broker.login.Principal;

/// The permissions of the sender of one request.
///
/// @param host the address of the sender
public record Rights(Authorizer authorizer, Principal principal, String host) {
  /// Whether it may do something. A refusal is logged.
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

  /// As [#may], for what was not asked for as such: nothing is logged.
  public boolean could(Operation operation, ResourceType type, String name) {
    return authorizer.allows(principal, host, operation, type, name);
  }

  public boolean couldWithCluster(Operation operation) {
    return could(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /// Whether it may do something with at least one resource of a type.
  public boolean couldSomewhere(Operation operation, ResourceType type) {
    return authorizer.allowsSomewhere(principal, host, operation, type);
  }

  /// As [#among] for the cluster, of which a client without DESCRIBE learns nothing.
  public int amongOfCluster(int operations) {
    return operations < 0 || couldWithCluster(Operation.DESCRIBE)
        ? among(operations, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
        : 0;
  }

  /// Leaves those operations in a set of bits that it may do (KIP-430).
  ///
  /// @param operations that the type of resource has; negative if the client did not ask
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
