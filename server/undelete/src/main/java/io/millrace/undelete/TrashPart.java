package io.millrace.undelete;

import io.millrace.broker.BrokerServices;
import io.millrace.broker.api.ControllerLink;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.metadata.Topic;
import io.millrace.metadata.Topics;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The deleted topics that can be undeleted.
final class TrashPart implements Part {
  private static final Logger LOG = LoggerFactory.getLogger(TrashPart.class);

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
    warnOfWithdrawnAliases(delta);
  }

  private static void warnOfWithdrawnAliases(ImageDelta delta) {
    Topics topics = delta.after().topics();
    for (Uuid id : delta.newlyAliased()) {
      if (topics.aliases().swap(id).equals(id)) {
        LOG.warn(
            "Topic '{}' has its first id {} again, because a node of an earlier version has joined. Restart the clients that have used its former name, or they may reach it",
            topics.findKept(id).map(Topic::name).orElse(""),
            id);
      }
    }
  }

  @Override
  public void close() throws IOException {
    upkeep.close();
  }
}
