package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Net;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A page of metrics, parsed strictly by Prometheus's text format: the type comes before the
/// samples, the samples of a metric follow each other, and each is there once.
record MetricsPage(Map<String, Double> samples) {
  private static final String NAME = "[a-z_][a-z0-9_]*";
  private static final Pattern TYPE =
      Pattern.compile("# TYPE (" + NAME + ") (counter|gauge|summary)");
  private static final String LABEL = "[a-zA-Z_]+=\"(?:[^\"\\\\\n]|\\\\[\\\\n\"])*+\"";
  private static final Pattern SAMPLE =
      Pattern.compile(
          "("
              + NAME
              + ")((?:\\{"
              + LABEL
              + "(?:,"
              + LABEL
              + ")*})?) (NaN|-?[0-9.]+(?:E-?[0-9]+)?)");

  static MetricsPage of(InProcessBroker broker) throws IOException, InterruptedException {
    HttpResponse<String> response = get(broker.web().getFirst(), "/metrics");
    assertThat(response.statusCode()).isEqualTo(200);
    return parse(response.body());
  }

  static HttpResponse<String> get(Net.Endpoint web, String path)
      throws IOException, InterruptedException {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(
          HttpRequest.newBuilder(URI.create("http://" + web + path)).build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  static MetricsPage parse(String text) {
    Map<String, Double> samples = new TreeMap<>();
    Set<String> types = new HashSet<>();
    String current = "";
    assertThat(text).endsWith("\n");
    for (String line : text.lines().toList()) {
      Matcher type = TYPE.matcher(line);
      if (type.matches()) {
        current = type.group(1);
        assertThat(types.add(current)).as(line).isTrue();
      } else if (!line.startsWith("# HELP ")) {
        Matcher sample = SAMPLE.matcher(line);
        assertThat(sample.matches()).as(line).isTrue();
        assertThat(sample.group(1).replaceFirst("_(sum|count)$", ""))
            .as(line)
            .isEqualTo(current.replaceFirst("_(sum|count)$", ""));
        assertThat(samples.put(sample.group(1) + sample.group(2), number(sample.group(3))))
            .as(line)
            .isNull();
      }
    }
    return new MetricsPage(samples);
  }

  private static double number(String text) {
    return Double.parseDouble(text);
  }

  /// The value of a sample, as `name{label="value"}`; it has to be there.
  double value(String sample) {
    Double found = samples.get(sample);
    assertThat(found).as(sample).isNotNull();
    return found == null ? Double.NaN : found;
  }
}
