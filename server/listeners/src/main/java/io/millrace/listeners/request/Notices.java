package io.millrace.listeners.request;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs client errors with a rate limit, because clients retry constantly and some are hostile.
/// Each kind of error gets one line a minute, which says how often it occurred since the previous
/// line.
public final class Notices {
  private static final Logger LOG = LoggerFactory.getLogger(Notices.class);
  private static final Duration REST = Duration.ofMinutes(1);

  /// A client that provokes ever new kinds of errors must not exhaust memory.
  private static final int MAX_KINDS = 1000;

  private final Clock clock;
  private final Logger logger;
  private final Map<String, Kind> kinds = new ConcurrentHashMap<>();

  private record Kind(Deadline next, AtomicInteger more) {}

  public Notices(Clock clock) {
    this(clock, LOG);
  }

  /// Notices under another logger, which has a level of its own.
  public Notices(Clock clock, Logger logger) {
    this.clock = clock;
    this.logger = logger;
  }

  /// Logs a line, unless one of its kind was logged a moment ago.
  ///
  /// @param kind what such lines have in common, such as the address of the client and the reason
  public void log(String kind, String line) {
    @Nullable Kind before = kinds.get(kind);
    if (before != null && !clock.isPast(before.next())) {
      before.more().incrementAndGet();
      return;
    }
    if (kinds.size() >= MAX_KINDS) {
      kinds.values().removeIf(each -> clock.isPast(each.next()));
    }
    if (kinds.size() < MAX_KINDS || before != null) {
      kinds.put(kind, new Kind(clock.deadlineIn(REST), new AtomicInteger()));
      int more = before == null ? 0 : before.more().get();
      logger.info("{}{}", line, more == 0 ? "" : " (and " + more + " times before)");
    }
  }
}
