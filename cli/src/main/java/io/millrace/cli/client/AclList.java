package io.millrace.cli.client;

import io.millrace.client.Client;
import io.millrace.client.admin.AccessRule;
import java.io.PrintWriter;
import java.util.Comparator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace acl list`
@Command(
    name = "list",
    aliases = "ls",
    description = "Lists access rules.",
    mixinStandardHelpOptions = true)
final class AclList extends ClientCommand {
  @Parameters(arity = "0..1", paramLabel = "USER", description = "Only those about this user.")
  private String user = "";

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Override
  int run(Client client, PrintWriter out) {
    Rows rows = new Rows("user", "permission", "operation", "resource", "host");
    client.admin().accessRules().list().stream()
        .filter(rule -> user.isEmpty() || rule.principal().equals(RuleWords.principal(user)))
        .sorted(Comparator.comparing(AccessRule::principal).thenComparing(AccessRule::toString))
        .forEach(
            rule ->
                rows.add(
                    rule.principal(),
                    rule.isAllowed() ? "may" : "may not",
                    RuleWords.word(rule.operation()),
                    RuleWords.describe(rule),
                    rule.host()));
    rows.print(out, output);
    return OK;
  }
}
