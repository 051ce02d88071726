package io.millrace.coordinator.group.streams.task;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;

/// A task: it processes the partition with this index of each source topic of its subtopology.
public record TaskId(String subtopology, int partition) implements Comparable<TaskId> {
  @Override
  public int compareTo(TaskId other) {
    int order = subtopology.compareTo(other.subtopology);
    return order != 0 ? order : Integer.compare(partition, other.partition);
  }

  /// Groups tasks as messages and records list them: by subtopology, in order.
  ///
  /// @param entry builds an element of the result from a subtopology and its partitions
  public static <T> List<T> grouped(
      SortedSet<TaskId> tasks, BiFunction<String, List<Integer>, T> entry) {
    TreeMap<String, List<Integer>> partitions = new TreeMap<>();
    for (TaskId task : tasks) {
      partitions.computeIfAbsent(task.subtopology, _ -> new ArrayList<>()).add(task.partition);
    }
    List<T> entries = new ArrayList<>();
    partitions.forEach((subtopology, each) -> entries.add(entry.apply(subtopology, each)));
    return entries;
  }

  /// The inverse of [#grouped].
  public static <T> SortedSet<TaskId> flattened(
      List<T> entries, Function<T, String> subtopology, Function<T, List<Integer>> partitions) {
    TreeSet<TaskId> tasks = new TreeSet<>();
    for (T entry : entries) {
      for (int partition : partitions.apply(entry)) {
        tasks.add(new TaskId(subtopology.apply(entry), partition));
      }
    }
    return tasks;
  }

  /// The task as Kafka Streams names it in its log.
  @Override
  public String toString() {
    return subtopology + "_" + partition;
  }
}
