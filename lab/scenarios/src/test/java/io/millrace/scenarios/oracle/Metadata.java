package io.millrace.scenarios.oracle;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.Config;
import java.util.List;

/// What the [Ledger] follows of a cluster.
public interface Metadata {
  ClusterImage image();

  /// The settings that a topic may have on any node.
  List<Config> configs(ClusterImage image, String topic);
}
