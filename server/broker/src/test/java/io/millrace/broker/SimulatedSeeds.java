package io.millrace.broker;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs seeds, and makes those that fail easy to run again.
public final class SimulatedSeeds {
  /// Enough for a nightly run; for a shorter one, run fewer seeds.
  public static final int LIMIT_SECONDS = 12 * 3600;

  /// More seeds than this are run by several JVMs in parallel.
  private static final int MAX_HERE = 100;

  /// How many of each JVM's seeds are also run by another, for comparison.
  private static final int COMPARED = 20;

  /// JVMs that salt their hashes, compile and collect differently: nothing of that may change a
  /// run.
  private static final List<List<String>> FLAGS =
      List.of(
          List.of("-XX:+UseSerialGC", "-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=2"),
          List.of("-XX:+UseParallelGC"));

  private static final Pattern PASSED = Pattern.compile("(\\d+) ([0-9a-f]+) .*");

  private SimulatedSeeds() {}

  /// The outcome of a seed.
  public record Result(long traceHash, String summary) {}

  /// Consecutive seeds; `last` is inclusive.
  private record Range(long first, long last) {
    /// From text such as `7` or `100-200`.
    static Range of(String text) {
      int dash = text.indexOf('-');
      return dash < 0
          ? new Range(Long.parseLong(text), Long.parseLong(text))
          : new Range(
              Long.parseLong(text.substring(0, dash)), Long.parseLong(text.substring(dash + 1)));
    }

    long count() {
      return last - first + 1;
    }

    /// Part `index` of `count` parts of about the same size.
    Range part(int index, int count) {
      return new Range(first + count() * index / count, first + count() * (index + 1) / count - 1);
    }

    Range start(int count) {
      return new Range(first, Math.min(last, first + count - 1));
    }

    @Override
    public String toString() {
      return first + "-" + last;
    }
  }

  /// Runs the seeds in the property `seeds`, or else the first `count`, and fails if any seed does.
  /// A few run in this JVM and show their log lines. Many run in separate JVMs, some of them in
  /// two, which must behave identically.
  public static void check(Class<?> program, int count, LongFunction<Result> run)
      throws InterruptedException {
    Range seeds = Range.of(System.getProperty("seeds", "0-" + (count - 1)));
    if (seeds.count() > MAX_HERE) {
      checkInJvms(program, seeds);
      return;
    }
    for (long seed = seeds.first; seed <= seeds.last; seed++) {
      var _ = run.apply(seed);
    }
  }

  private static void checkInJvms(Class<?> program, Range seeds) throws InterruptedException {
    int count = Math.max(2, Runtime.getRuntime().availableProcessors());
    List<SimulatedJvm> jvms = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Range compared = seeds.part((i + 1) % count, count).start(COMPARED);
      jvms.add(
          new SimulatedJvm(
              FLAGS.get(i % FLAGS.size()),
              null,
              program,
              List.of(seeds.part(i, count).toString(), compared.toString())));
    }
    List<String> failures = new ArrayList<>();
    TreeMap<Long, String> hashes = new TreeMap<>();
    for (List<String> lines : SimulatedJvm.runAll(jvms)) {
      for (String line : lines) {
        Matcher passed = PASSED.matcher(line);
        if (!passed.matches()) {
          failures.add(line);
          continue;
        }
        String other = hashes.put(Long.valueOf(passed.group(1)), passed.group(2));
        if (other != null && !other.equals(passed.group(2))) {
          failures.add("seed " + passed.group(1) + " does not do the same in every JVM");
        }
      }
    }
    if (!failures.isEmpty() || hashes.size() < seeds.count()) {
      throw new AssertionError(
          "%d of %d seeds passed%n%s"
              .formatted(hashes.size(), seeds.count(), String.join("\n", failures)));
    }
  }

  /// Each argument is a seed, or a range of seeds such as `100-200`. Prints a line for each that
  /// passes, and what is wrong with the others.
  public static void run(String[] seeds, LongFunction<Result> run) {
    boolean isClean = true;
    for (String argument : seeds) {
      Range range = Range.of(argument);
      for (long seed = range.first; seed <= range.last; seed++) {
        try {
          Result result = run.apply(seed);
          System.out.println(
              seed + " " + Long.toHexString(result.traceHash()) + " " + result.summary());
        } catch (AssertionError e) {
          isClean = false;
          System.out.println(trace(e));
        }
      }
    }
    if (!isClean) {
      System.exit(1);
    }
  }

  /// The causes of a failure, the last one with where it happened.
  private static String trace(Throwable failure) {
    StringWriter text = new StringWriter();
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    text.append(String.valueOf(failure.getMessage())).append(System.lineSeparator());
    cause.printStackTrace(new PrintWriter(text, true));
    return text.toString();
  }

  /// Adds to a failure how to reproduce it.
  public static <T> T replayable(Class<?> test, long seed, Supplier<T> run) {
    try {
      return run.get();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          ("seed %d failed; run it again with%n  mvn -pl server/broker -am test -Dtest=%s -Dseeds=%d -Dlog"
                  + " -Dsurefire.failIfNoSpecifiedTests=false%n%s")
              .formatted(seed, test.getSimpleName(), seed, e.getMessage()),
          e);
    }
  }
}
