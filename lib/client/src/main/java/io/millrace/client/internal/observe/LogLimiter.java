package io.millrace.client.internal.observe;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Rate-limits the log: each cause is logged once a minute per subject. A cause that affects many
/// subjects, such as all partitions of a broker, gets ten lines a minute.
final class LogLimiter {
  static final int MAX_SUBJECTS = 10;

  private static final Duration WINDOW = Duration.ofMinutes(1);
  private static final int MAX_CAUSES = 256;

  /// @param repetitions the number of events of this cause suppressed since the last line
  /// @param isFirst whether this is the cause's first line, so its stack trace is useful
  record Permit(long repetitions, boolean isFirst) {}

  private static final class Cause {
    final Set<String> subjects = new HashSet<>();
    @Nullable Deadline windowEnd;
    long repetitions;
  }

  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final LinkedHashMap<String, Cause> causes = new LinkedHashMap<>(16, 0.75f, true);

  LogLimiter(Clock clock) {
    this.clock = clock;
  }

  /// Returns null if the event is suppressed.
  @Nullable Permit admit(String causeName, String subject) {
    lock.lock();
    try {
      Cause cause = causes.computeIfAbsent(causeName, name -> new Cause());
      if (causes.size() > MAX_CAUSES) {
        causes.pollFirstEntry();
      }
      Deadline end = cause.windowEnd;
      if (end == null || clock.isPast(end)) {
        cause.windowEnd = clock.deadlineIn(WINDOW);
        cause.subjects.clear();
      }
      if (cause.subjects.size() >= MAX_SUBJECTS || !cause.subjects.add(subject)) {
        cause.repetitions++;
        return null;
      }
      Permit permit = new Permit(cause.repetitions, end == null);
      cause.repetitions = 0;
      return permit;
    } finally {
      lock.unlock();
    }
  }
}
