package io.millrace.runner;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The command line, as `build/test` passes it on.
///
/// @param part "default", "quick", "checks", "module", or a tag
/// @param modules folders; one that begins with `!` is left out
/// @param properties they override those of the POMs, and the tests see them
/// @param limit the time after which the remaining tests are left out
/// @param wrapper the program that starts each JVM with tests
record Options(
    String part,
    List<String> modules,
    boolean withDependencies,
    Map<String, String> properties,
    Optional<Duration> limit,
    Optional<String> wrapper) {
  static Options parse(List<String> arguments) {
    List<String> modules = new ArrayList<>();
    Map<String, String> properties = new TreeMap<>();
    Optional<Duration> limit = Optional.empty();
    Optional<String> wrapper = Optional.empty();
    boolean withDependencies = false;
    for (Iterator<String> rest = arguments.listIterator(1); rest.hasNext(); ) {
      switch (rest.next()) {
        case "-pl" -> modules.addAll(List.of(rest.next().split(",", -1)));
        case "-am" -> withDependencies = true;
        case "--limit" -> limit = Optional.of(Duration.parse("PT" + rest.next()));
        case "--wrapper" -> wrapper = Optional.of(rest.next());
        case String property when property.startsWith("-D") -> {
          String[] pair = property.substring(2).split("=", 2);
          properties.put(pair[0], pair.length == 1 ? "true" : pair[1]);
        }
        case String other -> throw new UsageException("unknown argument " + other);
      }
    }
    return new Options(arguments.getFirst(), modules, withDependencies, properties, limit, wrapper);
  }

  /// Where a run that has no time for everything begins.
  long start() {
    String start = properties.getOrDefault("millrace.start", "0");
    if (!start.matches("\\d{1,15}")) {
      throw new UsageException(
          "-Dmillrace.start=%s: give a number of up to 15 digits".formatted(start));
    }
    return Long.parseLong(start);
  }
}
