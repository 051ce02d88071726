package io.millrace.registry.state;

import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// An immutable map from keys to sets of versions.
record Index<K extends Comparable<? super K>>(TreePMap<K, TreePSet<Version.Key>> entries) {
  static <K extends Comparable<? super K>> Index<K> empty() {
    return new Index<>(TreePMap.<K, TreePSet<Version.Key>>empty());
  }

  TreePSet<Version.Key> get(K key) {
    return entries.getOrDefault(key, TreePSet.empty());
  }

  /// Adds or removes a version.
  Index<K> with(K key, Version.Key version, boolean isPresent) {
    TreePSet<Version.Key> next = isPresent ? get(key).plus(version) : get(key).minus(version);
    return new Index<>(next.isEmpty() ? entries.minus(key) : entries.plus(key, next));
  }
}
