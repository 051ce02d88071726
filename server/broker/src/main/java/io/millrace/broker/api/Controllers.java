package io.millrace.broker.api;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import java.util.function.IntSupplier;

/// Picks the broker that is reported to clients as the controller. Clients may be unable to reach
/// the real controllers, and every broker forwards requests. So this is the active controller if it
/// is also a broker, and otherwise any live broker.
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
