package io.millrace.tiering.upload;

import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.config.Config;
import io.millrace.replication.Partitions;
import io.millrace.tiering.Catalog;
import io.millrace.tiering.TieringSettings;
import io.millrace.tiering.backup.Ownership;
import io.millrace.tiering.bucket.Buckets;
import io.millrace.tiering.read.Downloads;
import java.util.function.Function;

/// What the uploads of a broker work with.
///
/// @param topics the effective settings of a topic, by name
public record UploadContext(
    Host host,
    int brokerId,
    Catalog catalog,
    TieringSettings settings,
    Function<String, Config> topics,
    Partitions partitions,
    Downloads downloads) {
  Clock clock() {
    return host.clock();
  }

  Archive archive() {
    return catalog.committed().archive();
  }

  /// Returns a planner with the newest catalog.
  UploadPlanner planner() {
    return new UploadPlanner(archive(), settings.hasBackup(), ownership().isInForce());
  }

  public Ownership ownership() {
    return new Ownership(host, brokerId, catalog, buckets());
  }

  Buckets buckets() {
    return downloads.reader().buckets();
  }

  /// The active broker with the lowest id; -1 if there is none.
  static int firstBroker(ClusterImage image) {
    return image.brokers().values().stream()
        .filter(Broker::isActive)
        .mapToInt(Broker::id)
        .min()
        .orElse(-1);
  }

  boolean isFirstIn(ClusterImage image) {
    return firstBroker(image) == brokerId;
  }
}
