package io.millrace.cluster.membership;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClientRecords;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureRange;
import io.millrace.metadata.MaskSettings;
import io.millrace.metadata.SchemaSettings;
import io.millrace.metadata.Trash;
import io.millrace.metadata.alias.TopicAliases;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.identity.Memberships;
import io.millrace.metadata.mirror.Mirrors;
import io.millrace.metadata.table.Tables;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The features of Kafka that this version supports (KIP-584), with their levels.
///
/// Clients do not use a feature that is not listed. Where this version implements only the newest
/// level, it supports no other, so that no downgrade is offered that would change nothing.
public final class SupportedFeatures {
  public static final String SHARE_GROUPS = "share.version";

  /// Kafka's level 4.4-IV2.
  private static final FeatureLevels.Feature METADATA_VERSION =
      new FeatureLevels.Feature("metadata.version", (short) 33, (short) 33, (short) 33);

  /// 1 is the consumer group protocol of KIP-848.
  private static final FeatureLevels.Feature GROUP_VERSION =
      new FeatureLevels.Feature("group.version", (short) 1, (short) 1, (short) 1);

  /// 2 gives a producer a new epoch with every transaction (KIP-890).
  private static final FeatureLevels.Feature TRANSACTION_VERSION =
      new FeatureLevels.Feature("transaction.version", (short) 0, (short) 2, (short) 2);

  /// 1 keeps the eligible leader replicas, which may lead although they are not in sync any more
  /// (KIP-966).
  private static final FeatureLevels.Feature ELR_VERSION =
      new FeatureLevels.Feature(
          "eligible.leader.replicas.version", (short) 1, (short) 1, (short) 1);

  /// 1 is share groups (KIP-932), and 2 adds their dead letters (KIP-1191).
  private static final FeatureLevels.Feature SHARE_VERSION =
      new FeatureLevels.Feature(SHARE_GROUPS, (short) 2, (short) 2, (short) 2);

  /// 1 is streams groups (KIP-1071).
  private static final FeatureLevels.Feature STREAMS_VERSION =
      new FeatureLevels.Feature("streams.version", (short) 1, (short) 1, (short) 1);

  private static final List<FeatureLevels.Feature> SUPPORTED =
      List.of(
          ELR_VERSION,
          GROUP_VERSION,
          METADATA_VERSION,
          SHARE_VERSION,
          STREAMS_VERSION,
          TRANSACTION_VERSION);

  /// The features that are on as soon as all brokers support them. Their levels are not stored,
  /// because a stored level would keep the previous version from rejoining the cluster.
  private static final List<FeatureLevels.Feature> IMPLIED =
      List.of(SHARE_VERSION, STREAMS_VERSION);

  private SupportedFeatures() {}

  /// The levels that a new cluster starts with.
  public static SortedMap<String, Short> initialLevels() {
    TreeMap<String, Short> levels = new TreeMap<>();
    for (FeatureLevels.Feature feature : SUPPORTED) {
      if (!IMPLIED.contains(feature)) {
        levels.put(feature.name(), feature.finalized());
      }
    }
    return levels;
  }

  /// The levels that this node supports, by name.
  public static SortedMap<String, FeatureRange> ranges() {
    TreeMap<String, FeatureRange> ranges = new TreeMap<>();
    for (FeatureLevels.Feature feature : SUPPORTED) {
      ranges.put(feature.name(), new FeatureRange(feature.minSupported(), feature.maxSupported()));
    }
    return Collections.unmodifiableSortedMap(ranges);
  }

  /// The features that a node registers with, including those that Kafka does not have.
  static SortedMap<String, FeatureRange> registered() {
    TreeMap<String, FeatureRange> ranges = new TreeMap<>(ranges());
    ranges.put(ClientRecords.FEATURE, new FeatureRange((short) 1, (short) 1));
    ranges.put(SchemaSettings.FEATURE, new FeatureRange((short) 1, (short) 1));
    ranges.put(Mirrors.FEATURE, new FeatureRange((short) 1, (short) 1));
    ranges.put(Memberships.FEATURE, new FeatureRange((short) 1, (short) 1));
    ranges.put(Tables.FEATURE, new FeatureRange((short) 1, (short) 1));
    ranges.put(MaskSettings.FEATURE, new FeatureRange((short) 1, (short) 1));
    ranges.put(Trash.FEATURE, new FeatureRange((short) 1, (short) 1));
    ranges.put(TopicAliases.FEATURE, new FeatureRange((short) 1, (short) 1));
    ranges.put(Archive.FEATURE, new FeatureRange((short) 1, (short) 1));
    ranges.put(Archive.TICKETS_FEATURE, new FeatureRange((short) 1, (short) 1));
    return ranges;
  }

  /// Returns a broker that has registered without a feature, if there is one. An imported broker
  /// has no features until it starts.
  public static Optional<Integer> brokerWithout(String feature, ClusterImage image) {
    return image.brokers().values().stream()
        .filter(broker -> !broker.features().isEmpty() && !broker.features().containsKey(feature))
        .map(Broker::id)
        .findFirst();
  }

  /// The supported levels, with the finalized ones.
  public static FeatureLevels levels(ClusterImage image) {
    List<FeatureLevels.Feature> features = new ArrayList<>();
    for (FeatureLevels.Feature feature : SUPPORTED) {
      boolean isImplied =
          IMPLIED.contains(feature) && brokerWithout(feature.name(), image).isEmpty();
      short finalized = isImplied ? feature.finalized() : image.features().level(feature.name());
      features.add(
          new FeatureLevels.Feature(
              feature.name(), feature.minSupported(), feature.maxSupported(), finalized));
    }
    return new FeatureLevels(image.offset(), features);
  }
}
