package io.millrace.metadata.controller.decision;

import io.millrace.host.Entropy;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.SharedSettings;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.record.MetadataRecord;
import java.util.List;

/// Everything that a decision of the controller may depend on.
///
/// @param image the cluster with everything that was decided before, committed or not
/// @param started the settings that this node was started with
/// @param entropy for topic ids, and for the start of the placement of replicas
/// @param nowMs the wall-clock time, which changes of partitions record
public record Situation(ClusterImage image, Config started, Entropy entropy, long nowMs) {

  /// The situation after the first records of a decision, for the records that follow from them.
  public Situation after(List<MetadataRecord> records) {
    return new Situation(image.applyAll(image.epoch(), records), started, entropy, nowMs);
  }

  /// The settings of a broker without settings of its own.
  public Config brokerSettings() {
    return SharedSettings.ofAllBrokers(started, image);
  }
}
