package io.millrace.metadata.controller.decision;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// Finds the items that a request names more than once. Such entries are ambiguous, so none of them
/// is carried out.
public final class Repeated {
  private Repeated() {}

  public static <T extends Comparable<T>> SortedSet<T> in(Collection<T> named) {
    Set<T> seen = new HashSet<>();
    SortedSet<T> repeated = new TreeSet<>();
    for (T each : named) {
      if (!seen.add(each)) {
        repeated.add(each);
      }
    }
    return repeated;
  }
}
