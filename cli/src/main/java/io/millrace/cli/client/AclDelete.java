package io.millrace.cli.client;

import io.millrace.cli.text.Printable;
import io.millrace.client.Client;
import io.millrace.client.admin.AccessRule;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace acl delete`
@Command(
    name = "delete",
    aliases = "rm",
    description = "Deletes access rules.",
    mixinStandardHelpOptions = true)
final class AclDelete extends ClientCommand {
  @Mixin private final RuleArguments arguments = new RuleArguments();

  @Option(names = "--yes", description = "Does not ask.")
  private boolean isSure;

  @Override
  int run(Client client, PrintWriter out) {
    List<AccessRule> rules;
    try {
      rules = arguments.rules();
    } catch (IllegalArgumentException e) {
      throw mistake(String.valueOf(e.getMessage()));
    }
    List<AccessRule> known = client.admin().accessRules().list();
    List<AccessRule> missing = rules.stream().filter(rule -> !known.contains(rule)).toList();
    if (!missing.isEmpty()) {
      say("there is no rule '" + missing.getFirst() + "'");
      return NOT_FOUND;
    }
    String all = rules.stream().map(AccessRule::toString).collect(Collectors.joining(", "));
    if (!isConfirmed(isSure, "delete the rules: " + all)) {
      return MISTAKE;
    }
    client.admin().accessRules().remove(rules);
    out.println(Printable.message("deleted " + all));
    return OK;
  }
}
