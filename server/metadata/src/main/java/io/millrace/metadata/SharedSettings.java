package io.millrace.metadata;

import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// The settings that must be the same on the controller and every leader, because they define when
/// a record is committed. If each node read them from its own file, a leader could commit alone
/// while the controller assumes two replicas, and elects one that lacks the record (KIP-966).
///
/// So as soon as a cluster has more than one broker, the controller's values become cluster-wide
/// dynamic settings. From then on they can only be changed dynamically, for all brokers.
public final class SharedSettings {
  private static final String MIN_ISR = BrokerKeys.MIN_INSYNC_REPLICAS.name();
  private static final List<String> NAMES = List.of(BrokerKeys.LOG_DURABILITY.name(), MIN_ISR);

  private SharedSettings() {}

  public static boolean contains(String name) {
    return NAMES.contains(name);
  }

  /// The effective settings of a broker without overrides, given the controller's startup settings
  /// `started`.
  public static Config ofAllBrokers(Config started, ClusterImage image) {
    return BrokerConfigs.effective(
        started, image.config(ConfigResource.ALL_BROKERS), new TreeMap<>());
  }

  /// The records that set the shared settings that are still unset, from the controller's startup
  /// settings `started`.
  ///
  /// A controller without a value for `min.insync.replicas` leaves it to the leaders. It then
  /// assumes one in-sync replica, the minimum for any commit.
  public static List<MetadataRecord> missing(Config started, ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>();
    if (image.brokers().size() < 2) {
      return records;
    }
    for (String name : NAMES) {
      boolean isMissing = !image.config(ConfigResource.ALL_BROKERS).containsKey(name);
      if (isMissing && (started.isGiven(name) || !name.equals(MIN_ISR))) {
        String value = started.findText(name).orElseThrow().strip();
        records.add(ConfigResource.ALL_BROKERS.toRecord(name, value));
      }
    }
    return records;
  }
}
