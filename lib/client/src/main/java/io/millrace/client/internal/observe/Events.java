package io.millrace.client.internal.observe;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.observe.ClientListener;
import io.millrace.host.Clock;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/// Passes a client's events to its listener, and logs them with a rate limit. Callers must not hold
/// a lock that the listener could need.
public final class Events {
  private static final String LOGGER = "io.millrace.client";

  private final Observers observers;
  private final LogLimiter limiter;

  public Events(Observers observers, Clock clock) {
    this.observers = observers;
    this.limiter = new LogLimiter(clock);
  }

  /// Reports an event at the level of its kind.
  ///
  /// @param text the message without the subject
  /// @return whether the event was logged above `DEBUG`
  @CanIgnoreReturnValue
  public boolean report(Kind kind, String subject, String text, @Nullable Throwable cause) {
    return report(kind, level(kind), subject, text, cause);
  }

  /// Reports an event at `DEBUG`, because it is routine or reaches the application in another way.
  public void reportQuietly(Kind kind, String subject, String text, @Nullable Throwable cause) {
    report(kind, Level.DEBUG, subject, text, cause);
  }

  private static Level level(Kind kind) {
    return switch (kind) {
      case PARTITIONS_ASSIGNED, PARTITIONS_REVOKED -> Level.DEBUG;
      case RECOVERED -> Level.INFO;
      case SUBSCRIPTION_FAILED, CALLBACK_FAILED, CLIENT_FAILED -> Level.ERROR;
      default -> Level.WARNING;
    };
  }

  @CanIgnoreReturnValue
  private boolean report(
      Kind kind, Level wanted, String subject, String text, @Nullable Throwable cause) {
    LogLimiter.Permit permit =
        wanted == Level.DEBUG ? null : limiter.admit(kind + " " + className(cause), subject);
    String message = subject + ": " + text;
    if (permit != null && permit.repetitions() > 0) {
      message += " (" + permit.repetitions() + " similar events were not logged)";
    }
    ClientEvent event =
        new ClientEvent(kind, permit == null ? Level.DEBUG : wanted, subject, message, cause);
    if (observers.logsEvents()) {
      // A connection failure's stack trace adds nothing to its message.
      boolean hasUsefulStack = kind != Kind.RETRYING && kind != Kind.SEND_FAILED;
      log(
          event.level(),
          message,
          permit != null && permit.isFirst() && hasUsefulStack ? cause : null);
    }
    tellListener(event);
    return permit != null;
  }

  private static String className(@Nullable Throwable cause) {
    return cause == null ? "" : cause.getClass().getName();
  }

  private void tellListener(ClientEvent event) {
    ClientListener listener = observers.listener();
    if (listener == null) {
      return;
    }
    try {
      CallbackScope.run(() -> listener.onEvent(event));
    } catch (Throwable e) {
      if (limiter.admit("listener " + className(e), "") != null) {
        log(Level.ERROR, "the client's listener failed", e);
      }
    }
  }

  private static void log(Level level, String message, @Nullable Throwable cause) {
    ClientLog.log(LOGGER, level, message, cause);
  }
}
