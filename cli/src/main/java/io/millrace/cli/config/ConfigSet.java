package io.millrace.cli.config;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.KeyValues;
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

/// `millrace config set`
@Command(
    name = "set",
    description = "Changes settings of a broker, or of all.",
    mixinStandardHelpOptions = true)
final class ConfigSet extends ClientCommand {
  @Parameters(index = "0", paramLabel = "BROKER", description = "The id of a broker, or all.")
  private String broker = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "SETTING=VALUE",
      description = "Without a value, the dynamic setting is deleted.")
  private List<String> settings = new ArrayList<>();

  @Override
  public int run(Client client, PrintWriter out) {
    Map<String, Optional<String>> changes = new TreeMap<>();
    try {
      KeyValues.settings(settings)
          .forEach(
              (name, value) ->
                  changes.put(name, value.isEmpty() ? Optional.empty() : Optional.of(value)));
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
    client
        .admin()
        .settings()
        .change(SettingsOf.BROKER, broker.equals("all") ? "" : broker, changes);
    return OK;
  }
}
