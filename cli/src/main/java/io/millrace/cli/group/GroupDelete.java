package io.millrace.cli.group;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.schema.text.Printable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace group delete`
@Command(
    name = "delete",
    aliases = "rm",
    description = "Deletes groups with their offsets.",
    mixinStandardHelpOptions = true)
final class GroupDelete extends ClientCommand {
  @Parameters(arity = "1..*", paramLabel = "GROUP")
  private List<String> ids = new ArrayList<>();

  @Option(names = "--yes", description = "Skips the confirmation.")
  private boolean isSure;

  @Override
  public int run(Client client, PrintWriter out) {
    if (!confirm(isSure, "delete " + String.join(", ", ids) + " with all offsets")) {
      return FAILED;
    }
    for (String id : ids) {
      client.admin().groups().delete(id);
      out.println(Printable.message("deleted " + id));
    }
    return OK;
  }
}
