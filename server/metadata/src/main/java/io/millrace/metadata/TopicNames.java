package io.millrace.metadata;

import java.util.Optional;
import java.util.Set;

/// The rules for topic names. A name becomes part of a directory name, and of metric names, in
/// which '.' and '_' cannot be distinguished.
public final class TopicNames {
  /// Leaves space for the partition number and the suffix of deleted directories in a 255-byte file
  /// name.
  public static final int MAX_LENGTH = 249;

  /// The topic name under which the metadata log keeps its files.
  public static final String CLUSTER_METADATA = "__cluster_metadata";

  /// The topics in which brokers keep their own state.
  private static final Set<String> INTERNAL =
      Set.of("__consumer_offsets", "__transaction_state", "__share_group_state");

  private TopicNames() {}

  /// Whether brokers keep their own state in the topic with that name.
  public static boolean isInternal(String name) {
    return INTERNAL.contains(name);
  }

  /// Returns why the name is not a valid topic name, as a sentence; empty if it is valid.
  public static Optional<String> validationError(String name) {
    if (name.isEmpty()) {
      return Optional.of("A topic name must not be empty");
    }
    if (name.length() > MAX_LENGTH) {
      return Optional.of(
          "A topic name has at most %d characters, but this one has %d: '%s...'"
              .formatted(MAX_LENGTH, name.length(), printable(name.substring(0, 20))));
    }
    if (!name.chars().allMatch(TopicNames::isAllowed)) {
      return Optional.of(
          "'%s' is not a valid topic name: only ASCII letters, digits, '.', '_' and '-' are allowed"
              .formatted(printable(name)));
    }
    if (name.equals(".") || name.equals("..")) {
      return Optional.of("A topic must not be called '.' or '..'");
    }
    return Optional.empty();
  }

  private static boolean isAllowed(int c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '.'
        || c == '_'
        || c == '-';
  }

  private static String printable(String name) {
    StringBuilder text = new StringBuilder();
    name.chars().forEach(c -> text.append(c >= ' ' && c < 127 ? (char) c : '?'));
    return text.toString();
  }

  /// The name as it appears in metrics. Two topics collide if the results are equal.
  public static String inMetrics(String name) {
    return name.replace('.', '_');
  }

  /// Whether a name can collide with any other.
  public static boolean hasCollisionCharacter(String name) {
    return name.indexOf('.') >= 0 || name.indexOf('_') >= 0;
  }
}
