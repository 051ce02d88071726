package io.millrace.cli.log;

import io.millrace.broker.settings.LogLevels;
import java.io.PrintStream;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/// All loggers, and the levels that were given to them and to packages. A logger goes by the level
/// of the longest name that it begins with. A name of [KafkaLoggers] stands for the loggers that it
/// is mapped to. Safe for use by several tasks: a change reaches one logger after the other.
final class LineLoggers implements ILoggerFactory, LogLevels {
  private final PrintStream target;
  private final ConcurrentSkipListMap<String, LineLogger> loggers = new ConcurrentSkipListMap<>();
  private final ConcurrentSkipListMap<String, Level> given = new ConcurrentSkipListMap<>();

  LineLoggers(Level threshold, PrintStream target) {
    this.target = target;
    given.put(ROOT, threshold);
    if (threshold.toInt() >= Level.INFO.toInt()) {
      // The consensus engine tells every step of every election, and warns of what is usual while a
      // node is away; what matters of it is said by our own code.
      given.put("org.apache.ratis", Level.ERROR);
    }
    // At DEBUG these have a line for each request, which has to be asked for by name, as in Kafka.
    Level quiet = threshold.toInt() > Level.INFO.toInt() ? threshold : Level.INFO;
    given.put("io.millrace.broker.net.RequestLog", quiet);
    given.put("io.millrace.broker.access", quiet);
  }

  @Override
  public Logger getLogger(String name) {
    LineLogger logger =
        loggers.computeIfAbsent(name, _ -> new LineLogger(name, levelOf(name), target));
    // A change may have passed between the look at its level and its becoming known.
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
