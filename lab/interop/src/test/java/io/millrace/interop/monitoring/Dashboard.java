package io.millrace.interop.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A dashboard of Grafana, and the queries that Grafana would make for it.
record Dashboard(JsonNode json) {
  private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");
  private static final Pattern LABEL_VALUES = Pattern.compile("label_values\\((.+), (\\w+)\\)");
  private static final Pattern IN_LEGEND = Pattern.compile("\\{\\{(\\w+)}}");

  /// A query of a panel.
  ///
  /// @param labels those that its legend shows
  record Query(String panel, String expression, boolean isInstant, List<String> labels) {}

  /// A variable whose values are those of a label.
  ///
  /// @param all what stands for all values; empty if only one can be chosen
  record Variable(String name, String selector, String label, String all) {}

  static Dashboard read(Path file) throws IOException {
    return new Dashboard(new ObjectMapper().readTree(file.toFile()));
  }

  /// The rows and panels, with those in collapsed rows.
  List<JsonNode> panels() {
    return json.path("panels")
        .valueStream()
        .flatMap(panel -> Stream.concat(Stream.of(panel), panel.path("panels").valueStream()))
        .toList();
  }

  List<Query> queries() {
    return panels().stream()
        .flatMap(panel -> panel.path("targets").valueStream().map(target -> query(panel, target)))
        .toList();
  }

  private static Query query(JsonNode panel, JsonNode target) {
    return new Query(
        panel.path("title").asText(),
        target.path("expr").asText(),
        target.path("instant").asBoolean(),
        IN_LEGEND
            .matcher(target.path("legendFormat").asText())
            .results()
            .map(each -> each.group(1))
            .toList());
  }

  /// The variables that ask Prometheus. Each may use those before it.
  List<Variable> variables() {
    return json.at("/templating/list")
        .valueStream()
        .filter(each -> each.path("type").asText().equals("query"))
        .map(
            each -> {
              Matcher query = LABEL_VALUES.matcher(each.at("/query/query").asText());
              assertThat(query.matches()).as(each.toString()).isTrue();
              return new Variable(
                  each.path("name").asText(),
                  query.group(1),
                  query.group(2),
                  each.path("allValue").asText());
            })
        .toList();
  }

  /// Asks for the values of all variables, and returns the text that replaces each. It is empty for
  /// a variable without values.
  ///
  /// @param isAll whether the user has chosen "All", or else has ticked every value
  Map<String, String> choose(Prometheus prometheus, boolean isAll) throws Exception {
    // Four times the queries' minimal step.
    Map<String, String> chosen = new LinkedHashMap<>(Map.of("__rate_interval", "2m"));
    for (Variable variable : variables()) {
      List<String> values =
          prometheus.labelValues(expand(variable.selector, chosen), variable.label);
      boolean usesAll = isAll && !values.isEmpty() && !variable.all.isEmpty();
      chosen.put(variable.name, usesAll ? variable.all : String.join("|", values));
    }
    return chosen;
  }

  static String expand(String expression, Map<String, String> chosen) {
    return VARIABLE
        .matcher(expression)
        .replaceAll(
            name -> {
              assertThat(chosen).as(expression).containsKey(name.group(1));
              return Matcher.quoteReplacement(chosen.getOrDefault(name.group(1), ""));
            });
  }
}
