package io.millrace.cli.kafka;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A command line in the syntax of Kafka's tools, which accept one or two dashes, `--flag=value`
/// and unambiguous abbreviations. Methods throw `IllegalArgumentException` with a message for the
/// user.
final class Flags {
  private final Map<String, List<String>> values = new TreeMap<>();
  private final List<String> operands = new ArrayList<>();

  /// Parses a command line that has only flags.
  ///
  /// @param syntax the flags, separated by spaces. `|` separates the spellings of a flag, the first
  ///   of which is its name. `=` at the end requires a value, and `?` allows one.
  Flags(List<String> args, String syntax) {
    this(args, syntax, 0);
  }

  Flags(List<String> args, String syntax, int maxOperands) {
    Deque<String> rest = new ArrayDeque<>(args);
    while (!rest.isEmpty()) {
      String arg = rest.remove();
      if (arg.startsWith("-")) {
        read(arg.split("=", 2), syntax, rest);
      } else if (operands.size() < maxOperands) {
        operands.add(arg);
      } else if (!arg.isBlank()) {
        // Only the name is shown, because the value may be a password.
        throw new IllegalArgumentException("'" + arg.split("=", 2)[0] + "' belongs to no flag");
      }
    }
  }

  private void read(String[] parts, String syntax, Deque<String> rest) {
    String flag = find(parts[0], syntax);
    String name = spellings(flag).getFirst();
    boolean hasNext = !rest.isEmpty() && !rest.element().startsWith("--");
    String value = "";
    if (!flag.endsWith("=") && !flag.endsWith("?")) {
      if (parts.length == 2) {
        throw new IllegalArgumentException(parts[0] + " takes no value");
      }
    } else if (parts.length == 2) {
      value = parts[1];
    } else if (hasNext) {
      value = rest.remove();
    } else if (flag.endsWith("=")) {
      throw new IllegalArgumentException(parts[0] + " needs a value");
    }
    values.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
  }

  private static String find(String typed, String syntax) {
    String word = typed.replaceFirst("^--?", "");
    List<String> flags = List.of(syntax.split(" ", -1));
    if (word.equals("zookeeper")) {
      throw new IllegalArgumentException(
          "--zookeeper is not supported, because Millrace has no ZooKeeper: use --bootstrap-server HOST:PORT with the address of a broker");
    }
    if (word.equals("help") || word.equals("h")) {
      throw new IllegalArgumentException(
          "the supported flags are "
              + flags.stream()
                  .map(flag -> "--" + spellings(flag).getFirst())
                  .collect(Collectors.joining(" ")));
    }
    List<String> found = flags.stream().filter(flag -> spellings(flag).contains(word)).toList();
    if (found.isEmpty() && word.length() > 1) {
      found =
          flags.stream()
              .filter(flag -> spellings(flag).stream().anyMatch(each -> each.startsWith(word)))
              .toList();
    }
    if (found.size() != 1) {
      throw unsupported(typed);
    }
    return found.getFirst();
  }

  private static List<String> spellings(String flag) {
    return List.of(flag.replaceFirst("[=?]$", "").split("\\|", -1));
  }

  static IllegalArgumentException unsupported(String what) {
    return new IllegalArgumentException(
        what
            + " is not supported by this version of the scripts; Kafka's own tools work against Millrace");
  }

  List<String> operands() {
    return operands;
  }

  boolean has(String name) {
    return values.containsKey(name);
  }

  List<String> all(String name) {
    return values.getOrDefault(name, List.of());
  }

  String get(String name, String fallback) {
    return has(name) ? required(name) : fallback;
  }

  String required(String name) {
    if (all(name).size() != 1) {
      throw new IllegalArgumentException(
          "--" + name + (has(name) ? " may be given only once" : " is required"));
    }
    return all(name).getFirst();
  }

  /// Returns the flag's value, or -1 without the flag.
  int number(String name, int min) {
    return has(name) ? (int) number("--" + name, required(name), min, Integer.MAX_VALUE) : -1;
  }

  static long number(String what, String text, long min, long max) {
    String problem = "%s must be a number from %d to %d, not '%s'".formatted(what, min, max, text);
    try {
      long number = Long.parseLong(text.strip());
      if (number < min || number > max) {
        throw new IllegalArgumentException(problem);
      }
      return number;
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(problem, e);
    }
  }

  /// Returns which of these flags was given. Exactly one must be.
  String oneOf(String... names) {
    List<String> given = Stream.of(names).filter(this::has).toList();
    if (given.size() != 1) {
      throw new IllegalArgumentException(
          "exactly one of --" + String.join(", --", names) + " is required");
    }
    return given.getFirst();
  }

  /// Refuses flags that would have no effect together with the flag `chosen`.
  void forbid(String chosen, String... names) {
    for (String name : names) {
      if (has(chosen) && has(name)) {
        throw new IllegalArgumentException("--" + name + " cannot be used with --" + chosen);
      }
    }
  }

  /// Returns the `NAME=VALUE` pairs of a repeatable flag.
  Map<String, String> pairs(String name) {
    return pairs("--" + name, all(name));
  }

  static Map<String, String> pairs(String what, List<String> texts) {
    Map<String, String> pairs = new TreeMap<>();
    for (String text : texts) {
      String[] parts = text.split("=", 2);
      if (parts.length != 2) {
        throw new IllegalArgumentException(what + " needs the form NAME=VALUE");
      }
      pairs.put(parts[0].strip(), parts[1]);
    }
    return pairs;
  }

  /// Compiles a topic filter, in which a comma separates alternatives.
  Pattern topics(String name) {
    return Pattern.compile(get(name, ".*").replace(',', '|').replaceAll(" |^[\"']+|[\"']+$", ""));
  }
}
