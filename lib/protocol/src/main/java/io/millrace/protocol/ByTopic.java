package io.millrace.protocol;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Groups per-partition entries by topic, sorted by topic name, as most messages require.
public final class ByTopic {
  private ByTopic() {}

  /// For messages that carry data per partition.
  ///
  /// @param topicOf returns the topic of an element: its name, or another key
  /// @param part builds the partition entry for an element
  /// @param nest builds the topic entry from the topic and its partition entries
  public static <E, K extends Comparable<K>, P, T> List<T> list(
      Collection<E> elements,
      Function<E, K> topicOf,
      Function<E, P> part,
      BiFunction<K, List<P>, T> nest) {
    SortedMap<K, List<P>> topics = new TreeMap<>();
    for (E element : elements) {
      topics
          .computeIfAbsent(topicOf.apply(element), topic -> new ArrayList<>())
          .add(part.apply(element));
    }
    List<T> nested = new ArrayList<>(topics.size());
    topics.forEach((topic, parts) -> nested.add(nest.apply(topic, parts)));
    return nested;
  }

  /// For messages that only list partition indexes.
  public static <T> List<T> indexes(
      Collection<TopicPartition> partitions, BiFunction<String, List<Integer>, T> nest) {
    return list(partitions, TopicPartition::topic, TopicPartition::partition, nest);
  }
}
