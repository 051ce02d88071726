package io.millrace.cli.access;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace user list`
@Command(
    name = "list",
    aliases = "ls",
    description = "Lists users with their SASL mechanisms.",
    mixinStandardHelpOptions = true)
final class UserList extends ClientCommand {
  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Override
  public int run(Client client, PrintWriter out) {
    Rows rows = new Rows("user", "logins").heading("logins", "mechanisms");
    client
        .admin()
        .users()
        .list()
        .forEach((user, mechanisms) -> rows.add(user, String.join(", ", mechanisms)));
    rows.print(out, output);
    return OK;
  }
}
