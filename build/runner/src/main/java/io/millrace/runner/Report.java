package io.millrace.runner;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Prints the results of a part.
record Report(String part, Path root, PrintStream out) {
  private static final int MAX_FAILURES = 10;
  private static final int FAILURE_LINES = 25;
  private static final int LOG_LINES = 80;
  private static final int MAX_COLUMNS = 500;
  private static final int QUICK_MILLIS = 2_000;
  private static final Pattern FOREIGN_FRAME =
      Pattern.compile("\\s+at (java\\.base|org\\.junit|io\\.millrace\\.runner\\.TestJvm).*");

  /// Prints a line for a job that has ended, and its failures.
  synchronized void print(Outcome outcome) {
    int tests = tests(outcome);
    out.printf(
        "%6s  %s%s%s%s%n",
        minutes(outcome.time()),
        outcome.job().name(),
        outcome.job().hasTests() ? ", " + tests + (tests == 1 ? " test" : " tests") : "",
        outcome.exitCode().isEmpty() ? ", stopped at the time limit" : "",
        outcome.hasFailed() ? ", FAILED: see " + root.relativize(outcome.job().log()) : "");
    outcome
        .events(TestEvent.Kind.REPORT)
        .forEach(each -> each.text().lines().forEach(this::indent));
    outcome
        .events(TestEvent.Kind.SKIPPED)
        .forEach(each -> indent("skipped " + each.text().replace('\n', ' ')));
    outcome.events(TestEvent.Kind.FAILED).stream()
        .limit(MAX_FAILURES)
        .flatMap(
            each ->
                each.text()
                    .lines()
                    .filter(FOREIGN_FRAME.asMatchPredicate().negate())
                    .limit(FAILURE_LINES))
        .forEach(this::indent);
    if (outcome.hasProcessFailed()) {
      printEnd(outcome.job().log());
      indent("The process has exited with code " + outcome.exitCode().getAsInt());
    }
  }

  private void printEnd(Path log) {
    try {
      List<String> lines =
          new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
      lines.stream().skip(Math.max(0, lines.size() - LOG_LINES)).forEach(this::indent);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void indent(String line) {
    out.println("        " + line.substring(0, Math.min(line.length(), MAX_COLUMNS)));
  }

  /// The number of tests that have passed, have failed or were skipped.
  static int tests(Outcome outcome) {
    return Stream.of(TestEvent.Kind.PASSED, TestEvent.Kind.FAILED, TestEvent.Kind.SKIPPED)
        .mapToInt(kind -> outcome.events(kind).size())
        .sum();
  }

  void printTotals(List<Outcome> outcomes, int planned, boolean hasPassed, Duration time) {
    if (part.equals("quick")) {
      printSlow(events(outcomes, TestEvent.Kind.PASSED));
    }
    out.printf("build/test: %s %s in %s", part, hasPassed ? "passed" : "FAILED", minutes(time));
    if (!part.equals("checks")) {
      out.printf(
          ", with %d tests, %d failed and %d skipped",
          outcomes.stream().mapToInt(Report::tests).sum(),
          events(outcomes, TestEvent.Kind.FAILED).size(),
          events(outcomes, TestEvent.Kind.SKIPPED).size());
    }
    long finished = outcomes.stream().filter(each -> each.exitCode().isPresent()).count();
    out.println(
        finished < planned
            ? "; %d of %d classes ran whole within the time".formatted(finished, planned)
            : "");
  }

  private void printSlow(List<TestEvent> tests) {
    List<TestEvent> slow =
        tests.stream()
            .filter(each -> each.millis() > QUICK_MILLIS)
            .sorted(Comparator.comparingLong(TestEvent::millis).reversed())
            .limit(10)
            .toList();
    if (!slow.isEmpty()) {
      out.printf("These took over %d ms. If they always do, tag them as slow:%n", QUICK_MILLIS);
      slow.forEach(each -> indent(each.millis() + " " + each.text()));
    }
  }

  private static List<TestEvent> events(List<Outcome> outcomes, TestEvent.Kind kind) {
    return outcomes.stream().flatMap(each -> each.events(kind).stream()).toList();
  }

  private static String minutes(Duration time) {
    return "%d:%02d".formatted(time.toMinutes(), time.toSecondsPart());
  }
}
