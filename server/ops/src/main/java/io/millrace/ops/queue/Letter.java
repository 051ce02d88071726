package io.millrace.ops.queue;

import io.millrace.client.cluster.TopicView;
import io.millrace.client.record.Header;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.coordinator.share.OffsetSet;
import io.millrace.protocol.QueueHeaders;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A record of a dead-letter topic, and the record that it stands for.
///
/// @param topicId null in letters that Apache Kafka wrote
record Letter(
    StoredRecord<byte[], byte[]> stored,
    TopicPartition source,
    @Nullable Uuid topicId,
    long offset) {

  /// Reads the headers. The last of a name counts, because a record may have been a dead letter
  /// before. Empty if they do not name a record.
  static Optional<Letter> parse(StoredRecord<byte[], byte[]> record) {
    String topic = record.header(QueueHeaders.DEAD_TOPIC);
    String id = record.header(QueueHeaders.DEAD_TOPIC_ID);
    try {
      int partition = Integer.parseInt(String.valueOf(record.header(QueueHeaders.DEAD_PARTITION)));
      long offset = Long.parseLong(String.valueOf(record.header(QueueHeaders.DEAD_OFFSET)));
      return topic == null || partition < 0 || offset < 0 || offset > OffsetSet.MAX
          ? Optional.empty()
          : Optional.of(
              new Letter(
                  record,
                  new TopicPartition(topic, partition),
                  id == null ? null : Uuid.parse(id),
                  offset));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /// Whether the letter has the record's content, and does not only name it.
  boolean isCopy() {
    return stored.key() != null
        || stored.value() != null
        || (topicId != null && stored.header(QueueHeaders.DEAD_TIMESTAMP) != null);
  }

  /// Whether the record was in this topic, and not in an earlier one with its name.
  boolean isFrom(TopicView topic) {
    return (topicId == null || topicId.hasSameOrigin(topic.id()))
        && source.partition() < topic.partitions().size();
  }

  /// Returns a new record for `topic` that only one share group gets. It has the current time,
  /// because retention would delete one with the old time again.
  NewRecord<byte[], byte[]> toRecord(TopicView topic, String group) {
    List<Header> headers = new ArrayList<>(stored.headers());
    headers.removeIf(
        header ->
            header.name().startsWith(QueueHeaders.DEAD_PREFIX)
                || header.name().startsWith(QueueHeaders.OWN_DEAD_PREFIX)
                || header.name().equals(QueueHeaders.ONLY_GROUP));
    headers.add(Header.of(QueueHeaders.ONLY_GROUP, group));
    return new NewRecord<>(
        stored.key(),
        stored.value(),
        headers,
        source.partition() < topic.partitions().size() ? source.partition() : null,
        null);
  }

  /// The approximate heap size.
  long bytes() {
    long bytes = length(stored.key()) + length(stored.value());
    for (Header header : stored.headers()) {
      bytes += header.name().length() + length(header.value());
    }
    return bytes;
  }

  private static long length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
