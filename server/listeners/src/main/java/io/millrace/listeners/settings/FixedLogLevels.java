package io.millrace.listeners.settings;

import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The root logger's level at startup, which cannot be changed.
final class FixedLogLevels implements LogLevels {
  @Override
  public SortedMap<String, String> levels() {
    TreeMap<String, String> levels = new TreeMap<>();
    levels.put(ROOT, rootLevel());
    return levels;
  }

  private static String rootLevel() {
    Logger root = LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    if (root.isTraceEnabled()) {
      return "TRACE";
    }
    if (root.isDebugEnabled()) {
      return "DEBUG";
    }
    if (root.isInfoEnabled()) {
      return "INFO";
    }
    return root.isWarnEnabled() ? "WARN" : "ERROR";
  }

  /// No logger has a level that can be changed.
  @Override
  public boolean exists(String logger) {
    return false;
  }

  @Override
  public void set(String logger, String level) {
    throw new UnsupportedOperationException("log levels are fixed");
  }

  @Override
  public void unset(String logger) {
    throw new UnsupportedOperationException("log levels are fixed");
  }
}
