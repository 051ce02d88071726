package io.millrace.metadata.controller.partition;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.controller.decision.Situation;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the topic settings that affect elections. Topics without overrides, of which there may be
/// thousands, share one result. An instance serves one decision, so only one task uses it.
public final class TopicRules {
  private final ClusterImage image;
  private final Config defaults;
  private final Rules defaultRules;
  private final Map<String, Rules> known = new HashMap<>();

  /// The rules of a topic.
  ///
  /// @param minIsr how many replicas have to be in sync for a commit
  /// @param allowsUncleanElection whether a replica that is known to lack committed records may
  ///   lead
  /// @param survivesCrashes whether a replica that crashed still has every record that it
  ///   acknowledged, because they were on stable storage
  public record Rules(int minIsr, boolean allowsUncleanElection, boolean survivesCrashes) {}

  public TopicRules(Situation situation) {
    this.image = situation.image();
    this.defaults = TopicConfigs.effective(situation.brokerSettings(), new TreeMap<>());
    this.defaultRules = read(new TreeMap<>());
  }

  public Rules of(String topic) {
    @Nullable Rules found = known.get(topic);
    if (found == null) {
      SortedMap<String, String> own = image.config(ConfigResource.topic(topic));
      found = own.isEmpty() ? defaultRules : read(own);
      known.put(topic, found);
    }
    return found;
  }

  private Rules read(SortedMap<String, String> own) {
    return new Rules(
        value(own, TopicKeys.MIN_INSYNC_REPLICAS),
        value(own, TopicKeys.UNCLEAN_LEADER_ELECTION_ENABLE),
        value(own, TopicKeys.DURABILITY).equals("fsync"));
  }

  /// Reads a single setting of a topic, because most others do not matter here.
  private <T> T value(SortedMap<String, String> own, ConfigKey<T> key) {
    @Nullable String value = own.get(key.name());
    if (value != null) {
      Config given =
          Config.ofValid(TopicConfigs.table(), Collections.singletonMap(key.name(), value));
      if (given.isGiven(key)) {
        return given.get(key);
      }
    }
    return defaults.get(key);
  }
}
