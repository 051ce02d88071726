package io.millrace.undelete;

import io.millrace.broker.BrokerServices;
import io.millrace.broker.Feature;
import io.millrace.broker.api.LocalController;
import io.millrace.cluster.Part;
import io.millrace.listeners.route.Route;
import java.util.List;

/// The trash: deleted topics are kept for a while, and can be brought back.
public final class Undelete implements Feature {
  @Override
  public List<Part> brokerParts(BrokerServices broker) {
    return List.of(new TrashPart(broker));
  }

  @Override
  public List<Route<?>> controllerRoutes(LocalController controller) {
    return TrashRoutes.atController(controller);
  }
}
