package io.millrace.ops.lag;

import io.millrace.client.Client;
import io.millrace.client.admin.GroupSummary;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.TopicPartition;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Measures lag for commands and pages that must still work if it is unknown.
public final class GroupLags {
  /// Printed in place of a number.
  public static final long UNKNOWN = -1;

  /// The lag of a whole group, with [#UNKNOWN] for both numbers if any part of it is unknown.
  public record Total(long records, long seconds) {}

  private final Client client;
  private final Set<TopicPartition> led;
  private boolean hasTimedOut;

  public GroupLags(Client client) {
    this.client = client;
    this.led = LagSample.led(client);
  }

  /// Empty if permission is denied, or a node does not respond. After a timeout no more groups are
  /// tried, since each would take as long.
  public Optional<LagSample> of(String group) {
    return attempt(() -> LagSample.of(client, group, led));
  }

  /// The same for a share group.
  public Optional<QueueLag> ofQueue(String group) {
    return attempt(() -> QueueLag.of(client, group, led));
  }

  private <T> Optional<T> attempt(Supplier<T> measurement) {
    try {
      return hasTimedOut ? Optional.empty() : Optional.of(measurement.get());
    } catch (ClientException.Refused | ClientException.TimedOut e) {
      hasTimedOut = e instanceof ClientException.TimedOut;
      return Optional.empty();
    }
  }

  /// Returns the lag that lists of groups show. A partition without a leader makes it unknown,
  /// because a partial sum could pass for a group that has caught up.
  public Total total(String group) {
    return of(group)
        .filter(sample -> sample.leaderless().isEmpty())
        .map(sample -> new Total(sample.records(), sample.seconds()))
        .orElse(new Total(UNKNOWN, UNKNOWN));
  }

  /// The same for a group of any type.
  public Total total(GroupSummary group) {
    return QueueLag.isQueue(group.type())
        ? ofQueue(group.id())
            .filter(lag -> lag.unknown().isEmpty())
            .map(lag -> new Total(lag.records(), lag.seconds()))
            .orElse(new Total(UNKNOWN, UNKNOWN))
        : total(group.id());
  }
}
