package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.text.Trouble;
import io.millrace.ops.check.Check;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks, alerts and error messages point to headings of the manual that exist.
final class ManualPointersTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern POINTER = Pattern.compile("docs/[\\w-]+\\.md#[\\w-]+");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
  private static final Pattern ALERT = Pattern.compile("(?m)^ +- alert: .*(\n {8}.*)*");

  @Test
  void everyCheckHasItsEntry() throws IOException {
    assertExist(Stream.of(Check.values()).map(Check::docs).toList());
  }

  @Test
  void everyTroubleHasItsEntry() throws IOException {
    assertExist(Stream.of(Trouble.values()).map(Trouble::docs).toList());
  }

  @Test
  void everyAlertPointsToAnEntry() throws IOException {
    List<String> alerts = all(ALERT, Files.readString(ROOT.resolve("docs/observability.md")));
    assertThat(alerts).isNotEmpty();
    for (String alert : alerts) {
      assertThat(alert).contains("runbook: docs/troubleshooting.md#");
      assertExist(all(POINTER, alert));
    }
  }

  @Test
  void pointersInMessagesExist() throws IOException {
    List<Path> modules = new ArrayList<>(List.of(ROOT.resolve("cli")));
    for (String folder : List.of("server", "lib")) {
      try (Stream<Path> listed = Files.list(ROOT.resolve(folder))) {
        modules.addAll(listed.filter(each -> Files.exists(each.resolve("src/main"))).toList());
      }
    }
    List<String> pointers = new ArrayList<>();
    for (Path module : modules) {
      try (Stream<Path> files = Files.walk(module.resolve("src/main"))) {
        for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
          pointers.addAll(all(POINTER, Files.readString(file)));
        }
      }
    }
    assertExist(pointers);
  }

  private static List<String> all(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group).toList();
  }

  private static void assertExist(List<String> pointers) throws IOException {
    assertThat(pointers).isNotEmpty();
    for (String pointer : pointers) {
      String[] parts = pointer.split("#", 2);
      assertThat(HEADING.matcher(Files.readString(ROOT.resolve(parts[0]))).results())
          .map(heading -> anchorOf(heading.group(1)))
          .as(pointer)
          .contains(parts[1]);
    }
  }

  /// Returns the anchor that GitHub generates for a heading.
  private static String anchorOf(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
  }
}
