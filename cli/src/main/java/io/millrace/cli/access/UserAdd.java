package io.millrace.cli.access;

import io.millrace.cli.client.ByteLines;
import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.text.Terminal;
import io.millrace.client.Client;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace user add`. The password is not an argument, because all users of a machine can see
/// arguments.
@Command(
    name = "add",
    description = {
      "Adds a SCRAM user, or changes its password.",
      "Asks for the password; a script writes it to the standard input."
    },
    mixinStandardHelpOptions = true)
final class UserAdd extends ClientCommand {
  @Parameters(paramLabel = "USER")
  private String user = "";

  @Option(names = "--group", paramLabel = "GROUP", description = "Also adds it to this group.")
  private List<String> groups = new ArrayList<>();

  @Override
  public int run(Client client, PrintWriter out) throws IOException {
    String password = password();
    if (password == null || password.isEmpty()) {
      say("no password was given");
      return FAILED;
    }
    // The groups come first, because they may have deny ACLs.
    if (!groups.isEmpty()) {
      client.admin().users().join(user, groups);
    }
    client.admin().users().set(user, password);
    out.println(Printable.message(user + " can authenticate"));
    return OK;
  }

  private @Nullable String password() throws IOException {
    if (Terminal.isPresent()) {
      return Terminal.readPassword("Password of " + user + ": ");
    }
    byte[] line = new ByteLines(stdin()).next();
    return line == null
        ? null
        : Printable.utf8(ByteBuffer.wrap(line))
            .orElseThrow(() -> new IOException("the password is not in UTF-8"));
  }
}
