package io.millrace.coordinator.group.consumer;

import com.google.re2j.Pattern;
import io.millrace.coordinator.ClientRegex;
import java.util.ArrayList;
import java.util.List;

/// How far the search for the topics that match a group's regular expression has come.
///
/// @param version the metadata offset of `names`
/// @param next the index of the first name that has not been compared
public record TopicSearch(
    String groupId,
    String regex,
    long version,
    List<String> names,
    int next,
    List<String> matches) {
  /// Compiling an instruction takes about as long as this many steps of matching.
  private static final int COMPILE_STEPS = 20;

  boolean isDone() {
    return next == names.size();
  }

  /// Compares further names, as far as `maxSteps` allow. A step is one instruction of the
  /// expression for one character.
  TopicSearch advance(long maxSteps) {
    long left = maxSteps - COMPILE_STEPS * ClientRegex.instructions(regex);
    if (left <= 0) {
      return this;
    }
    Pattern pattern = Pattern.compile(regex);
    List<String> found = new ArrayList<>(matches);
    int index = next;
    for (; index < names.size() && left > 0; index++) {
      String name = names.get(index);
      left -= (long) pattern.programSize() * name.length();
      if (pattern.matches(name)) {
        found.add(name);
      }
    }
    return new TopicSearch(groupId, regex, version, names, index, found);
  }
}
