package io.millrace.bench;

import io.millrace.nodes.LocalCluster;
import java.util.Map;

/// A part of the comparison that needs a cluster.
interface ClusterPart {
  /// Additional settings for every node.
  default Map<String, String> settings() {
    return Map.of();
  }

  /// Runs the part with a cluster that has not been started, on empty directories. The caller
  /// closes the cluster and deletes the directories.
  void run(LocalCluster cluster, Part.Recorder recorder) throws Exception;
}
