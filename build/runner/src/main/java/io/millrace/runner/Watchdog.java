package io.millrace.runner;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Notices that the tests of a JVM hang: none has begun or ended for [#GRACE] beyond their own
/// `@Timeout`. That only interrupts, which ends no read from a socket.
final class Watchdog implements TestExecutionListener {
  static final Duration GRACE = Duration.ofSeconds(Long.getLong("millrace.hang.seconds", 20 * 60));

  private static final String TIMEOUT = "org.junit.jupiter.api.Timeout";

  /// The tests and containers that have begun, with their timeouts.
  private final Map<TestIdentifier, Duration> running = new ConcurrentHashMap<>();

  private volatile long lastEventNanos = System.nanoTime();

  /// @param onHang gets the tests that hang, or the classes that hang between their tests
  void start(Consumer<List<TestIdentifier>> onHang) {
    Thread.ofPlatform().daemon().name("watchdog").start(() -> onHang.accept(awaitHang()));
  }

  private List<TestIdentifier> awaitHang() {
    while (true) {
      Duration allowed =
          running.values().stream()
              .max(Comparator.naturalOrder())
              .orElse(Duration.ZERO)
              .plus(GRACE);
      if (Duration.ofNanos(System.nanoTime() - lastEventNanos).compareTo(allowed) > 0) {
        return running.keySet().stream().filter(this::isInnermost).toList();
      }
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
    }
  }

  private boolean isInnermost(TestIdentifier test) {
    return running.keySet().stream()
        .noneMatch(each -> each.getParentId().orElse("").equals(test.getUniqueId()));
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    running.put(test, timeout(test));
    lastEventNanos = System.nanoTime();
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    lastEventNanos = System.nanoTime();
    running.remove(test);
  }

  private static Duration timeout(TestIdentifier test) {
    AnnotatedElement element =
        switch (test.getSource().orElse(null)) {
          case MethodSource method -> method.getJavaMethod();
          case ClassSource type -> type.getJavaClass();
          case null, default -> Object.class;
        };
    return Stream.of(element.getAnnotations())
        .filter(each -> each.annotationType().getName().equals(TIMEOUT))
        .map(Watchdog::duration)
        .findFirst()
        .orElse(Duration.ZERO);
  }

  /// The runner is compiled without JUnit Jupiter.
  private static Duration duration(Annotation timeout) {
    try {
      long value = (Long) timeout.annotationType().getMethod("value").invoke(timeout);
      var unit = (TimeUnit) timeout.annotationType().getMethod("unit").invoke(timeout);
      return Duration.ofNanos(unit.toNanos(value));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + timeout, e);
    }
  }
}
