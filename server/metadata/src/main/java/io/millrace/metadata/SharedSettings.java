package io.millrace.metadata;

import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The settings that must be the same on the controller and every leader, because they define when
/// a record is committed. If each node read them from its own file, a leader could commit alone
/// while the controller assumes two replicas, and elects one that lacks the record (KIP-966).
///
/// So as soon as a cluster has more than one broker, the controller's values become cluster-wide
/// dynamic settings. From then on they change for all brokers at once: dynamically, or when the
/// last broker is restarted with a new value.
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

  /// The shared settings that a broker was started with. One that was not given has an empty value.
  public static SortedMap<String, String> declaredIn(Config started) {
    SortedMap<String, String> declared = new TreeMap<>();
    for (String name : NAMES) {
      declared.put(name, started.isGiven(name) ? started.findText(name).orElseThrow().strip() : "");
    }
    return declared;
  }

  /// Returns the settings that change because a broker has registered again, and `image` shows all
  /// brokers with the same new value. A value stays if the broker did not have it before: an
  /// operator has then set it dynamically.
  ///
  /// @param before what the broker had declared until now
  public static SortedMap<String, String> redeclared(
      SortedMap<String, String> before, ClusterImage image) {
    SortedMap<String, String> changes = new TreeMap<>();
    before.forEach(
        (name, old) -> {
          if (!contains(name)) {
            return; // a later version has declared it
          }
          String current = image.config(ConfigResource.ALL_BROKERS).get(name);
          List<String> values =
              image.brokers().keySet().stream()
                  .map(id -> image.nodes().storageOf(id).declared().getOrDefault(name, ""))
                  .distinct()
                  .toList();
          String had =
              old.isEmpty() ? BrokerConfigs.read(Map.of()).findText(name).orElseThrow() : old;
          if (had.equals(current)
              && values.size() == 1
              && !values.getFirst().isEmpty()
              && !values.getFirst().equals(current)) {
            changes.put(name, values.getFirst());
          }
        });
    return changes;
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
