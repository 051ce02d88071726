package io.millrace.config.identity;

import io.millrace.metadata.config.InvalidConfigException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Names a claim of a token: `groups`, `realm_access.roles`, or as a simple JSONPath, `$.a['b.c']`.
/// A claim whose name is the whole text comes first, since names may be URLs.
public record ClaimPath(String text) {
  private static final Pattern STEP =
      Pattern.compile(
          "\\G\\.?(?:\\['([^']+)']|\\[\"([^\"]+)\"]|\\[([^]*?'\"\\d][^]]*)]|([^.\\[*]+))");

  /// Throws [InvalidConfigException] for a JSONPath that needs more than names, because it would
  /// find no groups.
  public ClaimPath {
    if (text.startsWith("$") && steps(text).isEmpty()) {
      throw new InvalidConfigException(
          "the claim '" + text + "' must be a path of names, as $.realm_access.roles");
    }
  }

  /// Empty for a blank text.
  public static Optional<ClaimPath> of(String text) {
    return text.isBlank() ? Optional.empty() : Optional.of(new ClaimPath(text.strip()));
  }

  private static List<String> steps(String text) {
    String path = text.replaceAll("^\\$|\\.?\\[\\*]$|\\.\\*$", "");
    List<MatchResult> steps = STEP.matcher(path).results().toList();
    return steps.isEmpty() || steps.getLast().end() < path.length()
        ? List.of()
        : steps.stream()
            .flatMap(step -> IntStream.rangeClosed(1, 4).mapToObj(step::group))
            .filter(Objects::nonNull)
            .toList();
  }

  /// Returns the value; null if there is none.
  public @Nullable Object find(Map<?, ?> claims) {
    if (claims.containsKey(text) || steps(text).isEmpty()) {
      return claims.get(text);
    }
    Object value = claims;
    for (String step : steps(text)) {
      value = value instanceof Map<?, ?> object ? object.get(step) : null;
    }
    return value;
  }

  /// Whether the path begins with one of these names.
  public boolean beginsIn(Set<?> names) {
    return names.contains(text) || steps(text).stream().limit(1).anyMatch(names::contains);
  }

  @Override
  public String toString() {
    return text;
  }
}
