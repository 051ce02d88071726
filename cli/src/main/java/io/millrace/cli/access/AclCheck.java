package io.millrace.cli.access;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.client.admin.AccessRule;
import io.millrace.ops.acl.AclDecision;
import io.millrace.schema.text.Printable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace acl check`
@Command(
    name = "check",
    description = {
      "Shows whether a user is allowed an operation, and which ACL decides.",
      "The exit code is 1 if it is denied."
    },
    mixinStandardHelpOptions = true)
final class AclCheck extends ClientCommand {
  @Mixin private final AclArguments arguments = new AclArguments();

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      description = "A group that the user has from a token. Its stored groups count anyway.")
  private List<String> groups = new ArrayList<>();

  @Override
  public int run(Client client, PrintWriter out) {
    List<AccessRule> asked;
    try {
      asked = arguments.rules();
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
    boolean isAllowed = true;
    for (AclDecision decision : AclDecision.all(client, asked, groups)) {
      out.println(Printable.message(decision.text()));
      isAllowed &= decision.isAllowed();
    }
    return isAllowed ? OK : FAILED;
  }
}
