package io.millrace.mirror.node;

import io.millrace.broker.BrokerServices;
import io.millrace.broker.Feature;
import io.millrace.broker.api.ControllerReply;
import io.millrace.broker.api.LocalController;
import io.millrace.cluster.Part;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Route;
import java.util.List;

/// Mirrors: live copies of another cluster's topics, with equal offsets.
public final class Mirroring implements Feature {
  @Override
  public List<Part> brokerParts(BrokerServices broker) {
    return List.of(new MirrorPart(broker));
  }

  @Override
  public List<Route<?>> controllerRoutes(LocalController controller) {
    return List.of(
        new Route<>(
            new WriteMirrorHandler(new ControllerReply(controller.runtime(), controller.clock())),
            Guard.nodesOnly()));
  }
}
