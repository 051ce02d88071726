package io.millrace.cli.client;

import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.TopicPartition;
import java.util.Optional;
import java.util.Set;

/// Lag for commands that have more to show, and must not fail for it.
final class OptionalLags {
  /// Printed in place of a number.
  static final long UNKNOWN = -1;

  private final Client client;
  private final Set<TopicPartition> led;
  private boolean hasTimedOut;

  OptionalLags(Client client) {
    this.client = client;
    this.led = LagSample.led(client);
  }

  /// Empty if the user may not see the lag, or a node does not answer. After a timeout no more
  /// groups are tried, since each would take as long.
  Optional<LagSample> of(String group) {
    try {
      return hasTimedOut ? Optional.empty() : Optional.of(LagSample.of(client, group, led));
    } catch (ClientException.Refused | ClientException.TimedOut e) {
      hasTimedOut = e instanceof ClientException.TimedOut;
      return Optional.empty();
    }
  }
}
