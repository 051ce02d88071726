package io.millrace.metadata.controller.decision;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.message.ErrorCode;
import java.util.Optional;

/// Checks which process of a broker has sent a command. Each registration has its own epoch.
public final class BrokerEpoch {
  private BrokerEpoch() {}

  /// Succeeds if `epoch` is the epoch of the broker's latest registration.
  public static Outcome check(ClusterImage image, int broker, long epoch) {
    Optional<Broker> found = image.broker(broker);
    if (found.isEmpty()) {
      return Outcome.failed(
          ErrorCode.STALE_BROKER_EPOCH, "Broker " + broker + " is not registered");
    }
    return found.get().epoch() == epoch
        ? Outcome.DONE
        : Outcome.failed(
            ErrorCode.STALE_BROKER_EPOCH,
            "Broker %d has epoch %d, not %d".formatted(broker, found.get().epoch(), epoch));
  }
}
