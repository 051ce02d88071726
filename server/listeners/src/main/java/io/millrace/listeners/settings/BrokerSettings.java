package io.millrace.listeners.settings;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.GroupConfigs;
import io.millrace.metadata.config.TopicConfigs;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The effective settings of this broker, of topics and of groups. A topic or group setting
/// overrides a dynamic per-broker or cluster-wide setting (KIP-226), which overrides the static
/// settings. Safe for use by several tasks.
public final class BrokerSettings {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerSettings.class);

  private final int nodeId;
  private final Config started;

  /// The last result. The settings of brokers rarely change from one image to the next, and most
  /// topics have none of their own.
  private volatile Known known;

  private record Known(
      SortedMap<String, String> all,
      SortedMap<String, String> own,
      Config broker,
      Config topic,
      Config group) {
    static Known of(Config started, SortedMap<String, String> all, SortedMap<String, String> own) {
      Config broker = BrokerConfigs.effective(started, all, own);
      return new Known(
          all,
          own,
          broker,
          TopicConfigs.effective(broker, new TreeMap<>()),
          GroupConfigs.effective(broker, new TreeMap<>()));
    }
  }

  public BrokerSettings(int nodeId, Config started) {
    this.nodeId = nodeId;
    this.started = started;
    this.known = Known.of(started, new TreeMap<>(), new TreeMap<>());
  }

  public int nodeId() {
    return nodeId;
  }

  /// The static settings, as read at startup.
  public Config started() {
    return started;
  }

  /// The effective settings of the broker in an image.
  public Config effective(ClusterImage image) {
    return known(image).broker();
  }

  /// Warns about static settings that a cluster-wide value overrides.
  public void warnOfOverridden(ClusterImage image) {
    for (Map.Entry<String, String> each : image.config(ConfigResource.ALL_BROKERS).entrySet()) {
      String name = each.getKey();
      if (started.isGiven(name)
          && !started.findText(name).map(String::strip).equals(Optional.of(each.getValue()))) {
        LOG.warn(
            "{} is {} on all brokers, not what this one was started with. To change it now, run"
                + " 'millrace config set all {}=VALUE'",
            name,
            each.getValue(),
            name);
      }
    }
  }

  /// The effective settings of a topic, whether or not it exists.
  public Config topic(ClusterImage image, String name) {
    Known now = known(image);
    SortedMap<String, String> own = image.config(ConfigResource.topic(name));
    return own.isEmpty() ? now.topic() : TopicConfigs.effective(now.broker(), own);
  }

  /// The effective settings of a group, whether or not it exists.
  public Config group(ClusterImage image, String id) {
    Known now = known(image);
    SortedMap<String, String> own = image.config(new ConfigResource(ConfigResource.Type.GROUP, id));
    return own.isEmpty() ? now.group() : GroupConfigs.effective(now.broker(), own);
  }

  private Known known(ClusterImage image) {
    SortedMap<String, String> all = image.config(ConfigResource.ALL_BROKERS);
    SortedMap<String, String> own = image.config(ConfigResource.broker(nodeId));
    Known last = known;
    if (!last.all().equals(all) || !last.own().equals(own)) {
      last = Known.of(started, all, own);
      known = last;
    }
    return last;
  }
}
