package io.millrace.mirror.state;

import java.util.List;

/// Names with `*` for any characters and `?` for one.
public final class Patterns {
  private Patterns() {}

  public static boolean anyMatches(List<String> patterns, String name) {
    return patterns.stream().anyMatch(pattern -> matches(pattern, name));
  }

  /// Takes at most the product of the lengths. A regular expression could take exponential time.
  public static boolean matches(String pattern, String name) {
    int at = 0;
    int star = -1;
    int starred = 0;
    for (int i = 0; i < name.length(); ) {
      boolean hasMore = at < pattern.length();
      if (hasMore && pattern.charAt(at) == '*') {
        star = at++;
        starred = i;
      } else if (hasMore && (pattern.charAt(at) == '?' || pattern.charAt(at) == name.charAt(i))) {
        at++;
        i++;
      } else if (star >= 0) {
        at = star + 1;
        i = ++starred;
      } else {
        return false;
      }
    }
    return pattern.substring(at).chars().allMatch(each -> each == '*');
  }
}
