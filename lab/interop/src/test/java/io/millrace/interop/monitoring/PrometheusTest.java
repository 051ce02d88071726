package io.millrace.interop.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.bench.peer.Repository;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.Web;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/// A real Prometheus scrapes a cluster as `docs/observability.md` says. It runs every query of our
/// dashboard, and the alerts of that page.
@Tag("integrations")
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before all tests
final class PrometheusTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /// A metric's name, with the labels that select among its series.
  private static final Pattern SELECTOR =
      Pattern.compile("\\b((?:kafka|millrace|jvm|process)_\\w+|up\\b)(\\{[^}]*})?");

  private final Path root = Repository.find().root();
  private String manual;
  private Dashboard dashboard;
  private BusyCluster cluster;
  private Prometheus prometheus;

  @BeforeAll
  void start() throws Exception {
    manual = Files.readString(root.resolve("docs/observability.md"));
    dashboard = Dashboard.read(root.resolve("deploy/grafana/millrace.json"));
    Path folder = root.resolve("lab/interop/target/brokers/PrometheusTest");
    BrokerProcessExtension.deleteRecursively(folder);
    cluster = new BusyCluster(Files.createDirectories(folder));
    String targets =
        cluster.webs.stream()
            .map(web -> "127.0.0.1:" + web.port())
            .collect(Collectors.joining(", ", "[", "]"));
    prometheus =
        new Prometheus(
            folder,
            block("scrape_configs:").replaceFirst("\\[host1.*]", targets),
            block("groups:"));
    prometheus.awaitReady();
    cluster.start();
  }

  /// The first block of YAML in the manual that begins with this line.
  private String block(String line) {
    return Web.find("(?s)```yaml\n(" + line + "\n.*?)```", manual);
  }

  @AfterAll
  void stop() throws IOException {
    try (var _ = cluster;
        var _ = prometheus) {
      // Either is null if the start has failed before it.
    }
  }

  /// Keeps the cluster busy until a check has no complaints: a rate needs two scrapes.
  private void workUntilEmpty(Callable<List<String>> complaints) throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    List<String> found = complaints.call();
    while (!found.isEmpty() && System.nanoTime() - deadline < 0) {
      cluster.work();
      Thread.sleep(500);
      found = complaints.call();
    }
    assertThat(found).isEmpty();
  }

  @Test
  void everyQueryOfTheDashboardHasData() throws Exception {
    assertThat(dashboard.queries()).isNotEmpty().hasSameSizeAs(dashboard.json().findValues("expr"));

    workUntilEmpty(() -> withoutData(dashboard.choose(prometheus, true)));
    workUntilEmpty(() -> withoutData(dashboard.choose(prometheus, false)));
  }

  private List<String> withoutData(Map<String, String> chosen) throws Exception {
    List<String> complaints = new ArrayList<>();
    chosen.forEach(
        (name, value) -> {
          if (value.isEmpty()) {
            complaints.add("the variable " + name + " has no values");
          }
        });
    for (Dashboard.Query query : dashboard.queries()) {
      String expression = Dashboard.expand(query.expression(), chosen);
      List<JsonNode> series =
          query.isInstant() ? prometheus.query(expression) : prometheus.queryRange(expression);
      if (series.stream().noneMatch(PrometheusTest::hasNumber)) {
        complaints.add(query.panel() + " has no data: " + expression);
      }
      for (String label : query.labels()) {
        if (!series.stream().allMatch(each -> each.path("metric").has(label))) {
          complaints.add(query.panel() + " lacks the label " + label + ": " + expression);
        }
      }
    }
    return complaints;
  }

  /// A sample is a time and a text.
  private static boolean hasNumber(JsonNode series) {
    List<JsonNode> samples =
        series.has("value")
            ? List.of(series.path("value"))
            : series.path("values").valueStream().toList();
    return samples.stream().anyMatch(sample -> sample.path(1).asText().matches("-?\\d.*"));
  }

  @Test
  void everyAlertIsEvaluatedAndItsMetricsExist() throws Exception {
    assertThat(prometheus.rules()).hasSize(manual.split("- alert: ", -1).length - 1).isNotEmpty();

    workUntilEmpty(this::missingMetricsOfAlerts);
    for (JsonNode rule : prometheus.rules()) {
      // Some errors, such as an ambiguous match, need data.
      var _ = prometheus.query(rule.path("query").asText());
    }
    KafkaClients.await(
        "all rules are evaluated",
        () -> prometheus.rules().stream().noneMatch(rule -> health(rule).equals("unknown")));
    assertThat(prometheus.rules())
        .allSatisfy(rule -> assertThat(health(rule)).as(rule.toString()).isEqualTo("ok"));
  }

  private static String health(JsonNode rule) {
    return rule.path("health").asText();
  }

  private List<String> missingMetricsOfAlerts() throws Exception {
    List<String> missing = new ArrayList<>();
    for (JsonNode rule : prometheus.rules()) {
      List<String> selectors =
          SELECTOR.matcher(rule.path("query").asText()).results().map(MatchResult::group).toList();
      assertThat(selectors).as(rule.toString()).isNotEmpty();
      for (String selector : selectors) {
        if (prometheus.query(selector).isEmpty()) {
          missing.add(rule.path("name").asText() + ": " + selector);
        }
      }
    }
    return missing;
  }

  /// Two of the three nodes forward the call to the leader of the registry's topic.
  @Test
  void aForwardedCallOfTheRegistryCountsOnce() throws Exception {
    for (Web web : cluster.webs) {
      assertThat(web.call("PUT", "/config/s" + web.port(), "{'compatibility':'NONE'}"))
          .startsWith("200");
    }

    for (Web web : cluster.webs) {
      assertThat(web.get("/metrics"))
          .contains("\nmillrace_registry_calls_total{kind='configure',result='ok'} 1\n");
    }
  }

  /// Grafana hides panels that share an ID, and moves those that overlap.
  @Test
  void panelsHaveTheirOwnIdsAndPlaces() {
    assertThat(dashboard.panels()).map(panel -> panel.path("id").asInt()).doesNotHaveDuplicates();
    for (JsonNode panels : dashboard.json().findValues("panels")) {
      assertNoOverlap(panels);
      panels.forEach(row -> assertNoOverlap(row.path("panels")));
    }
  }

  private static void assertNoOverlap(JsonNode panels) {
    List<String> cells = new ArrayList<>();
    for (JsonNode panel : panels) {
      JsonNode place = panel.path("gridPos");
      for (int x = 0; x < place.path("w").asInt(); x++) {
        for (int y = 0; y < place.path("h").asInt(); y++) {
          cells.add((place.path("x").asInt() + x) + "," + (place.path("y").asInt() + y));
        }
      }
    }
    assertThat(cells).doesNotHaveDuplicates();
  }
}
