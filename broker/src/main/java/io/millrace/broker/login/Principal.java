package io.millrace.broker.login;

/// The identity under which requests are sent.
///
/// @param name of the user
/// @param isNode whether it is this node itself, which has no quotas
/// @param hasNodeRights whether it has proven to be a node, which may do everything
public record Principal(String name, boolean isNode, boolean hasNodeRights) {
  private static final String PREFIX = "User:";

  /// Whoever connects where nobody has to say who it is.
  public static final Principal ANONYMOUS = user("ANONYMOUS");

  /// This node, when it asks itself.
  public static final Principal NODE = new Principal("this node", true, true);

  /// The name of a user that access rules and tokens write as `User:name`.
  public static String nameOf(String principal) {
    return principal.substring(PREFIX.length());
  }

  public static Principal user(String name) {
    return new Principal(name, false, false);
  }

  /// A client that has authenticated with the credential of the nodes.
  static Principal ofNodes(String name) {
    return new Principal(name, false, true);
  }

  /// As access rules name it.
  @Override
  public String toString() {
    return PREFIX + name;
  }
}
