package io.millrace.tables.node;

import io.millrace.broker.BrokerServices;
import io.millrace.cluster.Part;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.tables.work.TableServices;
import io.millrace.tables.work.Workers;
import java.io.IOException;
import java.util.List;

/// The tables at a broker.
final class TablesPart implements Part {
  private final TableServices services;
  private final Workers workers;
  private final ImageListener images;
  private final Status status;
  private final List<Route<?>> routes;

  /// @param path of the catalog
  TablesPart(BrokerServices broker, String path) {
    services = TableServices.of(broker);
    workers = new Workers(services);
    images = broker.onceCurrent(workers::follow);
    status = new Status(services, workers);
    routes =
        List.of(
            new Route<>(
                new DescribeTablesHandler(broker, status), asked -> asked.passWithKnownTopics()),
            broker
                .controller()
                .forwardAndEnforce(DropTableHandler.route(broker.localController())));
    broker.hooks().pages().put(path, new CatalogPage(services));
  }

  @Override
  public List<Route<?>> routes() {
    return routes;
  }

  @Override
  public List<MetricSource> metrics() {
    return List.of(new TableMetrics(status));
  }

  @Override
  public void onImage(ImageDelta delta) {
    images.onImage(delta);
  }

  @Override
  public void close() throws IOException, InterruptedException {
    workers.close();
    services.warehouse().close();
  }
}
