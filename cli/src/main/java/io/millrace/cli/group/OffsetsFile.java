package io.millrace.cli.group;

import io.millrace.protocol.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the offsets of `group seek --to-file`: what `group export` prints, or the CSV of Kafka's
/// `kafka-consumer-groups --export`, which has the group in front if it is about several.
public final class OffsetsFile {
  private static final String CELL = "\\s*\"?(%s)\"?\\s*";
  private static final String TOPIC = "[\\w.-]+";

  private static final Pattern CSV =
      Pattern.compile(
          "(?:(.*)[,;])?"
              + String.join(
                  "[,;]", CELL.formatted(TOPIC), CELL.formatted("\\d+"), CELL.formatted("-?\\d+"))
              + "(?:#.*)?");

  /// The first group is empty, so that both patterns have the same numbers.
  private static final Pattern COLUMNS =
      Pattern.compile("()(" + TOPIC + ")\\s+\\+?(\\d+)\\s+([+-]?\\d+)(?:\\s.*)?");

  private static final Pattern TITLES =
      Pattern.compile("(?i)\\W*(group\\W+)?topic\\W+partition\\W+[a-z_-]*offset\\W*");

  private OffsetsFile() {}

  /// Returns the offsets, without those that name another group.
  ///
  /// @throws IllegalArgumentException with a message for the user
  public static Map<TopicPartition, Long> parse(String name, String text, String group) {
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    List<String> lines = text.lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.isEmpty() || line.startsWith("#") || TITLES.matcher(line).matches()) {
        continue;
      }
      Matcher cells = (COLUMNS.matcher(line).matches() ? COLUMNS : CSV).matcher(line);
      String problem =
          "line %d of %s is not a topic, a partition and an offset: %s"
              .formatted(i + 1, name, line);
      if (!cells.matches()) {
        throw new IllegalArgumentException(problem);
      }
      String owner = cells.group(1);
      if (owner == null || owner.isEmpty() || unquoted(owner.strip()).equals(group)) {
        try {
          offsets.put(
              new TopicPartition(cells.group(2), Integer.parseInt(cells.group(3))),
              Long.parseLong(cells.group(4)));
        } catch (NumberFormatException e) {
          throw new IllegalArgumentException(problem, e);
        }
      }
    }
    return offsets;
  }

  private static String unquoted(String cell) {
    return cell.matches("\".*\"")
        ? cell.substring(1, cell.length() - 1).replace("\"\"", "\"")
        : cell;
  }
}
