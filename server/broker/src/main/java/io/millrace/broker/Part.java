package io.millrace.broker;

import io.millrace.broker.api.Route;
import io.millrace.broker.metrics.MetricSource;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import java.io.IOException;
import java.util.List;

/// A part of a node. [BrokerServer] orders the parts: they start and apply metadata changes in that
/// order, and close in reverse.
interface Part extends ImageListener {
  /// The APIs that this part serves to clients and other brokers.
  default List<Route<?>> routes() {
    return List.of();
  }

  /// The metrics of this part.
  default List<MetricSource> metrics() {
    return List.of();
  }

  /// Returns when the next part can be started.
  default void start() throws IOException, InterruptedException {}

  @Override
  default void onImage(ImageDelta delta) {}

  default void close() throws IOException, InterruptedException {}
}
