package io.millrace.interop.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.Web;
import io.millrace.nodes.FreePorts;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A Prometheus process that only this machine can reach.
final class Prometheus implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Web web = new Web(FreePorts.next());
  private final Path log;
  private final Process process;

  /// Starts one that scrapes every three seconds, which is also how long a scrape may take.
  ///
  /// @param scrapes the section `scrape_configs` of its configuration
  /// @param rules the text of a file of rules
  Prometheus(Path folder, String scrapes, String rules) throws IOException {
    Files.writeString(folder.resolve("rules.yml"), rules);
    Files.writeString(
        folder.resolve("prometheus.yml"),
        "global: {scrape_interval: 3s, evaluation_interval: 1s}\nrule_files: [rules.yml]\n"
            + scrapes);
    log = folder.resolve("prometheus.log");
    process =
        new ProcessBuilder(
                "prometheus",
                "--config.file=prometheus.yml",
                "--storage.tsdb.path=data",
                "--web.listen-address=127.0.0.1:" + web.port())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
  }

  /// Fails with the log if the process ends, as it does for a rule that it cannot parse.
  void awaitReady() throws Exception {
    KafkaClients.await(
        "Prometheus is ready",
        () -> {
          assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
          try {
            return web.get("/-/ready").startsWith("200");
          } catch (IOException e) {
            return false;
          }
        });
  }

  /// The series of an expression now.
  List<JsonNode> query(String expression) throws Exception {
    return api("query?query=" + URLEncoder.encode(expression, UTF_8))
        .path("result")
        .valueStream()
        .toList();
  }

  /// The series of an expression in the last minutes, as a chart asks for them.
  List<JsonNode> queryRange(String expression) throws Exception {
    long now = System.currentTimeMillis() / 1000;
    return api("query_range?step=30&start=%d&end=%d&query=%s"
            .formatted(now - 300, now, URLEncoder.encode(expression, UTF_8)))
        .path("result")
        .valueStream()
        .toList();
  }

  /// The values of a label among the series of a selector, as a variable asks for them.
  List<String> labelValues(String selector, String label) throws Exception {
    return api("label/" + label + "/values?match%5B%5D=" + URLEncoder.encode(selector, UTF_8))
        .valueStream()
        .map(JsonNode::asText)
        .toList();
  }

  List<JsonNode> rules() throws Exception {
    return api("rules")
        .path("groups")
        .valueStream()
        .flatMap(group -> group.path("rules").valueStream())
        .toList();
  }

  /// Returns the data of a call. Fails unless it has succeeded.
  private JsonNode api(String call) throws Exception {
    HttpResponse<String> response = web.send("GET", "/api/v1/" + call, "");
    assertThat(response.statusCode()).as("%s: %s", call, response.body()).isEqualTo(200);
    return JSON.readTree(response.body()).path("data");
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
