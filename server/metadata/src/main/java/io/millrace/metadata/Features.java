package io.millrace.metadata;

import io.millrace.metadata.record.FeatureLevelRecord;
import io.millrace.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The finalized feature levels of the cluster (KIP-584): a part of the [ClusterImage].
///
/// @param levels by name, without unused features
public record Features(PSortedMap<String, Short> levels) {
  /// Set in clusters that began with a balancer, where it is on by default.
  public static final String BALANCER = "millrace.balancer";

  /// The range of producer ids. A cluster that mirrors another takes a different one.
  public static final String PRODUCER_ID_RANGE = "millrace.producer.id.range";

  static final Features NONE = new Features(TreePMap.empty());

  /// The level of a feature, 0 if it is not used.
  public short level(String name) {
    return levels.getOrDefault(name, (short) 0);
  }

  Features apply(FeatureLevelRecord record) {
    return new Features(
        record.featureLevel() == 0
            ? levels.minus(record.name())
            : levels.plus(record.name(), record.featureLevel()));
  }

  /// The record that sets the level of a feature. Level 0 disables it.
  public static MetadataRecord toRecord(String name, short level) {
    return FeatureLevelRecord.builder().name(name).featureLevel(level).build();
  }

  /// The records that rebuild these levels from scratch.
  List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = new ArrayList<>();
    levels.forEach((name, level) -> records.add(toRecord(name, level)));
    return records;
  }
}
