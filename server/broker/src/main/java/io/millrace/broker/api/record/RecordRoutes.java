package io.millrace.broker.api.record;

import io.millrace.broker.api.TopicIds;
import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.config.FetchLimits;
import io.millrace.host.Clock;
import io.millrace.listeners.metrics.Traffic;
import io.millrace.listeners.request.BatchCheck;
import io.millrace.listeners.route.Route;
import io.millrace.replication.FetchSessions;
import java.util.List;

/// The APIs that write, read and delete records.
public final class RecordRoutes {
  private RecordRoutes() {}

  /// Returns all routes.

  public static List<Route<?>> all(
      PartitionLocator locator,
      ProduceVerification verification,
      BatchCheck check,
      FetchSessions sessions,
      FetchLimits limits,
      ClusterMetadata metadata,
      Traffic traffic,
      Clock clock) {
    RecordGuards guards = new RecordGuards(new TopicIds(metadata));
    return List.of(
        new Route<>(
            new ProduceHandler(locator, clock, verification, check, traffic), guards::produce),
        new Route<>(new FetchHandler(sessions, clock, limits.maxBytes()), guards::fetch),
        new Route<>(
            new ListOffsetsHandler(locator, clock, limits.storeTimeout()), guards::listOffsets),
        new Route<>(new OffsetForLeaderEpochHandler(locator), guards::offsetForLeaderEpoch),
        new Route<>(new DeleteRecordsHandler(locator, clock), guards::deleteRecords),
        new Route<>(new DescribeProducersHandler(locator), guards::describeProducers),
        new Route<>(new DescribeBacklogHandler(locator), guards::describeBacklog));
  }
}
