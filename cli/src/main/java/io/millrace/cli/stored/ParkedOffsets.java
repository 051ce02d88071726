package io.millrace.cli.stored;

import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.storage.offline.LogInspection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the committed offsets of deleted topics. The group coordinator keeps them for an undelete,
/// under a name that no topic can have. Kafka would list them, and its tools fail on that name.
final class ParkedOffsets implements LogInspection.Reader {
  private static final String TOPIC = "__consumer_offsets";
  private static final short OFFSET_KEY = OffsetCommitKey.builder().build().apiKey();

  private record Parked(String topic, Uuid topicId, long timestamp) {}

  private final ClusterImage image;
  private final Map<ByteBuffer, Parked> byKey = new LinkedHashMap<>();

  private ParkedOffsets(ClusterImage image) {
    this.image = image;
  }

  /// Returns the batches that remove such offsets from a log; none for other topics' logs.
  static List<ByteBuffer> tombstones(
      LogInspection source, TopicPartition partition, ClusterImage image) throws IOException {
    if (!partition.topic().equals(TOPIC)) {
      return List.of();
    }
    ParkedOffsets offsets = new ParkedOffsets(image);
    source.read(partition, 0, Long.MAX_VALUE, offsets);
    List<ByteBuffer> batches = new ArrayList<>();
    for (Map.Entry<ByteBuffer, Parked> each : offsets.byKey.entrySet()) {
      Parked parked = each.getValue();
      if (image.topic(parked.topicId()).isPresent()) {
        throw new IOException(
            "the committed offsets of the undeleted topic %s are still under the name '%s': start the node once, and stop it"
                .formatted(parked.topicId(), parked.topic()));
      }
      batches.add(
          new RecordBatchBuilder(each.getKey().remaining())
              .append(parked.timestamp(), each.getKey().duplicate(), null, List.of())
              .build());
    }
    return batches;
  }

  @Override
  public void batch(String file, BatchCursor batch) {
    // The coordinator parks offsets outside of transactions.
    if (batch.isControl() || batch.isTransactional()) {
      return;
    }
    try (RecordCursor records = batch.records(DecompressionLimit.UNLIMITED)) {
      while (records.next()) {
        ByteBuffer key = records.key();
        if (key != null) {
          add(key, records.value(), records.timestamp());
        }
      }
    }
  }

  private void add(ByteBuffer key, @Nullable ByteBuffer value, long timestamp) {
    if (value == null) {
      byKey.remove(key);
      return;
    }
    MessageReader keyReader = new MessageReader(key.duplicate());
    if (keyReader.readInt16() == OFFSET_KEY
        && GroupMachine.SCHEMAS.readKey(OFFSET_KEY, keyReader) instanceof OffsetCommitKey offset
        && image.topic(offset.topic()).isEmpty()) {
      MessageReader reader = new MessageReader(value.duplicate());
      var commit =
          (OffsetCommitValue)
              GroupMachine.SCHEMAS.readValue(OFFSET_KEY, reader.readInt16(), reader);
      byKey.put(
          ByteBuffer.allocate(key.remaining()).put(key.duplicate()).flip(),
          new Parked(offset.topic(), commit.topicId(), timestamp));
    }
  }

  @Override
  public void unreadable(String file, long position, long fromOffset, long toOffset)
      throws IOException {
    throw new IOException(
        "%s of %s cannot be read at byte %d: see 'millrace log verify'"
            .formatted(file, TOPIC, position));
  }
}
