package io.millrace.metadata.log;

import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MalformedMessageException;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.UnsupportedVersionException;
import io.millrace.protocol.message.SnapshotFooterRecord;
import io.millrace.protocol.message.SnapshotHeaderRecord;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Metadata records in record batches, as the files of the metadata log hold them.
public final class MetadataBatches {
  private static final int SNAPSHOT_BATCH_RECORDS = 2_000;
  private static final short CONTROL_VERSION = 0;
  private static final short SNAPSHOT_HEADER = 3;
  private static final short SNAPSHOT_FOOTER = 4;

  private MetadataBatches() {}

  /// A batch with all the records, the first one at `baseOffset`.
  public static ByteBuffer batch(
      long baseOffset, int epoch, long nowMs, List<MetadataRecord> records) {
    RecordBatchBuilder builder =
        new RecordBatchBuilder().baseOffset(baseOffset).partitionLeaderEpoch(epoch);
    for (MetadataRecord record : records) {
      builder.append(nowMs, null, RecordFrame.frame(record), List.of());
    }
    return builder.build();
  }

  /// The batches of a snapshot that covers everything written up to `epoch`. They are built lazily,
  /// so that they are not all in memory at once.
  public static Iterable<ByteBuffer> snapshot(int epoch, long nowMs, List<MetadataRecord> records) {
    int parts = (records.size() + SNAPSHOT_BATCH_RECORDS - 1) / SNAPSHOT_BATCH_RECORDS;
    return () ->
        IntStream.rangeClosed(0, parts + 1)
            .mapToObj(
                i -> {
                  int from = (i - 1) * SNAPSHOT_BATCH_RECORDS;
                  if (i == 0) {
                    return snapshotHeader(epoch, nowMs);
                  }
                  if (i > parts) {
                    return snapshotFooter(records.size() + 1L, epoch, nowMs);
                  }
                  int to = Math.min(records.size(), from + SNAPSHOT_BATCH_RECORDS);
                  return batch(from + 1L, epoch, nowMs, records.subList(from, to));
                })
            .iterator();
  }

  /// Reads the records of a snapshot. Throws [MetadataLogException] if it is damaged or incomplete.
  public static List<MetadataRecord> readSnapshot(Path file, ByteBuffer bytes)
      throws MetadataLogException {
    List<MetadataRecord> records = new ArrayList<>();
    boolean isComplete = false;
    BatchCursor batches = RecordBatches.over(bytes);
    while (batches.next() && batches.isCrcValid()) {
      records.addAll(records(file, batches));
      isComplete = isSnapshotFooter(batches);
    }
    if (!isComplete || batches.position() < batches.buffer().limit()) {
      throw new MetadataLogException(
          "%s is damaged at byte %d. Restore the file from a copy of the directory"
              .formatted(file, batches.position()));
    }
    return records;
  }

  /// The first batch of a snapshot.
  private static ByteBuffer snapshotHeader(int epoch, long nowMs) {
    ApiMessage header =
        SnapshotHeaderRecord.builder()
            .version(SnapshotHeaderRecord.HIGHEST_VERSION)
            .lastContainedLogTimestamp(nowMs)
            .build();
    return control(0, epoch, nowMs, SNAPSHOT_HEADER, header, SnapshotHeaderRecord.HIGHEST_VERSION);
  }

  /// The last batch of a snapshot, which shows that it is complete.
  private static ByteBuffer snapshotFooter(long offset, int epoch, long nowMs) {
    ApiMessage footer =
        SnapshotFooterRecord.builder().version(SnapshotFooterRecord.HIGHEST_VERSION).build();
    return control(
        offset, epoch, nowMs, SNAPSHOT_FOOTER, footer, SnapshotFooterRecord.HIGHEST_VERSION);
  }

  private static ByteBuffer control(
      long offset, int epoch, long nowMs, short type, ApiMessage content, short version) {
    ByteBuffer key = ByteBuffer.allocate(4).putShort(CONTROL_VERSION).putShort(type).flip();
    MessageWriter value = new MessageWriter();
    content.write(value, version);
    return new RecordBatchBuilder()
        .control(true)
        .baseOffset(offset)
        .partitionLeaderEpoch(epoch)
        .append(nowMs, key, value.toByteBuffer(), List.of())
        .build();
  }

  /// Whether the current batch of the cursor ends a snapshot.
  private static boolean isSnapshotFooter(BatchCursor batch) {
    if (!batch.isControl()) {
      return false;
    }
    try (RecordCursor records = batch.records(DecompressionLimit.UNLIMITED)) {
      @Nullable ByteBuffer key = records.next() ? records.key() : null;
      return key != null
          && key.remaining() == 4
          && key.getShort(key.position() + 2) == SNAPSHOT_FOOTER;
    }
  }

  /// The metadata records in the current batch of the cursor, whose checksum has been checked. A
  /// control batch has none. Throws [MetadataLogException] if they cannot be read.
  public static List<MetadataRecord> records(Path file, BatchCursor batch)
      throws MetadataLogException {
    List<MetadataRecord> found = new ArrayList<>(batch.recordCount());
    if (batch.isControl()) {
      return found;
    }
    try (RecordCursor records = batch.records(DecompressionLimit.UNLIMITED)) {
      while (records.next()) {
        @Nullable ByteBuffer value = records.value();
        if (value != null) {
          found.add(RecordFrame.unframe(value));
        }
      }
      return found;
    } catch (MalformedMessageException | UnsupportedVersionException | InvalidBatchException e) {
      throw new MetadataLogException(
          "%s: the batch at offset %d is intact but cannot be understood: %s. It was probably written"
                  .formatted(file, batch.baseOffset(), e.getMessage())
              + " by a later version; start that version");
    }
  }
}
