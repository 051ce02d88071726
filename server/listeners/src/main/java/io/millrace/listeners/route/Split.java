package io.millrace.listeners.route;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// A list, divided into allowed and denied items.
public record Split<T>(List<T> allowed, List<T> refused) {
  public static <T> Split<T> of(List<T> all, Predicate<T> isAllowed) {
    List<T> allowed = new ArrayList<>();
    List<T> refused = new ArrayList<>();
    for (T each : all) {
      (isAllowed.test(each) ? allowed : refused).add(each);
    }
    return new Split<>(allowed, refused);
  }

  public boolean isWhole() {
    return refused.isEmpty();
  }

  /// Concatenates two lists.
  public static <T> List<T> joined(List<T> one, List<T> other) {
    List<T> all = new ArrayList<>(one);
    all.addAll(other);
    return all;
  }
}
