package io.millrace.listeners.settings;

import java.util.SortedMap;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/// The levels of this process's loggers, which can be changed while it runs. A backend of SLF4J may
/// implement it.
public interface LogLevels {
  /// The name of the logger whose level applies to all loggers without one of their own.
  String ROOT = "root";

  /// Every logger with its effective level, such as `INFO`.
  SortedMap<String, String> levels();

  /// Whether there is a logger of that name, or one below it: packages have levels, too.
  boolean exists(String logger);

  /// Sets the level of a logger, and of all below it that have none of their own.
  void set(String logger, String level);

  /// Removes the level of a logger, which then inherits its parent's again.
  void unset(String logger);

  /// The levels of this process. They are fixed if the backend of SLF4J does not implement this
  /// interface.
  static LogLevels ofProcess() {
    ILoggerFactory factory = LoggerFactory.getILoggerFactory();
    return factory instanceof LogLevels levels ? levels : new FixedLogLevels();
  }
}
