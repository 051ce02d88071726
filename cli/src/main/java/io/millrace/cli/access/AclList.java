package io.millrace.cli.access;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.client.admin.AccessRule;
import io.millrace.ops.acl.AclSyntax;
import java.io.PrintWriter;
import java.util.Comparator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace acl list`
@Command(
    name = "list",
    aliases = "ls",
    description = "Lists ACLs.",
    mixinStandardHelpOptions = true)
final class AclList extends ClientCommand {
  @Parameters(arity = "0..1", paramLabel = "USER", description = "Only the ACLs of this user.")
  private String user = "";

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Override
  public int run(Client client, PrintWriter out) {
    Rows rows = new Rows("user", "permission", "operation", "resource", "host");
    client.admin().accessRules().list().stream()
        .filter(rule -> user.isEmpty() || rule.principal().equals(AclSyntax.principal(user)))
        .sorted(Comparator.comparing(AccessRule::principal).thenComparing(AccessRule::toString))
        .forEach(
            rule ->
                rows.add(
                    rule.principal(),
                    rule.isAllowed() ? "may" : "may not",
                    AclSyntax.word(rule.operation()),
                    AclSyntax.describe(rule),
                    rule.host()));
    rows.print(out, output);
    return OK;
  }
}
