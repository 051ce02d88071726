package io.millrace.cli.log;

import io.millrace.listeners.settings.LogLevels;
import java.io.PrintStream;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/// All loggers, and the levels configured for them and for packages. A logger uses the level of the
/// longest matching prefix. A name in [KafkaLoggers] stands for the loggers that it maps to.
/// Thread-safe; a change reaches the loggers one by one.
final class LineLoggers implements ILoggerFactory, LogLevels {
  private final PrintStream target;
  private final ConcurrentSkipListMap<String, LineLogger> loggers = new ConcurrentSkipListMap<>();
  private final ConcurrentSkipListMap<String, Level> given = new ConcurrentSkipListMap<>();

  LineLoggers(Level threshold, PrintStream target) {
    this.target = target;
    given.put(ROOT, threshold);
    if (threshold.toInt() >= Level.INFO.toInt()) {
      // The consensus engine logs every step of an election, and warns of normal events while a
      // node is down. Our own code logs what matters.
      given.put("org.apache.ratis", Level.ERROR);
    }
    // Failed requests are logged by their callers, and at DEBUG the SDK logs session tokens.
    given.put("software.amazon.awssdk", Level.ERROR);
    // At DEBUG these log every request, so they must be enabled by name, as in Kafka.
    Level quiet = threshold.toInt() > Level.INFO.toInt() ? threshold : Level.INFO;
    given.put("io.millrace.listeners.net.RequestLog", quiet);
    given.put("io.millrace.listeners.access", quiet);
  }

  @Override
  public Logger getLogger(String name) {
    LineLogger logger =
        loggers.computeIfAbsent(name, _ -> new LineLogger(name, levelOf(name), target));
    // The level may have changed between reading it and registering the logger.
    logger.limitTo(levelOf(name));
    return logger;
  }

  private Level levelOf(String name) {
    for (String above = name; !above.isEmpty(); above = parent(above)) {
      Level level = given.get(above);
      if (level != null) {
        return level;
      }
    }
    return given.getOrDefault(ROOT, Level.INFO);
  }

  private static String parent(String name) {
    return name.substring(0, Math.max(0, name.lastIndexOf('.')));
  }

  @Override
  public SortedMap<String, String> levels() {
    TreeMap<String, String> levels = new TreeMap<>();
    loggers.keySet().forEach(name -> levels.put(name, levelOf(name).name()));
    given.forEach((name, level) -> levels.put(name, level.name()));
    KafkaLoggers.ALL.forEach((name, ours) -> levels.put(name, levelOf(ours.getFirst()).name()));
    levels.remove(Logger.ROOT_LOGGER_NAME);
    levels.put(ROOT, levelOf(ROOT).name());
    return levels;
  }

  @Override
  public boolean exists(String logger) {
    if (given.containsKey(logger)
        || loggers.containsKey(logger)
        || KafkaLoggers.ALL.containsKey(logger)) {
      return true;
    }
    String next = loggers.ceilingKey(logger + ".");
    return next != null && next.startsWith(logger + ".");
  }

  @Override
  public void set(String logger, String level) {
    for (String name : KafkaLoggers.ALL.getOrDefault(logger, List.of(logger))) {
      given.put(name, level.equals("FATAL") ? Level.ERROR : Level.valueOf(level));
    }
    update();
  }

  @Override
  public void unset(String logger) {
    for (String name : KafkaLoggers.ALL.getOrDefault(logger, List.of(logger))) {
      given.remove(name);
    }
    update();
  }

  private void update() {
    loggers.forEach((name, logger) -> logger.limitTo(levelOf(name)));
  }
}
