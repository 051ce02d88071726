package io.millrace.tiering.node;

import io.millrace.broker.BrokerServices;
import io.millrace.broker.Feature;
import io.millrace.broker.api.ControllerReply;
import io.millrace.broker.api.LocalController;
import io.millrace.cluster.Part;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Route;
import java.util.List;

/// The object store: tiered topics, the backup and its restore.
public final class Tiering implements Feature {
  @Override
  public List<Part> brokerParts(BrokerServices broker) {
    ArchivePart part = new ArchivePart(broker);
    broker.hooks().replicas().add(part);
    return List.of(part);
  }

  @Override
  public List<Route<?>> controllerRoutes(LocalController controller) {
    ControllerReply replies = new ControllerReply(controller.runtime(), controller.clock());
    return List.of(new Route<>(new AlterArchiveHandler(replies), Guard.nodesOnly()));
  }
}
