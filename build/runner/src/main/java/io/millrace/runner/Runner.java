package io.millrace.runner;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;

/// Runs a part of `build/test` on compiled modules. Maven could run the tests too, but only in the
/// order of the dependencies, in which the longest ones come last.
public final class Runner {
  /// The exit code if all tests were skipped, or the time limit came before the end of any.
  private static final int NOTHING_RUN = 3;

  private Runner() {}

  /// The arguments are those of [Options]. The property `spent` has the seconds of the build.
  public static void main(String[] arguments)
      throws IOException, InterruptedException, ExecutionException {
    Instant began = Instant.now().minusSeconds(Long.getLong("spent", 0));
    System.exit(run(Path.of("").toAbsolutePath(), List.of(arguments), began, System.out));
  }

  /// Returns the exit code.
  static int run(Path root, List<String> arguments, Instant began, PrintStream out)
      throws IOException, InterruptedException, ExecutionException {
    try {
      Options options = Options.parse(arguments);
      List<Job> jobs = plan(Project.read(root, options.properties()), options);
      Report report = new Report(options.part(), root, out);
      List<Outcome> outcomes =
          Scheduler.run(jobs, parallelism(options), options.limit(), report::print);
      boolean hasPassed = outcomes.stream().noneMatch(Outcome::hasFailed);
      boolean haveAllEnded =
          outcomes.size() == jobs.size()
              && outcomes.stream().allMatch(each -> each.exitCode().isPresent());
      if (hasPassed
          && needsTests(options)
          && haveAllEnded
          && outcomes.stream().allMatch(each -> Report.tests(each) == 0)) {
        throw new UsageException(
            "no test of the part '%s' is selected. A test with a tag runs in the part of that name, as in 'build/test interop -Dtest=FailoverTest'"
                .formatted(options.part()));
      }
      if (hasPassed && needsTests(options) && haveAllEnded) {
        requireNamedTests(options, outcomes);
      }
      if (hasPassed
          && options.limit().isPresent()
          && outcomes.stream().allMatch(each -> Report.tests(each) == 0)) {
        out.println(
            "build/test: no test has ended within the time. Allow more, or look for a test that hangs");
        return NOTHING_RUN;
      }
      if (hasPassed
          && needsTests(options)
          && outcomes.stream().allMatch(each -> each.events(TestEvent.Kind.PASSED).isEmpty())) {
        out.println("build/test: all selected tests were skipped, for the reasons above");
        return NOTHING_RUN;
      }
      report.printTotals(outcomes, jobs.size(), hasPassed, Duration.between(began, Instant.now()));
      return hasPassed ? 0 : 1;
    } catch (UsageException e) {
      out.println("build/test: " + e.getMessage());
      return 2;
    }
  }

  /// A mistyped method, or a class of another part, must not pass beside the other items of
  /// `-Dtest`.
  private static void requireNamedTests(Options options, List<Outcome> outcomes) {
    List<TestPattern> items = TestPattern.parse(options.properties().getOrDefault("test", "*"));
    for (TestPattern pattern :
        items.stream().flatMap(each -> each.namedTests().stream()).toList()) {
      if (outcomes.stream()
          .flatMap(each -> each.events().stream())
          .map(event -> event.text().split("[#:\\s]", 3))
          .noneMatch(words -> words.length > 1 && pattern.matches(words[0], words[1]))) {
        throw new UsageException(
            "no test of the part '%s' matches -Dtest=%s".formatted(options.part(), pattern.text()));
      }
    }
  }

  private static List<Job> plan(Project project, Options options) throws IOException {
    Path logs =
        Files.createDirectories(project.root().resolve("target/test-logs/" + options.part()));
    List<Job> jobs = new ArrayList<>();
    if (!options.part().equals("checks")) {
      jobs.addAll(new TestJobs(project, options, logs).plan());
    }
    if (hasChecks(options)) {
      jobs.addAll(new CheckJobs(project, options, logs).plan());
    }
    return jobs;
  }

  private static boolean hasChecks(Options options) {
    return options.part().equals("checks") || options.part().equals("module");
  }

  /// Whether a run without any test shows a mistake in the selection.
  private static boolean needsTests(Options options) {
    return !hasChecks(options) || options.properties().containsKey("test");
  }

  /// The long tests only compute, while many others wait.
  private static int parallelism(Options options) {
    int processors = Runtime.getRuntime().availableProcessors();
    return options.part().equals("long") ? processors : processors + 1;
  }
}
