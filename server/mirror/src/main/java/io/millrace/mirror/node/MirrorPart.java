package io.millrace.mirror.node;

import io.millrace.broker.BrokerServices;
import io.millrace.cluster.Part;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.mirror.clients.Forwarder;
import io.millrace.mirror.clients.GroupAdmission;
import io.millrace.mirror.clients.GroupGate;
import io.millrace.mirror.copy.Copies;
import io.millrace.mirror.copy.Takeover;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.protocol.ApiMessage;
import java.util.List;

/// The mirrors at a broker.
final class MirrorPart implements Part {
  private final MirrorServices services;
  private final Copies copies;
  private final Workers workers;
  private final GroupAdmission admission;
  private final ImageListener images;
  private final List<Route<?>> routes;

  MirrorPart(BrokerServices broker) {
    services = MirrorServices.of(broker);
    copies = new Copies(services);
    workers = new Workers(services, copies);
    admission = new GroupAdmission(services);
    routes = new MirrorRoutes(services, copies, workers).all();
    Takeover takeover = new Takeover(broker.metadata());
    images = broker.onceCurrent(delta -> workers.follow(delta.after()));
    broker.hooks().replicas().add(takeover);
    broker.hooks().leadership().addAll(List.of(takeover, copies));
    broker.hooks().interceptors().add(this::intercept);
  }

  @SuppressWarnings("unchecked") // the requests of one API are of one class
  private ApiHandler<?> intercept(ApiHandler<?> handler) {
    return switch (handler.api()) {
      case PRODUCE -> new Forwarder((ApiHandler<ApiMessage>) handler, services, copies);
      case JOIN_GROUP, CONSUMER_GROUP_HEARTBEAT, STREAMS_GROUP_HEARTBEAT, SHARE_GROUP_HEARTBEAT ->
          new GroupGate((ApiHandler<ApiMessage>) handler, services.broker().metadata(), admission);
      default -> handler;
    };
  }

  @Override
  public List<Route<?>> routes() {
    return routes;
  }

  @Override
  public List<MetricSource> metrics() {
    return List.of(new MirrorMetrics(services, copies, workers));
  }

  @Override
  public void onImage(ImageDelta delta) {
    images.onImage(delta);
  }

  @Override
  public void close() throws InterruptedException {
    workers.close();
  }
}
