package io.millrace.queue.state;

import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.cluster.producer.ClusterProducer;
import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.config.GroupKeys;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopicConfig;
import io.millrace.queue.partition.DeadLetterSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Writes dead letters to the topics that allow it (KIP-1191). No ACL applies, because the topic
/// has agreed by its setting.
public record ClusterDeadLetters(ClusterProducer producer, BrokerSettings settings)
    implements DeadLetterSink {
  /// The room that a new topic leaves for the headers of a dead letter.
  private static final int HEADER_BYTES = 64 << 10;

  @Override
  public int prepare(String topic, int sourceMaxBytes) throws IOException, InterruptedException {
    Config broker = settings.effective(producer.metadata().committed());
    String prefix = broker.get(BrokerKeys.ERRORS_DEADLETTERQUEUE_TOPIC_NAME_PREFIX);
    if (!topic.startsWith(prefix) || topic.startsWith("__")) {
      throw new IOException(
          "the name of a dead-letter topic must start with '%s' (%s), but the group's %s is '%s'"
              .formatted(
                  prefix,
                  BrokerKeys.ERRORS_DEADLETTERQUEUE_TOPIC_NAME_PREFIX,
                  GroupKeys.ERRORS_DEADLETTERQUEUE_TOPIC_NAME,
                  topic));
    }
    if (producer.metadata().committed().topic(topic).isEmpty()) {
      if (!broker.get(BrokerKeys.ERRORS_DEADLETTERQUEUE_AUTO_CREATE_TOPICS_ENABLE)) {
        throw new IOException(
            "there is no topic %s; create it with %s=true"
                .formatted(topic, TopicKeys.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE));
      }
      create(topic, sourceMaxBytes);
    }
    Config config = settings.topic(producer.metadata().committed(), topic);
    if (!config.get(TopicKeys.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE)) {
      throw new IOException(
          "topic %s takes no dead letters; set %s=true for it"
              .formatted(topic, TopicKeys.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE));
    }
    if (config.get(TopicKeys.CLEANUP_POLICY).contains("compact")) {
      throw new IOException(
          "topic %s is compacted, which would delete dead letters; set cleanup.policy=delete for it"
              .formatted(topic));
    }
    return config.get(TopicKeys.MAX_MESSAGE_BYTES);
  }

  private void create(String topic, int sourceMaxBytes) throws IOException, InterruptedException {
    long maxBytes = Math.min(Integer.MAX_VALUE, (long) sourceMaxBytes + HEADER_BYTES);
    CreatableTopic wanted =
        CreatableTopic.builder()
            .name(topic)
            .numPartitions(-1)
            .replicationFactor((short) -1)
            .configs(
                List.of(
                    setting(TopicKeys.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE, true),
                    setting(TopicKeys.CLEANUP_POLICY, "delete"),
                    setting(TopicKeys.MAX_MESSAGE_BYTES, maxBytes)))
            .build();
    try {
      String error = producer.topics().create(List.of(wanted)).getFirst().errorMessage();
      if (producer.metadata().committed().topic(topic).isEmpty()) {
        throw new IOException("topic " + topic + " cannot be created: " + error);
      }
    } catch (ControllerUnavailableException e) {
      throw new IOException("topic " + topic + " cannot be created: " + e.getMessage(), e);
    }
  }

  private static CreatableTopicConfig setting(ConfigKey<?> key, Object value) {
    return CreatableTopicConfig.builder().name(key.name()).value(value.toString()).build();
  }

  @Override
  public void append(String name, int sourcePartition, ByteBuffer batch)
      throws IOException, InterruptedException {
    Topic topic =
        producer
            .metadata()
            .committed()
            .topic(name)
            .orElseThrow(() -> new IOException("topic " + name + " was deleted"));
    try {
      producer.produce(topic, sourcePartition % topic.partitionCount(), batch);
    } catch (IOException e) {
      throw new IOException("topic " + name + " has not acknowledged them: " + e.getMessage(), e);
    }
  }
}
