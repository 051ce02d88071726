package io.millrace.cli.topic;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.KeyValues;
import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.Setting;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.message.ErrorCode;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic create`
@Command(name = "create", description = "Creates topics.", mixinStandardHelpOptions = true)
public final class TopicCreate extends ClientCommand {
  @Parameters(arity = "1..*", paramLabel = "NAME")
  private List<String> names = new ArrayList<>();

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      description = "Default: the cluster's.")
  private int partitions = -1;

  @Option(
      names = {"-r", "--replicas"},
      paramLabel = "N",
      description = "Default: the cluster's.")
  private int replicas = -1;

  @Option(
      names = "-c",
      paramLabel = "NAME=VALUE",
      description = "A setting, such as cleanup.policy=compact.")
  private List<String> settings = new ArrayList<>();

  @Option(
      names = "--like",
      paramLabel = "TOPIC",
      description = "With the partitions, replicas and settings of another topic.")
  private @Nullable String like;

  @Option(names = "--if-missing", description = "Succeeds if the topic already exists.")
  private boolean isIfMissing;

  @Override
  public int run(Client client, PrintWriter out) {
    Map<String, String> all = new TreeMap<>();
    if (like != null) {
      String model = like;
      client.admin().settings().of(SettingsOf.TOPIC, model).stream()
          .filter(setting -> setting.isOwn() && setting.value() != null)
          .forEach(setting -> all.put(setting.name(), valueOf(setting)));
      var view = client.describe(model);
      partitions = partitions < 0 ? view.partitions().size() : partitions;
      replicas = replicas < 0 ? view.partition(0).replicas().size() : replicas;
    }
    try {
      all.putAll(KeyValues.settings(settings));
    } catch (IllegalArgumentException e) {
      throw usageError("-c: " + e.getMessage());
    }
    for (String name : names) {
      try {
        client.admin().topics().create(new NewTopic(name, partitions, replicas, all));
        out.println("created " + name);
      } catch (ClientException.Refused e) {
        if (!isIfMissing || e.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
          throw e;
        }
        out.println(name + " is there already");
      }
    }
    return OK;
  }

  private static String valueOf(Setting setting) {
    String value = setting.value();
    return value == null ? "" : value;
  }
}
