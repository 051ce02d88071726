package io.millrace.cli.client;

import io.millrace.client.admin.AccessRule;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The arguments that name access rules.
final class RuleArguments {
  @Parameters(index = "0", paramLabel = "USER", description = "The name of a user, or '*' for all.")
  private String user = "";

  @Parameters(index = "1", paramLabel = "OPERATIONS", description = "Such as read,write or all.")
  private String operations = "";

  @Parameters(
      index = "2..*",
      arity = "1..*",
      paramLabel = "RESOURCE",
      description = "Such as topic:orders, 'topic:logs-*', group:billing or cluster.")
  private List<String> resources = new ArrayList<>();

  @Option(names = "--deny", description = "Forbids it, whatever other rules allow.")
  private boolean isDenied;

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      description = "Only for clients at this IP address, or in this subnet, as 10.0.0.0/8.")
  private String host = "*";

  /// Throws `IllegalArgumentException` with a line for people.
  List<AccessRule> rules() {
    return RuleWords.rules(user, operations, resources, host, !isDenied);
  }
}
