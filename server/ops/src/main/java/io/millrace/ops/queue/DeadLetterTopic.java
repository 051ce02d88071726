package io.millrace.ops.queue;

import io.millrace.client.Client;
import io.millrace.client.admin.Setting;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.error.ClientException;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.GroupKeys;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Optional;

/// Finds a group's dead-letter topic, and checks that brokers will write to it.
public final class DeadLetterTopic {
  /// The group setting that names it.
  public static final String SETTING = GroupKeys.ERRORS_DEADLETTERQUEUE_TOPIC_NAME.name();

  private static final String ENABLE = TopicKeys.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE.name();
  private static final String PREFIX = BrokerKeys.ERRORS_DEADLETTERQUEUE_TOPIC_NAME_PREFIX.name();
  private static final String AUTO_CREATE =
      BrokerKeys.ERRORS_DEADLETTERQUEUE_AUTO_CREATE_TOPICS_ENABLE.name();

  private DeadLetterTopic() {}

  /// Returns the topic that a group's settings name.
  public static Optional<String> of(Client client, String group) {
    return value(client.admin().settings().of(SettingsOf.GROUP, group), SETTING)
        .filter(name -> !name.isEmpty());
  }

  /// Returns why the topic would get no dead letters, with the remedy; empty if it would.
  public static Optional<String> problem(Client client, String topic) {
    List<Setting> broker = brokerSettings(client);
    String prefix = value(broker, PREFIX).orElse("");
    if (!topic.startsWith(prefix) || topic.startsWith("__")) {
      return Optional.of(
          "the name of a dead-letter topic must start with '%s' (%s), and '%s' does not"
              .formatted(prefix, PREFIX, topic));
    }
    try {
      List<Setting> settings = client.admin().settings().of(SettingsOf.TOPIC, topic);
      if (isCompacted(settings)) {
        return Optional.of(
            "topic '%s' is compacted, and takes no dead letters until you run: millrace topic set %s cleanup.policy=delete"
                .formatted(topic, topic));
      }
      return isOn(settings, ENABLE)
          ? Optional.empty()
          : Optional.of(
              "topic '%s' takes no dead letters until you run: millrace topic set %s %s=true"
                  .formatted(topic, topic, ENABLE));
    } catch (ClientException.Refused e) {
      if (e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        return Optional.of("the dead-letter topic cannot be checked: " + e.getMessage());
      }
      return isOn(broker, AUTO_CREATE)
          ? Optional.empty()
          : Optional.of(
              "there is no dead-letter topic '%s' until you run: millrace topic create %s -c %s=true"
                  .formatted(topic, topic, ENABLE));
    }
  }

  static boolean isCompacted(List<Setting> topicSettings) {
    return value(topicSettings, TopicKeys.CLEANUP_POLICY.name()).orElse("").contains("compact");
  }

  /// Empty if the user may not see them. The topic itself can still be checked.
  private static List<Setting> brokerSettings(Client client) {
    try {
      return client.admin().settings().ofAnyBroker();
    } catch (ClientException.Refused e) {
      return List.of();
    }
  }

  private static boolean isOn(List<Setting> settings, String name) {
    return value(settings, name).filter("true"::equalsIgnoreCase).isPresent();
  }

  private static Optional<String> value(List<Setting> settings, String name) {
    return settings.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .map(Setting::value);
  }
}
