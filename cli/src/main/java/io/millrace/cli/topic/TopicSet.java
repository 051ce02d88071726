package io.millrace.cli.topic;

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
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic set`
@Command(
    name = "set",
    description = "Changes settings of a topic, or gives it more partitions.",
    mixinStandardHelpOptions = true)
public final class TopicSet extends ClientCommand {
  @Parameters(index = "0", paramLabel = "NAME")
  private String name = "";

  @Parameters(index = "1..*", paramLabel = "SETTING=VALUE", arity = "0..*")
  private List<String> settings = new ArrayList<>();

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "The new partition count. Keys may then map to other partitions.")
  private int partitions;

  @Override
  public int run(Client client, PrintWriter out) {
    if (settings.isEmpty() && partitions == 0) {
      throw usageError("Say what to set: SETTING=VALUE or --partitions N");
    }
    Map<String, Optional<String>> changes = new TreeMap<>();
    try {
      KeyValues.settings(settings)
          .forEach((setting, value) -> changes.put(setting, Optional.of(value)));
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
    if (!changes.isEmpty()) {
      client.admin().settings().change(SettingsOf.TOPIC, name, changes);
    }
    if (partitions != 0) {
      client.admin().topics().grow(name, partitions);
    }
    return OK;
  }
}
