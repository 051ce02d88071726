package io.millrace.runner;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.HotSpotDiagnosticMXBean.ThreadDumpFormat;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.opentest4j.TestAbortedException;

/// Runs test classes with the JUnit of their module, which may be as old as 5.10.
public final class TestJvm implements TestExecutionListener {
  /// The exit code after a failed test, in case the file of events is lost or replaced.
  static final int TEST_FAILED = 86;

  private final PrintStream events;

  /// Some tests replace `System.out` for a while.
  private final PrintStream log = System.out;

  private final Map<String, Long> starts = new ConcurrentHashMap<>();

  /// The ids of the factories and containers that have made a test.
  private final Set<String> parents = ConcurrentHashMap.newKeySet();

  private volatile int verdict;

  private TestJvm(PrintStream events) {
    this.events = events;
  }

  /// The arguments are the file for the [TestEvent]s, a tag expression, [TestPattern]s, and the
  /// classes.
  public static void main(String[] arguments) {
    int exitCode = 1;
    try (PrintStream events = new PrintStream(arguments[0], StandardCharsets.UTF_8)) {
      var request =
          LauncherDiscoveryRequestBuilder.request()
              .selectors(Stream.of(arguments).skip(3).map(DiscoverySelectors::selectClass).toList())
              .filters(
                  TagFilter.includeTags(arguments[1]),
                  methodFilter(TestPattern.parse(arguments[2])))
              .build();
      TestJvm listener = new TestJvm(events);
      Thread.setDefaultUncaughtExceptionHandler(listener::threadEnded);
      Watchdog watchdog = new Watchdog();
      watchdog.start(listener::hang);
      LauncherFactory.create().execute(request, listener, watchdog);
      listener.write(TestEvent.Kind.END, 0, "");
      exitCode = events.checkError() ? 1 : listener.verdict;
    } catch (IOException | RuntimeException | Error e) {
      System.err.println(stackTrace(e));
    } finally {
      // Tests may have left threads behind.
      System.exit(exitCode);
    }
  }

  private static PostDiscoveryFilter methodFilter(List<TestPattern> patterns) {
    return test ->
        FilterResult.includedIf(
            !(test.getSource().orElse(null) instanceof MethodSource method)
                || patterns.stream()
                    .anyMatch(each -> each.matches(method.getClassName(), method.getMethodName())));
  }

  @Override
  public void dynamicTestRegistered(TestIdentifier test) {
    test.getParentId().ifPresent(parents::add);
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    starts.put(test.getUniqueId(), System.nanoTime());
    if (test.isTest()) {
      log.println("--- " + name(test));
    }
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    write(TestEvent.Kind.SKIPPED, 0, name(test) + ": " + reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    failOnException(name(test), () -> judge(test, result));
  }

  /// JUnit only logs what a listener throws, and the JVM ignores it in a handler. The methods of a
  /// test's exception can throw anything.
  private void failOnException(String name, Runnable judgement) {
    try {
      judgement.run();
    } catch (Throwable e) {
      fail(0, name, "Its result cannot be printed: " + e.getClass().getName());
    }
  }

  private void judge(TestIdentifier test, TestExecutionResult result) {
    long now = System.nanoTime();
    long millis = (now - starts.getOrDefault(test.getUniqueId(), now)) / 1_000_000;
    switch (result.getStatus()) {
      case SUCCESSFUL -> {
        if (test.isTest()) {
          write(TestEvent.Kind.PASSED, millis, name(test));
        } else if (test.getSource().orElse(null) instanceof ClassSource) {
          write(TestEvent.Kind.CLASS, millis, name(test));
        } else if (test.getParentId().isPresent() && !parents.contains(test.getUniqueId())) {
          fail(millis, name(test), "It has made no tests");
        }
      }
      case ABORTED -> {
        Throwable reason = result.getThrowable().orElseGet(Throwable::new);
        if (hidesFailure(reason, Collections.newSetFromMap(new IdentityHashMap<>()))) {
          fail(millis, name(test), stackTrace(reason));
        } else {
          executionSkipped(test, Objects.requireNonNullElse(reason.getMessage(), ""));
        }
      }
      case FAILED ->
          fail(millis, name(test), result.getThrowable().map(TestJvm::stackTrace).orElse(""));
    }
  }

  private void hang(List<TestIdentifier> tests) {
    printThreads();
    String reason =
        "It hangs: no test has begun or ended for %d s beyond its timeout. The log shows the threads"
            .formatted(Watchdog.GRACE.toSeconds());
    tests.forEach(test -> fail(0, name(test), reason));
    // A shutdown hook may wait for what hangs.
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    Runtime.getRuntime().halt(TEST_FAILED);
  }

  /// `Thread.getAllStackTraces` would leave out the virtual threads.
  private void printThreads() {
    try {
      Path file = Files.createTempFile("threads", ".txt");
      Files.delete(file);
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
          .dumpThreads(file.toAbsolutePath().toString(), ThreadDumpFormat.TEXT_PLAIN);
      log.println(Files.readString(file));
      Files.delete(file);
    } catch (IOException e) {
      log.println("The threads cannot be printed: " + e);
    }
  }

  /// JUnit does not see an assertion that fails in a thread that a test has started. Other
  /// exceptions are only logged, because threads of clients end with them when a broker is killed.
  private void threadEnded(Thread thread, Throwable failure) {
    String name = "thread '" + thread.getName() + "'";
    failOnException(
        name,
        () -> {
          if (hasAssertion(failure, Collections.newSetFromMap(new IdentityHashMap<>()))) {
            fail(0, name, stackTrace(failure));
          } else {
            System.err.println("Exception in " + name + " " + stackTrace(failure));
          }
        });
  }

  /// The cause of an abort does not count: AssertJ puts the unmet assumption there.
  private static boolean hidesFailure(Throwable abort, Set<Throwable> seen) {
    return seen.add(abort)
        && Stream.of(abort.getSuppressed())
            .anyMatch(each -> !(each instanceof TestAbortedException) || hidesFailure(each, seen));
  }

  /// @param seen needed because causes can form a cycle
  private static boolean hasAssertion(Throwable failure, Set<Throwable> seen) {
    return failure instanceof AssertionError
        || (seen.add(failure)
            && Stream.concat(
                    Stream.ofNullable(failure.getCause()), Stream.of(failure.getSuppressed()))
                .anyMatch(each -> hasAssertion(each, seen)));
  }

  private void fail(long millis, String name, String stackTrace) {
    verdict = TEST_FAILED;
    write(TestEvent.Kind.FAILED, millis, name + "\n" + stackTrace);
    log.println("--- FAILED " + name + "\n" + stackTrace);
  }

  @Override
  public void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
    entry
        .getKeyValuePairs()
        .forEach((key, value) -> write(TestEvent.Kind.REPORT, 0, key + ": " + value));
  }

  private void write(TestEvent.Kind kind, long millis, String text) {
    events.print(new TestEvent(kind, millis, text).toLine());
    events.flush();
  }

  private static String name(TestIdentifier test) {
    String shown = test.getDisplayName();
    if (test.getSource().orElse(null) instanceof MethodSource method) {
      String name = method.getClassName().replaceFirst(".*\\.", "") + "#" + method.getMethodName();
      return shown.startsWith(method.getMethodName() + "(") ? name : name + " " + shown;
    }
    return shown;
  }

  private static String stackTrace(Throwable failure) {
    StringWriter text = new StringWriter();
    try {
      failure.printStackTrace(new PrintWriter(text));
    } catch (RuntimeException | StackOverflowError e) {
      text.append(failure.getClass().getName()).append(" cannot be printed: ").append(e.toString());
    }
    return text.toString();
  }
}
