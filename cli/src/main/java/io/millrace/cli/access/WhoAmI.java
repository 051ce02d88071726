package io.millrace.cli.access;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.text.Summary;
import io.millrace.client.Client;
import io.millrace.client.admin.Caller;
import io.millrace.schema.text.Printable;
import java.io.PrintWriter;
import picocli.CommandLine.Command;

/// `millrace whoami`
@Command(name = "whoami", description = Summary.WHOAMI, mixinStandardHelpOptions = true)
public final class WhoAmI extends ClientCommand {
  @Override
  public int run(Client client, PrintWriter out) {
    Caller caller = client.admin().users().whoAmI();
    print(out, "user", caller.user());
    print(out, "address", caller.address());
    caller.claimedGroups().forEach(group -> print(out, "group", group + " (from the token)"));
    caller.storedGroups().forEach(group -> print(out, "group", group + " (stored)"));
    print(out, "permissions", caller.permissions());
    return OK;
  }

  private static void print(PrintWriter out, String name, String value) {
    out.printf("%-12s %s%n", name, Printable.text(value));
  }
}
