package io.millrace.cluster;

import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import java.io.IOException;
import java.util.List;

/// A part of a node. Its parts start and apply metadata changes in their order, and close in
/// reverse.
public interface Part extends ImageListener {
  /// Returns a part that only serves APIs.
  static Part serving(List<Route<?>> routes) {
    return new Part() {
      @Override
      public List<Route<?>> routes() {
        return routes;
      }
    };
  }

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
