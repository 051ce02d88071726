package io.millrace.registry.node;

import io.millrace.broker.api.LatestMetadata;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.Partition;
import io.millrace.metadata.SchemaSettings;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.registry.RegistryError;
import java.util.Optional;

/// The topic of the schema registry. The registry uses it only while it has the setting
/// `schema.registry.enable`, which a topic that the registry creates has from the start. A topic
/// without it may belong to another registry, and is neither read nor written.
///
/// @param name empty if the registry is turned off
public record RegistryTopic(String name) {
  static final int PARTITION = 0;

  public static RegistryTopic of(Config broker) {
    return new RegistryTopic(broker.get(BrokerKeys.SCHEMA_REGISTRY_TOPIC).strip());
  }

  /// Whether the topic exists and belongs to the registry.
  boolean isOwned(ClusterImage image) {
    return SchemaSettings.isOfRegistry(image.config(ConfigResource.topic(name)));
  }

  /// Like [#isOwned], but before it says no, it waits for what the controller has committed:
  /// another broker may just have created the topic.
  boolean isOwnedByNow(CommittedMetadata metadata, LatestMetadata latest)
      throws InterruptedException {
    if (!isOwned(metadata.committed())) {
      latest.await();
    }
    return isOwned(metadata.committed());
  }

  /// Returns the topic; empty if it is yet to be created. Throws `HttpError` if the registry may
  /// not use it.
  Optional<Topic> find(ClusterImage image) {
    if (name.isEmpty()) {
      throw RegistryError.NOT_PERMITTED.because(
          "The schema registry is turned off: " + BrokerKeys.SCHEMA_REGISTRY_TOPIC + " is empty.");
    }
    Optional<Topic> topic = image.topic(name);
    if (topic.isPresent() && !isOwned(image)) {
      throw RegistryError.NOT_PERMITTED.because(
          ("The topic %s may belong to another schema registry. To take it over, stop that registry and run"
                  + " 'millrace topic set %s %s=true'. To run both, set %s to another name.")
              .formatted(
                  name, name, TopicKeys.SCHEMA_REGISTRY_ENABLE, BrokerKeys.SCHEMA_REGISTRY_TOPIC));
    }
    return topic;
  }

  /// The broker that leads the topic; negative if there is none.
  static int leader(Topic topic) {
    Partition partition = topic.partitions().get(PARTITION);
    return partition != null && partition.hasLeader() ? partition.leader() : -1;
  }
}
