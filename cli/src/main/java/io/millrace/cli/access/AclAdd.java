package io.millrace.cli.access;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.client.admin.AccessRule;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace acl add`
@Command(
    name = "add",
    description = "Adds ACLs that allow or deny operations to a user.",
    mixinStandardHelpOptions = true)
final class AclAdd extends ClientCommand {
  @Mixin private final AclArguments arguments = new AclArguments();

  @Override
  public int run(Client client, PrintWriter out) {
    try {
      List<AccessRule> rules = arguments.rules();
      client.admin().accessRules().add(rules);
      rules.forEach(out::println);
      return OK;
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
  }
}
