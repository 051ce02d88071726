package io.millrace.scenarios.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.WireClient;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.ConfigDefinition;
import io.millrace.metadata.config.ConfigTable;
import io.millrace.metadata.config.OtherConfigs;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsRequest;
import io.millrace.protocol.message.ApiVersionsResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generates `docs/settings.md` and `docs/apis.md`, and fails if they are out of date.
/// `-Dpages=update` rewrites them.
final class ReferencePagesTest {
  private static final Path DOCS = Path.of("../../docs");
  private static final Path TABLES = Path.of("../../server/metadata/src/main/settings");

  /// Kafka's API keys are far below this.
  private static final int FIRST_OWN_API = 1000;

  private static void check(String page, CharSequence expected) throws IOException {
    if ("update".equals(System.getProperty("pages"))) {
      Files.writeString(DOCS.resolve(page), expected);
    }
    assertThat(Files.readString(DOCS.resolve(page)))
        .as("docs/%s; rewrite it with -Dpages=update", page)
        .isEqualTo(expected.toString());
  }

  @Test
  void theSettingsPageIsCurrent() throws IOException {
    StringBuilder page =
        new StringBuilder(
            """
        <!-- Generated from the tables of settings: see CONTRIBUTING.md. -->

        # Settings

        These are all settings that have an effect. Those that Kafka has too have the same names.
        [configuration.md](configuration.md) says how to set them, and lists the settings of Kafka that are
        accepted [without effect](configuration.md#settings-without-effect).

        ## Broker

        A broker reads these from `server.properties` and `--set`. Those marked *per broker* or
        *cluster-wide* can also [change while it runs](configuration.md#changes-while-a-broker-runs).
        """);
    table(page, BrokerConfigs.table(), "broker");
    page.append(
        """

        ## Topic

        Set these with `bin/millrace topic create -c` or `bin/millrace topic set`.
        """);
    table(page, TopicConfigs.table(), "topic");
    page.append(
        """

        ## Consumer group

        Set these with `kafka-configs.sh --entity-type groups`.
        """);
    table(page, OtherConfigs.group(), "group");
    page.append(
        """

        ## Client metrics

        Set these with `kafka-client-metrics.sh`.
        """);
    table(page, OtherConfigs.clientMetrics(), "client-metrics");
    check("settings.md", page);
  }

  private static void table(StringBuilder page, ConfigTable table, String file) throws IOException {
    page.append("\n| setting | default | values | description |\n|---|---|---|---|\n");
    for (String line : Files.readAllLines(TABLES.resolve(file + ".txt"))) {
      String[] columns = line.split(" *\\| *", -1);
      ConfigDefinition setting = table.get(columns[0]);
      if (setting.hasEffect() && !setting.isInternal()) {
        page.append(
            "| `%s`%s | %s | %s | %s |\n"
                .formatted(
                    setting.name(),
                    updateMode(columns[4]),
                    defaultOf(setting),
                    values(setting, columns[3]),
                    description(setting)));
      }
    }
  }

  private static String updateMode(String traits) {
    return traits.contains("local-only")
        ? ""
        : traits.contains("per-broker")
            ? " *per broker*"
            : traits.contains("cluster-wide") ? " *cluster-wide*" : "";
  }

  private static String defaultOf(ConfigDefinition setting) {
    return setting
        .defaultText()
        .filter(text -> !text.isEmpty())
        .map(text -> "`" + text + "`")
        .orElse("none");
  }

  private static String values(ConfigDefinition setting, String constraint) {
    if (constraint.matches("(any case |some )?of .*")) {
      return (constraint.startsWith("some") ? "a list of " : "")
          + "`"
          + constraint.replaceFirst(".*?of ", "").replace(", ", "`, `")
          + "`";
    }
    String type = setting.type().name().toLowerCase(Locale.ROOT);
    return constraint.matches("[>\\d-].*")
        ? type + ", " + constraint.replace(">= ", "at least ").replace("..", " to ")
        : type;
  }

  private static String description(ConfigDefinition setting) {
    String text = setting.about().replace("<", "&lt;").replace("*", "\\*");
    return setting.synonyms().stream()
        .map(ConfigDefinition.Synonym::name)
        .filter(name -> !name.equals(setting.name()))
        .findFirst()
        .map(name -> text + " The broker's `" + name + "` gives the default.")
        .orElse(text);
  }

  @Test
  void theApiPageIsCurrent(@TempDir Path directory) throws Exception {
    ApiVersionsResponse served;
    try (InProcessBroker broker = InProcessBroker.start(directory);
        WireClient client = new WireClient(broker.host(), broker.endpoint())) {
      served =
          client.call(
              ApiVersionsResponse.class,
              ApiKey.API_VERSIONS,
              0,
              ApiVersionsRequest.builder().build());
    }
    List<Short> ids =
        new ArrayList<>(
            List.of(ApiKey.GET_TELEMETRY_SUBSCRIPTIONS.id(), ApiKey.PUSH_TELEMETRY.id()));
    served.apiKeys().forEach(api -> ids.add(api.apiKey()));
    StringBuilder page =
        new StringBuilder(
            """
        <!-- Generated from a broker's ApiVersions response: see CONTRIBUTING.md. -->

        # Supported APIs

        A broker serves these APIs of the Kafka protocol, in the same versions as Kafka 4.4. Like Kafka, it
        announces Produce from version 0 for old versions of librdkafka, but does not serve versions 0 to 2.
        The two telemetry APIs are announced only while a client metrics subscription exists.
        """);
    apis(page, api -> ids.contains(api.id()) && api.id() < FIRST_OWN_API);
    page.append(
        """

        ## Not supported

        A broker of Kafka 4.4 also serves these. Millrace does not announce them.
        """);
    apis(
        page,
        api ->
            !ids.contains(api.id())
                && api.id() < FIRST_OWN_API
                && api.listeners().contains(ApiKey.Listener.BROKER));
    page.append(
        """

        ## Millrace's own

        Commands, the console and other nodes use these, for what Kafka has no API for.
        """);
    apis(page, api -> ids.contains(api.id()) && api.id() >= FIRST_OWN_API);
    check("apis.md", page);
  }

  private static void apis(StringBuilder page, Predicate<ApiKey> wanted) {
    page.append("\n| API | key | versions |\n|---|---:|---|\n");
    for (ApiKey api : ApiKey.values()) {
      if (wanted.test(api) && api.highestStableVersion() >= api.lowestVersion()) {
        String name =
            Stream.of(api.name().split("_", -1))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
        String versions =
            api.lowestVersion()
                + (api.highestStableVersion() > api.lowestVersion()
                    ? " to " + api.highestStableVersion()
                    : "");
        page.append("| %s | %d | %s |\n".formatted(name, api.id(), versions));
      }
    }
  }
}
