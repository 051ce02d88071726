package io.millrace.undelete;

import io.millrace.broker.BrokerServices;
import io.millrace.broker.api.ControllerLink;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The deleted topics that can be undeleted.
final class TrashPart implements Part {
  private final TrashUpkeep upkeep;
  private final ImageListener registration;
  private final DeletedTopicMarkers markers;
  private final List<Route<?>> routes = new ArrayList<>();

  TrashPart(BrokerServices broker) {
    Node node = broker.node();
    ControllerLink link = broker.controller();
    TrashChannel channel = new TrashChannel(link.channel(), link.clock());
    UndeletedTransactions transactions = new UndeletedTransactions(link.metadata());
    broker.hooks().leadership().add(transactions);
    broker.hooks().replicas().add(new RenameHolds(link.metadata(), link.clock()));
    markers = new DeletedTopicMarkers(link.metadata(), channel, link.clock());
    broker.hooks().transactionEnds().add(markers);
    upkeep =
        new TrashUpkeep(
            node.host(),
            node.settings(),
            link.metadata(),
            node.directories(),
            channel,
            () -> broker.partitions().led().forEach(transactions::finish));
    registration = broker.onceCurrent(_ -> upkeep.allowExpiry());
    routes.add(TrashRoutes.ofDirectories(node.id(), link, node.directories()));
    routes.addAll(
        TrashRoutes.atBroker(link, node.settings(), node.withSelf(routes, broker.peers())));
    routes.add(TrashRoutes.forwarded(broker.localController(), link));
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
    markers.noteDeletions(delta);
    registration.onImage(delta);
    upkeep.onImage(delta);
  }

  @Override
  public void close() throws IOException {
    upkeep.close();
  }
}
