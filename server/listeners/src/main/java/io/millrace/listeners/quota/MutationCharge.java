package io.millrace.listeners.quota;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// The topics of a request that `controller_mutation_rate` admits. They are charged in advance, so
/// that concurrent requests see them.
///
/// @param admitted the expected partition counts, by topic name
/// @param refused the names of the other topics that would be changed
record MutationCharge(Meter meter, Map<String, Integer> admitted, Set<String> refused) {
  /// Admits topics one by one until the client is in debt, or all of them.
  static MutationCharge of(Meter meter, Map<String, Integer> expected, boolean admitsAll) {
    Map<String, Integer> admitted = new LinkedHashMap<>();
    Set<String> refused = new HashSet<>();
    expected.forEach(
        (name, partitions) -> {
          if (admitsAll) {
            meter.take(partitions);
          }
          if (admitsAll || meter.tryTake(partitions, Duration.ZERO).isPresent()) {
            admitted.put(name, partitions);
          } else {
            refused.add(name);
          }
        });
    return new MutationCharge(meter, admitted, refused);
  }

  /// Corrects the charge to the partitions that were really created or deleted.
  void settle(long partitions) {
    meter.take((double) (partitions - admitted.values().stream().mapToLong(count -> count).sum()));
  }
}
