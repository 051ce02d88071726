package io.millrace.test;

import io.millrace.client.admin.NewTopic;
import io.millrace.client.error.ClientException;
import io.millrace.config.ServerProperties;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The broker configuration that a [MillraceTest] specifies.
record BrokerSpec(int brokers, List<NewTopic> topics, Map<String, String> settings) {
  /// For a class that has the extension without the annotation.
  static final BrokerSpec DEFAULT = new BrokerSpec(1, List.of(), Map.of());

  private static final Pattern TOPIC = Pattern.compile("([^:]+)(?::([1-9]\\d{0,8}))?");

  static BrokerSpec of(MillraceTest annotation) {
    Map<String, String> settings = new TreeMap<>();
    for (String setting : annotation.settings()) {
      List<String> parts = List.of(setting.split("=", 2));
      if (parts.size() < 2 || parts.getFirst().isBlank()) {
        throw invalid("setting '" + setting + "' is not NAME=VALUE, such as num.partitions=3");
      }
      if (settings.put(parts.getFirst().strip(), parts.getLast().strip()) != null) {
        throw invalid("setting '" + parts.getFirst().strip() + "' is named twice");
      }
    }
    Map<String, NewTopic> topics = new TreeMap<>();
    for (String text : annotation.topics()) {
      NewTopic topic = topic(text);
      if (topics.put(topic.name(), topic) != null) {
        throw invalid("topic '" + topic.name() + "' is named twice");
      }
    }
    return new BrokerSpec(annotation.brokers(), List.copyOf(topics.values()), settings);
  }

  private static NewTopic topic(String text) {
    Matcher parts = TOPIC.matcher(text);
    if (!parts.matches()) {
      throw invalid("topic '" + text + "' is not NAME or NAME:PARTITIONS, such as orders:3");
    }
    NewTopic topic = NewTopic.of(parts.group(1));
    return parts.group(2) == null ? topic : topic.withPartitions(Integer.parseInt(parts.group(2)));
  }

  private static IllegalArgumentException invalid(String problem) {
    return new IllegalArgumentException("@MillraceTest: " + problem);
  }

  TestBroker start() {
    ServerProperties.Builder given = ServerProperties.builder();
    settings.forEach((name, value) -> given.put(name, value, "@MillraceTest"));
    List<String> unknown = given.build().ignored();
    if (!unknown.isEmpty()) {
      throw invalid("brokers have no such settings: " + String.join(", ", unknown));
    }
    return TestBroker.start(brokers, settings);
  }

  /// Creates the topics that are missing.
  void createTopics(TestBroker broker) {
    for (NewTopic topic : topics) {
      try {
        broker.observer().admin().topics().create(topic);
      } catch (ClientException.Refused e) {
        if (e.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
          throw e;
        }
      }
    }
  }
}
