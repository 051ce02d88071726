package io.millrace.client.internal.group;

import io.millrace.protocol.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Splits each topic into one range of partitions per member. For topics with equal partition
/// counts, a member gets the same partition numbers.
final class RangeAssignor implements Assignor {
  @Override
  public String name() {
    return "range";
  }

  @Override
  public Map<String, Set<TopicPartition>> assign(
      List<Candidate> members, SortedMap<String, Integer> partitions) {
    Map<String, Set<TopicPartition>> result = new TreeMap<>();
    members.forEach(member -> result.put(member.id(), new TreeSet<>()));
    partitions.forEach(
        (topic, count) -> {
          List<String> readers =
              members.stream()
                  .filter(member -> member.topics().contains(topic))
                  .map(Candidate::id)
                  .sorted()
                  .toList();
          for (int i = 0; i < readers.size(); i++) {
            int each = count / readers.size();
            int more = count % readers.size();
            int first = i * each + Math.min(i, more);
            int last = first + each + (i < more ? 1 : 0);
            for (int index = first; index < last; index++) {
              result
                  .computeIfAbsent(readers.get(i), id -> new TreeSet<>())
                  .add(new TopicPartition(topic, index));
            }
          }
        });
    return result;
  }
}
