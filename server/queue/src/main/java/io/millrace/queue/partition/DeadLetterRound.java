package io.millrace.queue.partition;

import io.millrace.coordinator.share.StateRange;
import io.millrace.host.Clock;
import io.millrace.metadata.config.GroupKeys;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.queue.window.QueuePolicy;
import io.millrace.replication.LedPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Writes some dead records to the dead-letter topic. A record that cannot be written does not keep
/// the others from it.
final class DeadLetterRound {
  /// The size of a batch at which it is sent.
  private static final int FULL_BYTES = 256 << 10;

  /// The size of a decompressed record that is copied even if the dead-letter topic takes only
  /// less, because it may fit once it is compressed again.
  private static final int COMPRESSIBLE_BYTES = 16 << 20;

  private static final Duration STORE_WAIT = Duration.ofSeconds(30);

  private final Clock clock;
  private final LedPartition led;
  private final QueuePolicy.DeadLetterTopic topic;
  private final DeadLetterSink sink;
  private final DeadLetter letter;
  private final Listener listener;
  private final BatchReader reader;
  private final RecordBatchBuilder batch = new RecordBatchBuilder();
  private final List<Long> batched = new ArrayList<>();
  private final Set<Long> uncopied = new HashSet<>();
  private int maxBytes;
  private @Nullable String problem;

  /// Learns of the letters that the dead-letter topic has committed.
  @FunctionalInterface
  interface Listener {
    /// Takes the offsets of their records.
    ///
    /// @param uncopied those of the offsets whose letters were to be copies, and could not be
    void onWritten(List<Long> offsets, List<Long> uncopied);
  }

  DeadLetterRound(
      Clock clock,
      LedPartition led,
      QueuePolicy.DeadLetterTopic topic,
      DeadLetterSink sink,
      DeadLetter letter,
      Listener listener) {
    this.led = led;
    this.clock = clock;
    this.topic = topic;
    this.sink = sink;
    this.letter = letter;
    this.listener = listener;
    this.reader = new BatchReader(led.log(), led.log().logEndOffset());
  }

  /// Returns why a record was left out; null if none was.
  ///
  /// @param dead in ascending order
  /// @throws IOException if the dead-letter topic cannot be written
  @Nullable String write(List<StateRange> dead) throws IOException, InterruptedException {
    maxBytes = sink.prepare(topic.name(), led.log().config().batches().maxBytes());
    TreeMap<Long, StateRange> left = new TreeMap<>();
    dead.forEach(
        range ->
            LongStream.rangeClosed(range.first(), range.last())
                .forEach(offset -> left.put(offset, range)));
    while (!left.isEmpty()) {
      long offset = left.firstKey();
      BatchCursor source =
          topic.copiesRecords() && offset >= led.log().firstOffset()
              ? reader.await(offset, clock, clock.deadlineIn(STORE_WAIT)).orThrow().orElse(null)
              : null;
      if (source != null && source.baseOffset() <= offset) {
        copy(source, left.headMap(source.lastOffset(), true));
      }
      // The log no longer has the record, or no copy is wanted.
      StateRange state = left.remove(offset);
      if (state != null) {
        if (topic.copiesRecords()) {
          uncopied.add(offset);
        }
        add(offset, into -> letter.appendReference(into, state, offset));
      }
    }
    flush();
    return problem;
  }

  /// Copies the dead records of a batch, and removes them from `left`.
  private void copy(BatchCursor source, Map<Long, StateRange> left)
      throws IOException, InterruptedException {
    DecompressionLimit limit =
        new DecompressionLimit(Long.MAX_VALUE, Math.max(maxBytes, COMPRESSIBLE_BYTES));
    try (RecordCursor record = source.records(limit)) {
      while (!left.isEmpty() && record.next()) {
        StateRange state = left.remove(record.offset());
        if (state != null) {
          add(
              record.offset(),
              into -> {
                record.rewindHeaders();
                letter.appendCopy(into, state, record);
              });
        }
      }
    } catch (InvalidBatchException e) {
      problem =
          tooLarge(
              "the batch at offset %d cannot be copied (%s)"
                  .formatted(source.baseOffset(), e.getMessage()));
      left.clear();
    }
  }

  /// Adds a letter to the batch, or sends it alone if it is large.
  private void add(long offset, Consumer<RecordBatchBuilder> appender)
      throws IOException, InterruptedException {
    RecordBatchBuilder alone = new RecordBatchBuilder();
    appender.accept(alone);
    int size = alone.sizeInBytes();
    if (batch.sizeInBytes() + (long) size > Math.min(maxBytes, FULL_BYTES)) {
      flush();
    }
    if (size <= maxBytes) {
      appender.accept(batch);
      batched.add(offset);
      return;
    }
    ByteBuffer compressed = alone.compression(Compression.GZIP).build();
    if (compressed.remaining() <= maxBytes) {
      send(compressed, List.of(offset));
    } else {
      problem = tooLarge("the dead letter of offset %d has %d bytes".formatted(offset, size));
    }
  }

  private String tooLarge(String what) {
    return "%s; raise max.message.bytes of %s, which is %d, or set %s=false for the group"
        .formatted(
            what, topic.name(), maxBytes, GroupKeys.ERRORS_DEADLETTERQUEUE_COPY_RECORD_ENABLE);
  }

  private void flush() throws IOException, InterruptedException {
    if (!batched.isEmpty()) {
      send(batch.build(), List.copyOf(batched));
      batched.clear();
    }
  }

  private void send(ByteBuffer letters, List<Long> offsets)
      throws IOException, InterruptedException {
    sink.append(topic.name(), led.name().partition(), letters);
    listener.onWritten(offsets, offsets.stream().filter(uncopied::contains).toList());
  }
}
