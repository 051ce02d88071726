package io.millrace.cli.access;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.schema.text.Printable;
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
    description = "Deletes users. Their ACLs and groups stay.",
    mixinStandardHelpOptions = true)
final class UserDelete extends ClientCommand {
  @Parameters(arity = "1..*", paramLabel = "USER")
  private List<String> users = new ArrayList<>();

  @Option(names = "--yes", description = "Skips the confirmation.")
  private boolean isSure;

  @Override
  public int run(Client client, PrintWriter out) {
    if (!confirm(isSure, "keep " + String.join(", ", users) + " from authenticating")) {
      return FAILED;
    }
    for (String user : users) {
      client.admin().users().delete(user);
      out.println(Printable.message("deleted " + user));
    }
    return OK;
  }
}
