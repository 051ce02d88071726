package io.millrace.cluster.membership;

import java.util.List;

/// The features of the cluster (KIP-584). `epoch` grows with each change of a level.
public record FeatureLevels(long epoch, List<Feature> features) {
  /// The levels of a feature that this node supports, and the finalized level. Level 0 means that
  /// the feature is off.
  public record Feature(String name, short minSupported, short maxSupported, short finalized) {}
}
