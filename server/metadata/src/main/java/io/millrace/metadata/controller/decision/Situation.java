package io.millrace.metadata.controller.decision;

import io.millrace.host.Entropy;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.SharedSettings;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.record.MetadataRecord;
import java.util.List;

/// Everything that a controller decision may depend on.
///
/// @param image the cluster after all earlier decisions, committed or not
/// @param started this node's startup settings
/// @param entropy for topic ids and the starting point of replica placement
/// @param nowMs the wall-clock time, which is recorded in partition changes
public record Situation(ClusterImage image, Config started, Entropy entropy, long nowMs) {

  /// The situation after the first records of a decision, for deciding the follow-up records.
  public Situation after(List<MetadataRecord> records) {
    return new Situation(image.applyAll(image.epoch(), records), started, entropy, nowMs);
  }

  /// The effective settings of a broker without overrides.
  public Config brokerSettings() {
    return SharedSettings.ofAllBrokers(started, image);
  }
}
