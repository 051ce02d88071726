package io.millrace.client.cluster;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.RetryTracker;
import io.millrace.connection.PoolClosedException;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.security.sasl.LoginException;
import io.millrace.security.tls.TlsException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Tracks the retries of one operation, with exponential backoff and jitter, until a deadline.
public final class Attempts {
  private static final long FIRST_WAIT_MS = 20;
  private static final long LONGEST_WAIT_MS = 1000;

  private final Host host;
  private final Deadline deadline;
  private final String what;
  private final RetryTracker trouble;
  private int failures;
  private boolean mayHaveHappened;

  /// @param what the operation, for error messages, such as "creating topic x"
  Attempts(Host host, Deadline deadline, String what, RetryTracker trouble) {
    this.trouble = trouble;
    this.host = host;
    this.deadline = deadline;
    this.what = what;
  }

  /// Records that a failed attempt may have taken effect.
  public void noteUnknownOutcome() {
    mayHaveHappened = true;
  }

  /// Records that the last attempt got a response.
  public void succeed() {
    trouble.end();
  }

  boolean mayHaveHappened() {
    return mayHaveHappened;
  }

  /// Backs off before the next attempt.
  ///
  /// @param reason why the last attempt failed
  /// @throws ClientException.TimedOut if no time is left for another attempt
  /// @throws ClientException.Refused if authentication or the TLS handshake failed
  /// @throws ClientException.Closed if the client was closed
  public void waitAfter(String reason, @Nullable Throwable cause) {
    ClientException lockout = lockout(what, cause);
    if (lockout != null) {
      throw lockout;
    }
    Duration wait = waitAfter(host, failures++);
    if (deadline.remainingNanos(host.clock().nanos()) <= wait.toNanos()) {
      throw new ClientException.TimedOut(
          what + " did not succeed in time: " + reason, mayHaveHappened, cause);
    }
    trouble.retry(reason, cause);
    try {
      host.clock().sleep(wait);
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted(what);
    }
  }

  /// Returns the exception to throw if the client was closed, authentication failed, or TLS could
  /// not verify the cluster; null for other failures. Retrying would not help, and some clusters
  /// lock users out for it.
  static @Nullable ClientException lockout(String what, @Nullable Throwable cause) {
    if (cause instanceof PoolClosedException) {
      return new ClientException.Closed("the client was closed");
    }
    return cause instanceof LoginException || cause instanceof TlsException
        ? ClientException.Refused.because(
            what, ErrorCode.SASL_AUTHENTICATION_FAILED, cause.getMessage())
        : null;
  }

  /// Returns the backoff, given the number of earlier failures.
  public static Duration waitAfter(Host host, int failures) {
    long longest = Math.min(LONGEST_WAIT_MS, FIRST_WAIT_MS << Math.min(failures, 10));
    return Duration.ofMillis(longest / 2 + host.entropy().nextInt((int) longest));
  }
}
