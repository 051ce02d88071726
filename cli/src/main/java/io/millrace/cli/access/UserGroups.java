package io.millrace.cli.access;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.client.admin.Users;
import io.millrace.schema.text.Printable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace user groups`, `join` and `leave`
final class UserGroups {
  private UserGroups() {}

  @Command(
      name = "groups",
      description = "Lists the stored groups of users.",
      mixinStandardHelpOptions = true)
  static final class Show extends ClientCommand {
    @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
    private ClientCommand.Output output = ClientCommand.Output.table;

    @Override
    public int run(Client client, PrintWriter out) {
      Rows rows = new Rows("user", "group");
      client
          .admin()
          .users()
          .groups()
          .forEach((user, groups) -> groups.forEach(group -> rows.add(user, group)));
      rows.print(out, output);
      return OK;
    }
  }

  abstract static class Change extends ClientCommand {
    @Parameters(
        index = "0",
        paramLabel = "USER",
        description = "Its name, as 'millrace whoami' shows it.")
    String user = "";

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "GROUP")
    List<String> groups = new ArrayList<>();

    abstract void change(Users users);

    @Override
    public int run(Client client, PrintWriter out) {
      change(client.admin().users());
      List<String> now =
          client.admin().users().groups().getOrDefault(user, List.of("no stored group"));
      out.println(Printable.message(user + " is in " + String.join(", ", now)));
      return OK;
    }
  }

  @Command(
      name = "join",
      description = "Adds a user of any kind to groups, which ACLs name as Group:NAME.",
      mixinStandardHelpOptions = true)
  static final class Join extends Change {
    @Override
    void change(Users users) {
      users.join(user, groups);
    }
  }

  @Command(
      name = "leave",
      description = "Removes a user from stored groups.",
      mixinStandardHelpOptions = true)
  static final class Leave extends Change {
    @Override
    void change(Users users) {
      users.leave(user, groups);
    }
  }
}
