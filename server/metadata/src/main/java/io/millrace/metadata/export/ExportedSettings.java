package io.millrace.metadata.export;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.StoredSettings;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigDefinition;
import io.millrace.metadata.config.OtherConfigs;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Divides the dynamic settings into those that a single Kafka node gets, and the others.
final class ExportedSettings {
  /// Kafka's default of `group.share.max.delivery.count.limit`, which is lower than ours.
  private static final Config KAFKA_DEFAULTS =
      BrokerConfigs.read(Map.of("group.share.max.delivery.count.limit", "10"));

  private final int broker;
  private final KafkaVersion version;
  private final List<MetadataRecord> records = new ArrayList<>();
  private final List<String> leftOut = new ArrayList<>();

  ExportedSettings(ClusterImage image, int broker, KafkaVersion version) {
    this.broker = broker;
    this.version = version;
    for (ConfigResource resource : image.settings().byResource().keySet()) {
      Map<String, String> invalid =
          StoredSettings.validationErrors(KAFKA_DEFAULTS, image, resource);
      image.config(resource).forEach((name, value) -> add(resource, name, value, invalid));
    }
  }

  List<MetadataRecord> records() {
    return records;
  }

  /// One line for each setting that is not in [#records], without secrets.
  List<String> leftOut() {
    return leftOut;
  }

  private void add(
      ConfigResource resource, String name, String value, Map<String, String> invalid) {
    Optional<String> obstacle =
        obstacle(resource, name).or(() -> Optional.ofNullable(invalid.get(name)));
    if (obstacle.isEmpty()) {
      records.add(resource.toRecord(name, value));
    } else {
      String shown = StoredSettings.mayBeSecret(resource.type(), name) ? name : name + "=" + value;
      String owner =
          resource.equals(ConfigResource.ALL_BROKERS) ? "all brokers" : resource.toString();
      leftOut.add("setting %s of %s: %s".formatted(shown, owner, obstacle.get()));
    }
  }

  private Optional<String> obstacle(ConfigResource resource, String name) {
    boolean isOfBroker = resource.type() == ConfigResource.Type.BROKER;
    if (definition(resource.type(), name).map(ConfigDefinition::isOwn).orElse(true)
        || !version.hasSetting(resource.type(), name)) {
      return Optional.of("Kafka " + version + " has no such setting");
    }
    if (isOfBroker
        && !resource.equals(ConfigResource.ALL_BROKERS)
        && !resource.equals(ConfigResource.broker(broker))) {
      return Optional.of("that broker is not exported");
    }
    if (name.matches("(log\\.)?(remote|local\\.retention)\\..*")) {
      return Optional.of("set it again when Kafka has a plugin for tiered storage");
    }
    if (isOfBroker && !isTopicDefault(name)) {
      // Such a setting may name a listener or file that Kafka lacks, and keep it from starting.
      return Optional.of("put it into server.properties, or set it again");
    }
    return Optional.empty();
  }

  private static Optional<ConfigDefinition> definition(ConfigResource.Type type, String name) {
    return switch (type) {
      case TOPIC -> TopicConfigs.table().find(name);
      case BROKER -> BrokerConfigs.find(name);
      case GROUP -> OtherConfigs.group().find(name);
      case CLIENT_METRICS -> OtherConfigs.clientMetrics().find(name);
      case BROKER_LOGGER -> Optional.empty();
    };
  }

  private static boolean isTopicDefault(String name) {
    return TopicConfigs.table().keys().stream()
        .flatMap(setting -> setting.synonyms().stream())
        .anyMatch(synonym -> synonym.name().equals(name));
  }
}
