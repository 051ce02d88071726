package io.millrace.coordinator.group.consumer;

import java.util.Collections;
import java.util.List;
import java.util.TreeSet;

/// Functions for lists of names that are sorted and have no duplicates, so that a name is found
/// quickly.
final class SortedNames {
  private SortedNames() {}

  /// Sorts the names and removes duplicates. Returns the same list if there is nothing to do.
  static List<String> of(List<String> names) {
    for (int i = 1; i < names.size(); i++) {
      if (names.get(i - 1).compareTo(names.get(i)) >= 0) {
        return List.copyOf(new TreeSet<>(names));
      }
    }
    return names;
  }

  static boolean contain(List<String> sorted, String name) {
    return Collections.binarySearch(sorted, name) >= 0;
  }
}
