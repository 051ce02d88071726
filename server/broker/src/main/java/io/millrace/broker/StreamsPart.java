package io.millrace.broker;

import io.millrace.broker.api.Route;
import io.millrace.broker.api.streams.StreamsRoutes;
import io.millrace.protocol.message.ApiKey;
import java.util.List;

/// The APIs of streams groups. They need the group coordinator, and CreateTopics as the listeners
/// serve it to clients.
record StreamsPart(CoordinatorsPart coordinators, ConnectionsPart connections) implements Part {
  @Override
  public List<Route<?>> routes() {
    return StreamsRoutes.all(
        coordinators.groups(), () -> connections.clientHandler(ApiKey.CREATE_TOPICS));
  }
}
