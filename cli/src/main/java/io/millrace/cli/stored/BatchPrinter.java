package io.millrace.cli.stored;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.ControlRecordType;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.schema.text.JsonLine;
import io.millrace.schema.text.Printable;
import io.millrace.storage.offline.LogInspection;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Prints the batches of a partition, and their records if wanted.
sealed interface BatchPrinter extends LogInspection.Reader {

  /// For users: a line for each batch, and an indented one for each record.
  record Text(PrintWriter out, TopicPartition partition, long from, long to, boolean withRecords)
      implements BatchPrinter {
    @Override
    public void batch(String file, BatchCursor batch) {
      StringBuilder line =
          new StringBuilder(
              "%s offsets %d to %d, %d records, %s, %s, %s, epoch %d"
                  .formatted(
                      Printable.text(partition.toString()),
                      batch.baseOffset(),
                      batch.lastOffset(),
                      batch.recordCount(),
                      VerifyTable.size(batch.sizeInBytes()),
                      compression(batch),
                      time(batch.maxTimestamp()),
                      batch.partitionLeaderEpoch()));
      if (batch.hasProducerId()) {
        line.append(
            ", producer %d epoch %d sequence %d"
                .formatted(batch.producerId(), batch.producerEpoch(), batch.baseSequence()));
      }
      line.append(batch.isTransactional() ? ", transactional" : "");
      out.println(line.append(batch.isControl() ? ", control" : ""));
      if (withRecords) {
        try (RecordCursor records = batch.records(DecompressionLimit.UNLIMITED)) {
          while (records.next()) {
            if (records.offset() >= from && records.offset() <= to) {
              out.println("  " + record(batch, records));
            }
          }
        } catch (InvalidBatchException e) {
          out.println("  the records cannot be read: " + Printable.text("" + e.getMessage()));
        }
      }
    }

    private String record(BatchCursor batch, RecordCursor record) {
      String begin = record.offset() + " " + time(record.timestamp()) + " ";
      Optional<String> decoded = decoded(partition.topic(), batch, record);
      if (decoded.isPresent()) {
        return begin + Printable.text(decoded.get());
      }
      StringBuilder line = new StringBuilder(begin);
      line.append(text(record.key())).append(" = ").append(text(record.value()));
      while (record.nextHeader()) {
        line.append(", ").append(Printable.text(record.headerKey()));
        line.append(": ").append(text(record.headerValue()));
      }
      return line.toString();
    }

    private static String text(@Nullable ByteBuffer bytes) {
      return bytes == null ? "null" : Printable.quoted(bytes);
    }

    @Override
    public void unreadable(String file, long position, long fromOffset, long toOffset) {
      out.println(
          "%s DAMAGED from offset %d %s: %s, byte %d"
              .formatted(
                  Printable.text(partition.toString()),
                  fromOffset,
                  toOffset < 0 ? "on" : "to " + Math.max(fromOffset, toOffset - 1),
                  file,
                  position));
    }
  }

  /// For scripts: a line for each batch or, with records, for each record.
  record Lines(PrintWriter out, TopicPartition partition, long from, long to, boolean withRecords)
      implements BatchPrinter {
    @Override
    public void batch(String file, BatchCursor batch) {
      if (!withRecords) {
        out.println(
            begin()
                .put("baseOffset", batch.baseOffset())
                .put("lastOffset", batch.lastOffset())
                .put("records", batch.recordCount())
                .put("bytes", batch.sizeInBytes())
                .put("compression", compression(batch))
                .put("time", time(batch.maxTimestamp()))
                .put("epoch", batch.partitionLeaderEpoch())
                .put("producerId", batch.producerId())
                .put("producerEpoch", batch.producerEpoch())
                .put("sequence", batch.baseSequence())
                .put("transactional", batch.isTransactional())
                .put("control", batch.isControl()));
        return;
      }
      try (RecordCursor records = batch.records(DecompressionLimit.UNLIMITED)) {
        while (records.next()) {
          if (records.offset() >= from && records.offset() <= to) {
            out.println(record(batch, records));
          }
        }
      } catch (InvalidBatchException e) {
        out.println(begin().put("offset", batch.baseOffset()).put("error", e.getMessage()));
      }
    }

    private JsonLine begin() {
      return new JsonLine().put("topic", partition.topic()).put("partition", partition.partition());
    }

    private JsonLine record(BatchCursor batch, RecordCursor record) {
      JsonLine line =
          begin()
              .put("offset", record.offset())
              .put("time", time(record.timestamp()))
              .put("key", record.key())
              .put("value", record.value());
      List<String> headers = new ArrayList<>();
      while (record.nextHeader()) {
        headers.add(
            "["
                + JsonLine.quoted(record.headerKey())
                + ","
                + JsonLine.of(record.headerValue())
                + "]");
      }
      line.put("headers", headers);
      decoded(partition.topic(), batch, record).ifPresent(text -> line.put("decoded", text));
      return line;
    }

    @Override
    public void unreadable(String file, long position, long fromOffset, long toOffset) {
      out.println(
          begin()
              .put("damaged", true)
              .put("fromOffset", fromOffset)
              .put("toOffset", toOffset)
              .put("file", file)
              .put("position", position));
    }
  }

  private static String compression(BatchCursor batch) {
    try {
      return batch.compression().name().toLowerCase(Locale.ROOT);
    } catch (InvalidBatchException e) {
      return "unknown compression";
    }
  }

  private static String time(long ms) {
    return ms < 0 ? "no time" : Instant.ofEpochMilli(ms).toString();
  }

  /// Decodes a control record or a record of an internal topic; empty for user records.
  private static Optional<String> decoded(String topic, BatchCursor batch, RecordCursor record) {
    if (!batch.isControl()) {
      return InternalRecords.text(topic, record.key(), record.value());
    }
    ControlRecordType type = ControlRecordType.of(record);
    return Optional.of(
        type == ControlRecordType.OTHER
            ? "control record"
            : "the transaction ends here: " + type.name().toLowerCase(Locale.ROOT));
  }
}
