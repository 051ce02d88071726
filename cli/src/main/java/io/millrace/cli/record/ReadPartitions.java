package io.millrace.cli.record;

import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.message.ErrorCode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Chooses partitions for records exported from a topic that may have had more partitions than the
/// target. Records with the same key keep their order.
final class ReadPartitions {
  private final Client client;
  private final String topic;
  private final Consumer<String> notices;

  /// 0 until it is needed.
  private int count;

  private boolean hasTold;

  ReadPartitions(Client client, String topic, Consumer<String> notices) {
    this.client = client;
    this.topic = topic;
    this.notices = notices;
  }

  /// Returns the same partition if the topic has it; null leaves the choice to the key.
  @Nullable Integer choose(int partition, boolean hasKey) {
    if (count == 0 && partition > 0) {
      count = count();
    }
    if (partition == 0 || partition < count) {
      return partition;
    }
    if (!hasTold) {
      hasTold = true;
      notices.accept(
          "topic '%s' has no partition %d, so records of the partitions that it lacks go by key. --by-key does that for all"
              .formatted(topic, partition));
    }
    return hasKey ? null : Integer.valueOf(partition % count);
  }

  private int count() {
    try {
      return client.describe(topic).partitions().size();
    } catch (ClientException.Refused e) {
      if (e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        throw e;
      }
      // Reading a topic triggers its automatic creation; describing it does not.
      client.topic(topic).read().fromEnd().untilEnd().close();
      return client.describe(topic).partitions().size();
    }
  }
}
