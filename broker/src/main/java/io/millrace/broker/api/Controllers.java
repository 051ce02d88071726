package io.millrace.broker.api;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import java.util.function.IntSupplier;

/// The broker that clients are told is the controller. Clients may not be able to reach the nodes
/// that keep the metadata, and every broker forwards requests to the controller. So this is the
/// active controller if it is a broker too, and otherwise any broker that is alive.
public record Controllers(IntSupplier activeController) {

  /// The id of a broker with an address at `listener`, -1 if there is none.
  public int idFor(ClusterImage image, String listener) {
    int active = activeController.getAsInt();
    return image
        .broker(active)
        .filter(broker -> isReachable(broker, listener))
        .map(Broker::id)
        .orElseGet(
            () ->
                image.brokers().values().stream()
                    .filter(broker -> isReachable(broker, listener))
                    .mapToInt(Broker::id)
                    .findFirst()
                    .orElse(-1));
  }

  private static boolean isReachable(Broker broker, String listener) {
    return !broker.fenced() && broker.endpoint(listener).isPresent();
  }
}
