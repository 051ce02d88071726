package io.millrace.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks the list of settings without effect in `docs/configuration.md` against the tables.
class DocumentedSettingsTest {
  private static final Path PAGE = Path.of("../..", "docs", "configuration.md");
  private static final Pattern NAME = Pattern.compile("`([^`]+)`");

  /// The names in the first column of the list; `*` stands for any text.
  private static List<Pattern> documented() throws IOException {
    String page = Files.readString(PAGE);
    List<Pattern> names = new ArrayList<>();
    page.substring(page.indexOf("## Settings without effect"))
        .lines()
        .filter(line -> line.startsWith("| `"))
        .map(line -> line.split("\\|", -1)[1])
        .flatMap(column -> NAME.matcher(column).results())
        .map((MatchResult name) -> name.group(1))
        .forEach(name -> names.add(pattern(name)));
    return names;
  }

  private static Pattern pattern(String name) {
    return Pattern.compile(name.replace(".", "\\.").replace("*", ".*"));
  }

  private static boolean isDocumented(String name, List<Pattern> documented) {
    return documented.stream().anyMatch(each -> each.matcher(name).matches());
  }

  @Test
  void everySettingInTheListIsWithoutEffect() throws IOException {
    for (Pattern name : documented()) {
      List<ConfigDefinition> meant =
          BrokerConfigs.table().keys().stream()
              .filter(definition -> name.matcher(definition.name()).matches())
              .toList();
      assertThat(meant).as(name.pattern()).isNotEmpty();
      assertThat(meant).as(name.pattern()).noneMatch(ConfigDefinition::hasEffect);
    }
  }

  /// Unsupported security settings are refused, and have their own list. Settings that exist only
  /// for Kafka's tests are not documented.
  @Test
  void everySettingWithoutEffectIsInTheList() throws IOException {
    List<Pattern> documented = documented();
    List<String> missing = new ArrayList<>();
    for (ConfigDefinition definition : BrokerConfigs.table().keys()) {
      boolean asksForProtection = Protection.validationError(definition.name(), "x").isPresent();
      if (!definition.hasEffect()
          && !definition.isInternal()
          && !asksForProtection
          && !isDocumented(definition.name(), documented)) {
        missing.add(definition.name());
      }
    }
    for (ConfigDefinition definition : TopicConfigs.table().keys()) {
      boolean isBrokersDocumented =
          definition.synonyms().stream()
              .anyMatch(synonym -> isDocumented(synonym.name(), documented));
      if (!definition.hasEffect()
          && !isBrokersDocumented
          && !isDocumented(definition.name(), documented)) {
        missing.add("of a topic: " + definition.name());
      }
    }
    assertThat(missing).isEmpty();
  }
}
