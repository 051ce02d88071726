package io.millrace.client.internal.queue;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/// The settings of a member of a share group.
///
/// @param limit the maximum number of handler calls
/// @param bufferBytes the size of the waiting records from which none are acquired ahead
/// @param handOver how long closing waits for handlers
/// @param isFinal whether a handler's exception rejects its record
public record QueueSettings(
    String groupId,
    List<String> topics,
    int concurrency,
    long limit,
    long bufferBytes,
    Duration handOver,
    Predicate<Throwable> isFinal) {
  /// Names the group in messages.
  String subject() {
    return "group '" + groupId + "'";
  }

  String subject(QueuePartition partition) {
    return subject() + ", " + partition.name();
  }
}
