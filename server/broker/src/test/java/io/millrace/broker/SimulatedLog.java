package io.millrace.broker;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/// The logger of these tests. It is off, except with `-Dlog`, or in a thread that listens and in
/// the tasks that this thread starts. So runs in one JVM do not see each other's lines.
public final class SimulatedLog implements SLF4JServiceProvider {
  /// Whether `-Dlog` asks for all lines.
  public static final boolean IS_PRINTED = Boolean.getBoolean("log");

  private static final InheritableThreadLocal<@Nullable Listener> LISTENER =
      new InheritableThreadLocal<>() {
        @Override
        protected @Nullable Listener initialValue() {
          return IS_PRINTED ? SimulatedLog::print : null;
        }
      };

  /// Receives the lines from level INFO on.
  public interface Listener {
    void onLine(Level level, String message, @Nullable Throwable cause);
  }

  /// Called through the service file.
  public SimulatedLog() {}

  private static void print(Level level, String message, @Nullable Throwable cause) {
    System.out.println(format(level, message, cause));
  }

  public static String format(Level level, String message, @Nullable Throwable cause) {
    return "%s [%s] %s%s"
        .formatted(
            level, Thread.currentThread().getName(), message, cause == null ? "" : ": " + cause);
  }

  /// Runs `body`, and passes its lines to `listener`.
  public static <T> T listen(Listener listener, Supplier<T> body) {
    LISTENER.set(listener);
    try {
      return body.get();
    } finally {
      LISTENER.remove();
    }
  }

  @Override
  public ILoggerFactory getLoggerFactory() {
    return Forwarder::new;
  }

  @Override
  public IMarkerFactory getMarkerFactory() {
    return new BasicMarkerFactory();
  }

  @Override
  public MDCAdapter getMDCAdapter() {
    return new NOPMDCAdapter();
  }

  @Override
  public String getRequestedApiVersion() {
    return "2.0";
  }

  @Override
  public void initialize() {}

  private static final class Forwarder extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1;

    Forwarder(String name) {
      this.name = name;
    }

    @Override
    public boolean isTraceEnabled() {
      return false;
    }

    @Override
    public boolean isDebugEnabled() {
      return false;
    }

    @Override
    public boolean isInfoEnabled() {
      return LISTENER.get() != null;
    }

    @Override
    public boolean isWarnEnabled() {
      return isInfoEnabled();
    }

    @Override
    public boolean isErrorEnabled() {
      return isInfoEnabled();
    }

    @Override
    protected String getFullyQualifiedCallerName() {
      return name;
    }

    @Override
    protected void handleNormalizedLoggingCall(
        Level level, Marker marker, String pattern, Object[] arguments, Throwable cause) {
      Listener listener = LISTENER.get();
      if (listener != null) {
        listener.onLine(level, MessageFormatter.basicArrayFormat(pattern, arguments), cause);
      }
    }
  }
}
