package io.millrace.coordinator.lag;

import io.millrace.protocol.TopicPartition;
import java.util.Map;

/// The records per second that are produced, and that the group consumes.
public record Speed(double in, double out) {
  /// The rates between two samples of a group.
  ///
  /// @param seconds the time between them
  public static Speed between(
      Map<TopicPartition, PartitionLag> earlier,
      Map<TopicPartition, PartitionLag> now,
      double seconds) {
    long in = 0;
    long out = 0;
    for (Map.Entry<TopicPartition, PartitionLag> each : now.entrySet()) {
      PartitionLag before = earlier.get(each.getKey());
      if (before != null) {
        long skipped = each.getValue().skipped() - before.skipped();
        in += Math.max(0, each.getValue().end() - before.end() - Math.max(0, skipped));
        out += Math.max(0, each.getValue().committed() - before.committed() + Math.min(0, skipped));
      }
    }
    double time = Math.max(0.001, seconds);
    return new Speed(in / time, out / time);
  }
}
