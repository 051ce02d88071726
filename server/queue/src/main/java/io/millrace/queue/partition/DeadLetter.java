package io.millrace.queue.partition;

import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.StateRange;
import io.millrace.protocol.QueueHeaders;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.protocol.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Builds the dead letters of a share partition (KIP-1191).
///
/// @param nowMs the timestamp of the letters, so that their retention begins now
record DeadLetter(SharePartitionKey key, String topic, long nowMs) {
  /// Kafka's texts, by which consumers of dead letters tell the two causes apart.
  private static final String REJECTED = "Offset rejected by client.";

  private static final String EXHAUSTED = "Offset delivery count exceeded the threshold.";

  /// Appends a letter that only names its record.
  void appendReference(RecordBatchBuilder batch, StateRange state, long offset) {
    batch.append(nowMs, null, null, origin(state, offset));
  }

  /// Appends a copy of a record.
  void appendCopy(RecordBatchBuilder batch, StateRange state, RecordCursor record) {
    List<RecordHeader> headers = new ArrayList<>();
    ByteBuffer firstTopic = null;
    while (record.nextHeader()) {
      String name = record.headerKey();
      ByteBuffer value = record.headerValue();
      if (name.equals(QueueHeaders.DEAD_FIRST_TOPIC)
          || (name.equals(QueueHeaders.DEAD_TOPIC) && firstTopic == null)) {
        firstTopic = value;
      } else if (name.equals(QueueHeaders.DELIVER_AT) && !isPastTime(value)) {
        // The dead-letter topic might refuse it.
        headers.add(new RecordHeader(QueueHeaders.DEAD_DELIVER_AT, value));
      } else if (!name.equals(QueueHeaders.ONLY_GROUP) && !isOfEarlierDeath(name)) {
        headers.add(new RecordHeader(name, value));
      }
    }
    if (firstTopic != null) {
      headers.add(new RecordHeader(QueueHeaders.DEAD_FIRST_TOPIC, firstTopic));
    }
    headers.addAll(origin(state, record.offset()));
    headers.add(header(QueueHeaders.DEAD_TIMESTAMP, record.timestamp()));
    batch.append(nowMs, record.key(), record.value(), headers);
  }

  /// A letter that dies again would otherwise grow with each death.
  private static boolean isOfEarlierDeath(String header) {
    return header.startsWith(QueueHeaders.DEAD_PREFIX)
        || (header.startsWith(QueueHeaders.OWN_DEAD_PREFIX)
            && !header.equals(QueueHeaders.DEAD_DELIVER_AT));
  }

  private boolean isPastTime(@Nullable ByteBuffer value) {
    long timeMs = QueueHeaders.parseTime(value);
    return timeMs != QueueHeaders.INVALID_TIME && timeMs <= nowMs;
  }

  private List<RecordHeader> origin(StateRange state, long offset) {
    return List.of(
        header(QueueHeaders.DEAD_TOPIC, topic),
        header(QueueHeaders.DEAD_PARTITION, key.partition()),
        header(QueueHeaders.DEAD_OFFSET, offset),
        header(QueueHeaders.DEAD_GROUP, key.groupId()),
        header(QueueHeaders.DEAD_DELIVERY_COUNT, state.deliveryCount()),
        header(QueueHeaders.DEAD_MESSAGE, message(state.status())),
        header(QueueHeaders.DEAD_TOPIC_ID, key.topicId()),
        header(QueueHeaders.DEAD_REASON, state.status().name().toLowerCase(Locale.ROOT)));
  }

  private static String message(StateRange.Status status) {
    return switch (status) {
      case REJECTED -> REJECTED;
      case RELEASED, LOCK_EXPIRED, CONSUMER_CLOSED -> EXHAUSTED;
      case UNKNOWN, AVAILABLE, FINISHED ->
          "Offset rejected by client, or its delivery count exceeded the threshold.";
    };
  }

  private static RecordHeader header(String name, Object value) {
    return new RecordHeader(
        name, ByteBuffer.wrap(value.toString().getBytes(StandardCharsets.UTF_8)));
  }
}
