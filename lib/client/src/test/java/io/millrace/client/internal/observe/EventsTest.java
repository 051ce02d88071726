package io.millrace.client.internal.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.StoppedClock;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.observe.ClientListener;
import io.millrace.client.observe.Metric;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which events are logged, and which only reach the listener.
final class EventsTest {
  private final StoppedClock clock = new StoppedClock();
  private final List<ClientEvent> heard = new ArrayList<>();
  private final List<LogRecord> logged = new ArrayList<>();
  private final Observation observation =
      Observation.of(new Observers(true, heard::add, null), clock);
  private final Logger logger = Logger.getLogger("io.millrace.client");
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord line) {
          logged.add(line);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void captureTheLog() {
    logger.addHandler(handler);
    logger.setUseParentHandlers(false);
  }

  @AfterEach
  void releaseTheLog() {
    logger.removeHandler(handler);
    logger.setUseParentHandlers(true);
  }

  private void fail(String subject, Throwable cause) {
    observation.events().report(Kind.HANDLER_FAILED, subject, "failed", cause);
  }

  private List<String> lines() {
    return logged.stream().map(LogRecord::getMessage).toList();
  }

  @Test
  void aCauseIsLoggedWithItsStackOnceAndThenOnceAMinute() {
    for (int second = 0; second < 150; second++) {
      fail("a-0", new IOException("attempt " + second));
      clock.sleep(Duration.ofSeconds(1));
    }
    String repeated = "a-0: failed (59 similar events were not logged)";
    assertThat(lines()).containsExactly("a-0: failed", repeated, repeated);
    assertThat(logged).map(line -> line.getThrown() != null).containsExactly(true, false, false);
    assertThat(heard).hasSize(150).filteredOn(event -> event.level() == Level.WARNING).hasSize(3);
  }

  @Test
  void aCauseThatHitsManySubjectsIsBoundedAndHidesNoOtherCause() {
    for (int partition = 0; partition < 1000; partition++) {
      fail("a-" + partition, new IOException());
    }
    assertThat(logged).hasSize(LogLimiter.MAX_SUBJECTS);
    fail("a-999", new IllegalStateException());
    assertThat(logged.getLast().getThrown()).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aRecordCannotForgeALine() {
    observation.events().report(Kind.HANDLER_FAILED, "a-0", "x\nSEVERE: \u001b[2J", null);
    assertThat(lines()).containsExactly("a-0: x SEVERE:  [2J");
  }

  @Test
  void aListenerThatThrowsIsLoggedOnce() {
    ClientListener broken =
        _ -> {
          throw new AssertionError("broken");
        };
    Events events = new Events(new Observers(false, broken, null), clock);
    for (int i = 0; i < 5; i++) {
      events.report(Kind.COMMIT_FAILED, "group", "failed", null);
    }
    assertThat(lines()).containsExactly("the client's listener failed");
  }

  private void retryFor(RetryTracker trouble, int seconds) {
    for (int i = 0; i < seconds; i++) {
      trouble.retry("refused", null);
      clock.sleep(Duration.ofSeconds(1));
    }
    trouble.end();
  }

  @Test
  void retriesAreLoggedOnlyWhenTheyLast() {
    RetryTracker trouble = observation.retryTracker("sending");
    retryFor(trouble, 3);
    retryFor(trouble, 3);
    assertThat(logged).isEmpty();
    retryFor(trouble, 10);
    assertThat(lines())
        .containsExactly(
            "sending: failing for 3 s, and still retrying: refused",
            "sending: works again after 10 s");
    assertThat(observation.metrics().get(Metric.RETRIES)).isEqualTo(16);
  }
}
