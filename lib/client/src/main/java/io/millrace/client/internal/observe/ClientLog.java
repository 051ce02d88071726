package io.millrace.client.internal.observe;

import java.lang.System.Logger.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Writes the client's log.
public final class ClientLog {
  private ClientLog() {}

  /// Replaces control characters: messages can quote record contents, which must not forge log
  /// lines.
  public static void log(String name, Level level, String message, @Nullable Throwable cause) {
    System.Logger logger = System.getLogger(name);
    if (!logger.isLoggable(level)) {
      return;
    }
    String line = message.replaceAll("\\p{Cntrl}", " ");
    Throwable printable = cause != null && Failures.isPrintable(cause) ? cause : null;
    logger.log(level, line, printable);
    // Check after logging, so that a race with the removal repeats the line instead of losing it.
    if (level.getSeverity() >= Level.WARNING.getSeverity() && hasLostItsHandlers(name)) {
      System.err.println(level + " " + name + ": " + line);
      if (printable != null) {
        printable.printStackTrace(System.err);
      }
    }
  }

  /// The shutdown hook of `java.util.logging` removes all handlers, while the application's hook is
  /// still closing the client.
  private static boolean hasLostItsHandlers(String name) {
    Module backend = System.LoggerFinder.getLoggerFinder().getClass().getModule();
    if (!"java.logging".equals(backend.getName()) || !isShuttingDown()) {
      return false;
    }
    for (Logger logger = Logger.getLogger(name); logger != null; logger = logger.getParent()) {
      if (logger.getHandlers().length > 0) {
        return false;
      }
    }
    return true;
  }

  /// The JDK reveals a shutdown only by refusing to change its hooks.
  private static boolean isShuttingDown() {
    try {
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException e) {
      return true;
    }
  }
}
