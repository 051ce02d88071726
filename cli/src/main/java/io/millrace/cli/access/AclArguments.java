package io.millrace.cli.access;

import io.millrace.client.admin.AccessRule;
import io.millrace.ops.acl.AclSyntax;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The arguments that name ACLs.
final class AclArguments {
  @Parameters(
      index = "0",
      paramLabel = "USER",
      description = "The name of a user, Group:NAME, or '*' for all.")
  private String user = "";

  @Parameters(index = "1", paramLabel = "OPERATIONS", description = "Such as read,write or all.")
  private String operations = "";

  @Parameters(
      index = "2..*",
      arity = "1..*",
      paramLabel = "RESOURCE",
      description = "Such as topic:orders, 'topic:logs-*', group:billing or cluster.")
  private List<String> resources = new ArrayList<>();

  @Option(names = "--deny", description = "Denies the operations, whatever other ACLs allow.")
  private boolean isDenied;

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      description = "Only for clients at this IP address, or in this subnet, as 10.0.0.0/8.")
  private String host = "*";

  /// Throws `IllegalArgumentException` with a message for the user.
  List<AccessRule> rules() {
    return AclSyntax.acls(user, operations, resources, host, !isDenied);
  }
}
