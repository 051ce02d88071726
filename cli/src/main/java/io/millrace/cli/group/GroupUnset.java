package io.millrace.cli.group;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.client.admin.SettingsOf;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace group unset`
@Command(
    name = "unset",
    description = "Resets settings of a group to the cluster's defaults.",
    mixinStandardHelpOptions = true)
final class GroupUnset extends ClientCommand {
  @Parameters(index = "0", paramLabel = "GROUP")
  private String id = "";

  @Parameters(index = "1..*", paramLabel = "SETTING", arity = "1..*")
  private List<String> settings = new ArrayList<>();

  @Override
  public int run(Client client, PrintWriter out) {
    Map<String, Optional<String>> changes = new TreeMap<>();
    settings.forEach(setting -> changes.put(setting, Optional.empty()));
    client.admin().settings().change(SettingsOf.GROUP, id, changes);
    return OK;
  }
}
