package io.millrace.coordinator.group.consumer;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// Counts the members of a consumer group that subscribe to each topic by name, and with each
/// regular expression. Immutable: [#changed] returns the counts after a change of one member, at a
/// cost proportional to the change. Groups may have thousands of members and topics.
public record SubscriptionCounts(
    PSortedMap<String, Integer> byName, PSortedMap<String, Integer> byRegex) {
  static final SubscriptionCounts NONE = new SubscriptionCounts(TreePMap.empty(), TreePMap.empty());

  SubscriptionCounts changed(@Nullable ConsumerMember before, @Nullable ConsumerMember after) {
    List<String> namesBefore = before == null ? List.of() : before.topicNames();
    List<String> namesAfter = after == null ? List.of() : after.topicNames();
    PSortedMap<String, Integer> names = byName;
    if (!namesBefore.equals(namesAfter)) {
      for (String name : namesAfter) {
        names = add(names, name, 1);
      }
      for (String name : namesBefore) {
        names = add(names, name, -1);
      }
    }
    String regexBefore = before == null ? "" : before.regex();
    String regexAfter = after == null ? "" : after.regex();
    PSortedMap<String, Integer> regexes = byRegex;
    if (!regexBefore.equals(regexAfter)) {
      regexes = regexAfter.isEmpty() ? regexes : add(regexes, regexAfter, 1);
      regexes = regexBefore.isEmpty() ? regexes : add(regexes, regexBefore, -1);
    }
    return new SubscriptionCounts(names, regexes);
  }

  private static PSortedMap<String, Integer> add(
      PSortedMap<String, Integer> counts, String key, int difference) {
    int count = counts.getOrDefault(key, 0) + difference;
    return count == 0 ? counts.minus(key) : counts.plus(key, count);
  }
}
