package io.millrace.cli.stored;

import io.millrace.metadata.ClusterImage;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The `server.properties` with which Kafka starts on an export.
final class KafkaProperties {
  static final String FILE = "server.properties";

  private static final SortedMap<String, String> PARTITION_COUNTS =
      new TreeMap<>(
          Map.of(
              "__consumer_offsets", "offsets.topic.num.partitions",
              "__share_group_state", "share.coordinator.state.topic.num.partitions",
              "__transaction_state", "transaction.state.log.num.partitions"));

  private KafkaProperties() {}

  static String text(ClusterImage image, int nodeId, Path directory) {
    StringBuilder text =
        new StringBuilder(
            """
        # Written by millrace export. Add the settings of Millrace's own server.properties.
        process.roles=broker,controller
        node.id=%1$s
        log.dirs=%2$s

        # Only this machine can connect, and it needs no authentication.
        listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
        advertised.listeners=PLAINTEXT://localhost:9092
        controller.listener.names=CONTROLLER
        controller.quorum.voters=%1$s@localhost:9093

        # ACLs apply only with these two. The node itself has to be a super user.
        #authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        #super.users=User:admin

        # Replace these with your values. Kafka's defaults delete records, and the offsets
        # of idle groups, after seven days.
        log.retention.hours=-1
        offsets.retention.minutes=5256000

        offsets.topic.replication.factor=1
        share.coordinator.state.topic.replication.factor=1
        share.coordinator.state.topic.min.isr=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        """
                .formatted(nodeId, escaped(directory.toString())));
    PARTITION_COUNTS.forEach(
        (name, setting) ->
            image
                .topic(name)
                .ifPresent(topic -> text.append(setting + "=" + topic.partitionCount() + "\n")));
    return text.toString();
  }

  /// Kafka reads the file as ISO 8859-1, with Java's escapes.
  private static String escaped(String value) {
    return value
        .chars()
        .mapToObj(
            each ->
                each < ' ' || each > '~' || each == '\\'
                    ? "\\u%04x".formatted(each)
                    : Character.toString(each))
        .collect(Collectors.joining());
  }
}
