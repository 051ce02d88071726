package io.millrace.metadata.controller.partition;

import io.millrace.metadata.Broker;
import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Impairment;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.protocol.Uuid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Chooses the log directory of a new replica. Among the broker's least impaired online directories
/// it picks the one with the fewest replicas, including those it has just placed.
///
/// In Kafka the broker chooses a directory and reports it later (KIP-858). If a directory fails
/// before that, the controller does not know which replicas are lost, and one could restart empty
/// while it is still in the ISR. Here the metadata always says where a replica is.
public final class DirectoryPlacer {
  private final ClusterImage image;

  /// The number of replicas in each directory. Filled only when a broker has several directories,
  /// because counting scans all partitions.
  private final Map<Uuid, Integer> counts = new HashMap<>();

  private Map<Integer, Uuid> preferred = Map.of();

  public DirectoryPlacer(ClusterImage image) {
    this.image = image;
  }

  /// From now on, takes these directories of their brokers unless they are offline or impaired. The
  /// balancer knows their free space, which the metadata lack.
  void prefer(Map<Integer, Uuid> directories) {
    preferred = directories;
  }

  /// Chooses the directory for one more replica on a broker. Zero if the broker registered none.
  Uuid place(int broker) {
    List<Uuid> directories = image.broker(broker).map(Broker::logDirs).orElse(List.of());
    if (directories.size() <= 1) {
      return directories.isEmpty() ? Uuid.ZERO : directories.getFirst();
    }
    if (counts.isEmpty()) {
      for (Topic topic : image.topics().all()) {
        for (Partition partition : topic.partitions().values()) {
          partition.directories().forEach(this::count);
        }
      }
    }
    BrokerStorage storage = image.nodes().storageOf(broker);
    Uuid wanted = preferred.get(broker);
    if (wanted != null
        && directories.contains(wanted)
        && storage.impairment(wanted) == Impairment.NONE) {
      count(wanted);
      return wanted;
    }
    Uuid chosen = directories.getFirst();
    for (Uuid each : directories) {
      int impairment = storage.impairment(each).compareTo(storage.impairment(chosen));
      if (impairment < 0
          || (impairment == 0 && counts.getOrDefault(each, 0) < counts.getOrDefault(chosen, 0))) {
        chosen = each;
      }
    }
    count(chosen);
    return chosen;
  }

  private void count(Uuid directory) {
    counts.merge(directory, 1, Integer::sum);
  }
}
