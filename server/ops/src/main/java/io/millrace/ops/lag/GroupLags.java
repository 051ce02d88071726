package io.millrace.ops.lag;

import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.TopicPartition;
import java.util.Optional;
import java.util.Set;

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
    try {
      return hasTimedOut ? Optional.empty() : Optional.of(LagSample.of(client, group, led));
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
}
