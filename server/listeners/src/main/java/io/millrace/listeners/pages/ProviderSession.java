package io.millrace.listeners.pages;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.listeners.login.OpenIdProvider;
import io.millrace.listeners.login.Principal;
import io.millrace.security.sasl.LoginException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A person for whom the provider vouches. It is asked again when the session is used, so an idle
/// one does not keep the provider's alive.
final class ProviderSession {
  private static final Logger LOG = LoggerFactory.getLogger(ProviderSession.class);

  /// A provider that does not answer ends no session for this long after a check was due.
  private static final Duration OUTAGE_LIMIT = Duration.ofHours(1);

  private static final Duration RETRY_PAUSE = Duration.ofMinutes(1);

  private final OpenIdProvider provider;
  private final Clock clock;

  /// Held during a refresh, because a refresh token may be valid only once.
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private OpenIdProvider.Grant grant;

  @GuardedBy("lock")
  private Deadline nextCheck;

  @GuardedBy("lock")
  private Deadline outageEnd;

  /// Why the session has ended; empty while it lasts.
  private volatile String end = "";

  ProviderSession(OpenIdProvider provider, Clock clock, OpenIdProvider.Grant grant) {
    this.provider = provider;
    this.clock = clock;
    this.grant = grant;
    this.nextCheck = afterRecheck(Duration.ZERO);
    this.outageEnd = afterRecheck(OUTAGE_LIMIT);
  }

  private Deadline afterRecheck(Duration more) {
    return clock.deadlineIn(provider.settings().recheck().plus(more));
  }

  boolean hasEnded() {
    return !end.isEmpty();
  }

  /// Returns the user with its current groups. Throws [HttpError] if the session has ended.
  Principal principal() {
    lock.lock();
    try {
      if (!hasEnded() && !grant.refreshToken().isEmpty() && clock.isPast(nextCheck)) {
        refresh();
      }
      if (!hasEnded() && grant.refreshToken().isEmpty() && clock.wallMs() >= grant.user().endMs()) {
        end("its ID token has expired, and the provider does not refresh it");
      }
      if (hasEnded()) {
        throw new HttpError(
            HttpReply.UNAUTHORIZED, "The session has ended: " + end + ". Sign in again.");
      }
      return grant.user().principal();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void refresh() {
    try {
      grant = provider.refresh(grant);
      nextCheck = afterRecheck(Duration.ZERO);
      outageEnd = afterRecheck(OUTAGE_LIMIT);
    } catch (IOException e) {
      if (e instanceof LoginException || clock.isPast(outageEnd)) {
        end(String.valueOf(e.getMessage()));
      } else {
        LOG.warn(
            "The session of {} goes on unchecked for now: {}",
            grant.user().principal(),
            e.getMessage());
        nextCheck = clock.deadlineIn(RETRY_PAUSE);
      }
    }
  }

  @GuardedBy("lock")
  private void end(String reason) {
    end = reason;
    LOG.info("The console session of {} has ended: {}", grant.user().principal(), reason);
  }
}
