package io.millrace.cli.access;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.client.admin.AccessRule;
import io.millrace.schema.text.Printable;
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
    description = "Deletes ACLs.",
    mixinStandardHelpOptions = true)
final class AclDelete extends ClientCommand {
  @Mixin private final AclArguments arguments = new AclArguments();

  @Option(names = "--yes", description = "Skips the confirmation.")
  private boolean isSure;

  @Override
  public int run(Client client, PrintWriter out) {
    List<AccessRule> rules;
    try {
      rules = arguments.rules();
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
    List<AccessRule> known = client.admin().accessRules().list();
    List<AccessRule> missing = rules.stream().filter(rule -> !known.contains(rule)).toList();
    if (!missing.isEmpty()) {
      say("there is no ACL '" + missing.getFirst() + "'");
      return NOT_FOUND;
    }
    String all = rules.stream().map(AccessRule::toString).collect(Collectors.joining(", "));
    if (!confirm(isSure, "delete the ACLs: " + all)) {
      return FAILED;
    }
    client.admin().accessRules().remove(rules);
    out.println(Printable.message("deleted " + all));
    return OK;
  }
}
