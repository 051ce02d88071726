package io.millrace.broker;

import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.Route;
import io.millrace.broker.api.trash.TrashRoutes;
import io.millrace.broker.metrics.MetricSource;
import io.millrace.broker.peer.PeerConnections;
import io.millrace.broker.transactions.UndeletedTransactions;
import io.millrace.broker.trash.TrashChannel;
import io.millrace.broker.trash.TrashUpkeep;
import io.millrace.metadata.ImageDelta;
import io.millrace.replication.Partitions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The deleted topics that can be undeleted.
final class TrashPart implements Part {
  private final TrashUpkeep upkeep;
  private final List<Route<?>> routes = new ArrayList<>();

  TrashPart(
      Node node,
      ControllerPart controller,
      CoordinatorsPart coordinators,
      Partitions partitions,
      PeerConnections peers) {
    ControllerLink link = controller.link();
    UndeletedTransactions transactions = coordinators.transactions().undeleted();
    upkeep =
        new TrashUpkeep(
            node.host(),
            node.settings(),
            link.metadata(),
            node.directories(),
            new TrashChannel(link.channel(), link.clock()),
            () -> partitions.led().forEach(transactions::finish));
    routes.add(TrashRoutes.ofDirectories(node.id(), link, node.directories()));
    routes.addAll(TrashRoutes.atBroker(link, node.settings(), node.withSelf(routes, peers)));
  }

  @Override
  public List<Route<?>> routes() {
    return routes;
  }

  @Override
  public List<MetricSource> metrics() {
    return List.of(upkeep);
  }

  @Override
  public void onImage(ImageDelta delta) {
    upkeep.onImage(delta);
  }

  @Override
  public void close() throws IOException {
    upkeep.close();
  }
}
