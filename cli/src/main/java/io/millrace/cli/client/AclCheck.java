package io.millrace.cli.client;

import io.millrace.cli.text.Printable;
import io.millrace.client.Client;
import io.millrace.client.admin.AccessRule;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace acl check`
@Command(
    name = "check",
    description = {
      "Says whether a user may do something, and which rule decides.",
      "Ends with exit code 1 if it may not."
    },
    mixinStandardHelpOptions = true)
final class AclCheck extends ClientCommand {
  @Mixin private final RuleArguments arguments = new RuleArguments();

  @Override
  int run(Client client, PrintWriter out) {
    List<AccessRule> asked;
    try {
      asked = arguments.rules();
    } catch (IllegalArgumentException e) {
      throw mistake(String.valueOf(e.getMessage()));
    }
    boolean isAllowed = true;
    for (AccessDecision decision : AccessDecision.all(client, asked)) {
      out.println(Printable.message(decision.text()));
      isAllowed &= decision.isAllowed();
    }
    return isAllowed ? OK : MISTAKE;
  }
}
