package io.millrace.cli.kafka;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.admin.Admin;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.PrintStream;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// `kafka-configs`, for the settings of topics and the SCRAM credentials of users.
final class ConfigsTool {
  private static final String FLAGS =
      Target.FLAGS
          + " alter describe all entity-type= entity-name= topic= user= add-config= delete-config=";

  /// A comma outside square brackets.
  private static final Pattern COMMA = Pattern.compile(",(?![^\\[]*\\])");

  private static final List<String> SOURCES =
      List.of(
          "UNKNOWN",
          "DYNAMIC_TOPIC_CONFIG",
          "DYNAMIC_BROKER_CONFIG",
          "DYNAMIC_DEFAULT_BROKER_CONFIG",
          "STATIC_BROKER_CONFIG",
          "DEFAULT_CONFIG");
  private static final byte TOPIC_RESOURCE = 2;
  private static final byte TOPIC_SOURCE = 1;

  private ConfigsTool() {}

  static int run(Invocation call) {
    Flags flags = new Flags(call.args(), FLAGS);
    boolean isAlter = flags.oneOf("alter", "describe").equals("alter");
    flags.forbid("describe", "add-config", "delete-config");
    flags.forbid("topic", "entity-name");
    flags.forbid("user", "entity-name");
    String selector = flags.oneOf("entity-type", "topic", "user");
    boolean isTyped = selector.equals("entity-type");
    String type = isTyped ? String.join(" with ", flags.all(selector)) : selector + "s";
    if (!type.equals("topics") && !type.equals("users")) {
      throw Flags.unsupported("--entity-type " + type);
    }
    boolean isTopic = type.equals("topics");
    String nameFlag = isTyped ? "entity-name" : selector;
    String name = isAlter ? flags.required(nameFlag) : flags.get(nameFlag, "");
    Map<String, Optional<String>> changes = changes(flags);
    if (isAlter && changes.isEmpty()) {
      throw new IllegalArgumentException("--alter needs --add-config or --delete-config");
    }
    List<AlterUserScramCredentialsRequest> credentials =
        isTopic ? List.of() : ScramUsers.requests(name, changes);
    try (Cluster cluster = Target.of(call, flags).cluster(Target.PATIENCE)) {
      if (isAlter) {
        if (isTopic) {
          Admin.of(cluster).settings().change(SettingsOf.TOPIC, name, changes);
        }
        credentials.forEach(request -> ScramUsers.alter(cluster, name, request));
        call.out()
            .println(
                "Completed updating config for " + (isTopic ? "topic " : "user ") + name + ".");
      } else if (isTopic) {
        List<String> topics =
            Admin.of(cluster).topics().list().stream()
                .map(TopicView::name)
                .filter(topic -> name.isEmpty() || topic.equals(name))
                .toList();
        if (topics.isEmpty() && !name.isEmpty()) {
          call.out()
              .println("The topic '" + name + "' doesn't exist and doesn't have dynamic config.");
        }
        topics.forEach(topic -> describe(cluster, topic, flags.has("all"), call.out()));
      } else {
        ScramUsers.describe(cluster, name, call.out());
      }
    }
    return ClientCommand.OK;
  }

  private static Map<String, Optional<String>> changes(Flags flags) {
    Map<String, Optional<String>> changes = new TreeMap<>();
    flags.all("delete-config").stream()
        .flatMap(COMMA::splitAsStream)
        .forEach(name -> changes.put(name.strip(), Optional.empty()));
    Flags.pairs(
            "--add-config", flags.all("add-config").stream().flatMap(COMMA::splitAsStream).toList())
        .forEach(
            (name, value) ->
                changes.put(name, Optional.of(value.strip().replaceFirst("^\\[(.*)\\]$", "$1"))));
    return changes;
  }

  /// Sends the request itself, because the admin API omits synonyms.
  private static void describe(Cluster cluster, String topic, boolean showsAll, PrintStream out) {
    String what = "describing the settings of topic '" + topic + "'";
    var resource =
        DescribeConfigsRequest.DescribeConfigsResource.builder()
            .resourceType(TOPIC_RESOURCE)
            .resourceName(topic)
            .configurationKeys(null)
            .build();
    var request =
        DescribeConfigsRequest.builder().resources(List.of(resource)).includeSynonyms(true).build();
    var result =
        cluster
            .atAny(
                what,
                VersionedRequest.of(
                    ApiKey.DESCRIBE_CONFIGS,
                    ApiKey.DESCRIBE_CONFIGS.highestStableVersion(),
                    request),
                DescribeConfigsResponse.class,
                answer -> ErrorCode.forCode(answer.results().getFirst().errorCode()))
            .results()
            .getFirst();
    ClientException.Refused.ensureDone(what, result.errorCode(), result.errorMessage());
    out.println((showsAll ? "All" : "Dynamic") + " configs for topic " + topic + " are:");
    result.configs().stream()
        .filter(setting -> showsAll || setting.configSource() == TOPIC_SOURCE)
        .sorted(Comparator.comparing(setting -> setting.name()))
        .forEach(
            setting ->
                out.printf(
                    "  %s=%s sensitive=%s synonyms={%s}%n",
                    setting.name(),
                    setting.value(),
                    setting.isSensitive(),
                    setting.synonyms().stream()
                        .map(
                            each ->
                                SOURCES.get(each.source()) + ":" + each.name() + "=" + each.value())
                        .collect(Collectors.joining(", "))));
  }
}
