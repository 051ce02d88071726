package io.millrace.cli.client;

import io.millrace.cli.text.Printable;
import io.millrace.client.Client;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace user delete`
@Command(
    name = "delete",
    aliases = "rm",
    description = "Deletes users. Their access rules stay.",
    mixinStandardHelpOptions = true)
final class UserDelete extends ClientCommand {
  @Parameters(arity = "1..*", paramLabel = "USER")
  private List<String> users = new ArrayList<>();

  @Option(names = "--yes", description = "Does not ask.")
  private boolean isSure;

  @Override
  int run(Client client, PrintWriter out) {
    if (!isConfirmed(isSure, "keep " + String.join(", ", users) + " from logging in")) {
      return MISTAKE;
    }
    for (String user : users) {
      client.admin().users().delete(user);
      out.println(Printable.message("deleted " + user));
    }
    return OK;
  }
}
