package io.millrace.cli.log;

import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/// The SLF4J provider, whose loggers write lines to standard error. The environment variable
/// `MILLRACE_LOG_LEVEL` sets their initial level (default `info`).
public final class LineLogging implements SLF4JServiceProvider {
  /// The name of this class. Reading a constant does not load the class.
  public static final String NAME = "io.millrace.cli.log.LineLogging";

  /// The newest SLF4J API this was written for, as SLF4J asks providers to declare it.
  private static final String REQUESTED_API_VERSION = "2.0.99";

  private final IMarkerFactory markers = new BasicMarkerFactory();
  private final MDCAdapter contexts = new NOPMDCAdapter();
  private final LineLoggers loggers =
      new LineLoggers(threshold(System.getenv("MILLRACE_LOG_LEVEL")), System.err);

  /// Called by SLF4J through its service file.
  public LineLogging() {}

  static Level threshold(@Nullable String name) {
    for (Level level : Level.values()) {
      if (level.name().equalsIgnoreCase(name)) {
        return level;
      }
    }
    return Level.INFO;
  }

  @Override
  public ILoggerFactory getLoggerFactory() {
    return loggers;
  }

  @Override
  public IMarkerFactory getMarkerFactory() {
    return markers;
  }

  @Override
  public MDCAdapter getMDCAdapter() {
    return contexts;
  }

  @Override
  public String getRequestedApiVersion() {
    return REQUESTED_API_VERSION;
  }

  @Override
  public void initialize() {
    // The constructor has initialized everything.
  }
}
