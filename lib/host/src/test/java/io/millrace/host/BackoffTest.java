package io.millrace.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
  private static final Backoff.Pauses PAUSES =
      new Backoff.Pauses(Duration.ofMillis(10), Duration.ofMillis(50));

  private final ManualClock clock = new ManualClock();
  private final List<String> lines = new ArrayList<>();
  private final Backoff backoff =
      new Backoff(
          clock,
          new Backoff.Log(
              line -> lines.add("debug " + line),
              line -> lines.add("info " + line),
              line -> lines.add("warning " + line)),
          "write",
          PAUSES);

  @Test
  void pausesDoubleUpToTheMaximumAndBeginAgainAfterASuccess() {
    assertThat(IntStream.range(0, 5).mapToObj(_ -> backoff.fail("busy").toMillis()))
        .containsExactly(10L, 20L, 40L, 50L, 50L);
    backoff.succeed();
    assertThat(backoff.fail("busy")).hasMillis(10);
    assertThat(PAUSES.after(Integer.MAX_VALUE)).hasMillis(50);
  }

  @Test
  void aShortFailureIsNoProblem() {
    backoff.fail("busy");
    backoff.succeed();
    clock.sleep(Duration.ofMinutes(1));
    backoff.fail("busy");

    assertThat(backoff.problem()).isNull();
    assertThat(lines).hasSize(2).containsOnly("debug Cannot write: busy. Retrying");
  }

  @Test
  void aLastingFailureIsReportedUntilItEndsAndWarnedOfEveryFiveMinutes() {
    backoff.fail("a");
    clock.sleep(Duration.ofSeconds(5));
    backoff.fail("b");
    backoff.fail("c");
    assertThat(backoff.problem()).isEqualTo("Cannot write: c");
    clock.sleep(Duration.ofMinutes(5));
    backoff.fail("d");
    backoff.succeed();

    assertThat(backoff.problem()).isNull();
    assertThat(lines)
        .containsExactly(
            "debug Cannot write: a. Retrying",
            "warning Cannot write: b. Retrying",
            "debug Cannot write: c. Retrying",
            "warning Cannot write: d. Retrying",
            "info Able to write again");
  }

  private static final class ManualClock implements Clock {
    private long nanos;

    @Override
    public long wallMs() {
      return nanos / 1_000_000;
    }

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public void sleep(Duration duration) {
      nanos += duration.toNanos();
    }

    @Override
    public boolean await(Lock lock, Condition condition, Deadline deadline) {
      throw new UnsupportedOperationException();
    }
  }
}
