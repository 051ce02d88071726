package io.millrace.client.internal.queue;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.record.CodecLibraries;
import io.millrace.client.internal.record.RecordAdmission;
import io.millrace.client.internal.record.StoredRecords;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ShareFetchResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchStatus;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Finds the acquired records in a partition's batches. The batches may have other records too, and
/// an acquired offset may have none, because it is a transaction marker or was compacted away.
public final class AcquiredReader {
  /// The acquired offsets of a partition.
  ///
  /// @param held ascending
  /// @param damage why some of them are unreadable, and are released; null if none are
  /// @param bytes the size of the records, as a [RecordAdmission] counts it
  public record Result(List<Held> held, @Nullable String damage, long bytes) {
    public Result(List<Held> held, @Nullable String damage) {
      this(held, damage, 0);
    }
  }

  private final QueuePartition partition;
  private final List<ShareFetchResponse.AcquiredRecords> ranges;
  private final List<Held> held = new ArrayList<>();

  /// The index of the first range that is not complete.
  private int range;

  /// The lowest offset that is not accounted for.
  private long next;

  private @Nullable String damage;

  private final @Nullable RecordAdmission admission = RecordAdmission.CURRENT.get();
  private long heldBytes;

  private AcquiredReader(
      QueuePartition partition, List<ShareFetchResponse.AcquiredRecords> acquired) {
    this.partition = partition;
    this.ranges =
        acquired.stream()
            .sorted(Comparator.comparingLong(ShareFetchResponse.AcquiredRecords::firstOffset))
            .toList();
  }

  /// Reads the batches.
  ///
  /// @throws ClientException.Refused if the library of a compression codec is missing
  public static Result read(
      QueuePartition partition,
      ByteBuffer batches,
      List<ShareFetchResponse.AcquiredRecords> acquired) {
    return new AcquiredReader(partition, acquired).read(RecordBatches.over(batches));
  }

  private Result read(BatchCursor batch) {
    // A gap is finished for good, so offsets count as one only if no damaged batch may have them.
    String problem = null;
    while (range < ranges.size() && batch.next()) {
      if (batch.isCrcValid()) {
        skipTo(batch.baseOffset(), problem);
        problem = batch.isControl() ? null : readRecords(batch);
        skipTo(batch.nextOffset(), problem);
        problem = null;
      } else {
        problem = "a batch has a wrong checksum";
      }
    }
    if (problem == null && batch.status() != BatchStatus.END) {
      problem = "a batch is incomplete or malformed";
    }
    skipTo(Long.MAX_VALUE, problem);
    return new Result(held, damage, heldBytes);
  }

  /// Returns what is wrong with the batch; null if nothing is.
  private @Nullable String readRecords(BatchCursor batch) {
    if (admission != null) {
      admission.admitWindow(batch.maxWindowBytes());
    }
    try (RecordCursor record = batch.records(DecompressionLimit.UNLIMITED)) {
      while (range < ranges.size()
          && (admission == null ? record.next() : admission.next(record, heldBytes))) {
        long offset = record.offset();
        skipTo(offset, null);
        if (offset == next && range < ranges.size() && offset >= ranges.get(range).firstOffset()) {
          held.add(
              Held.of(
                  partition,
                  StoredRecords.of(partition.name(), batch, record, UnaryOperator.identity()),
                  ranges.get(range).deliveryCount()));
          next = offset + 1;
          heldBytes += RecordAdmission.bytesOf(record);
        }
      }
      return null;
    } catch (InvalidBatchException e) {
      if (e.errorCode() == ErrorCode.UNSUPPORTED_COMPRESSION_TYPE
          && CodecLibraries.isKnown(batch)) {
        throw missingCodec(batch);
      }
      return "a batch is damaged: " + e.getMessage();
    } catch (RecordAdmission.Refused e) {
      return "their batch has " + e.getMessage();
    } catch (LinkageError e) {
      throw missingCodec(batch);
    } finally {
      if (admission != null) {
        admission.admitWindow(0);
      }
    }
  }

  private ClientException missingCodec(BatchCursor batch) {
    return CodecLibraries.missing(
        partition.name() + "@" + batch.baseOffset() + " is compressed with", batch.compression());
  }

  /// Accounts for the acquired offsets below `end`, which have no record.
  ///
  /// @param problem null if they are gaps
  private void skipTo(long end, @Nullable String problem) {
    for (; range < ranges.size(); range++) {
      ShareFetchResponse.AcquiredRecords current = ranges.get(range);
      long first = Math.max(next, current.firstOffset());
      long last = Math.min(end - 1, current.lastOffset());
      if (first <= last) {
        held.add(
            Held.without(
                partition,
                first,
                last,
                problem == null ? AcknowledgeType.GAP : AcknowledgeType.RELEASE));
        if (problem != null && damage == null) {
          damage = "offsets %d to %d are unreadable, because %s".formatted(first, last, problem);
        }
      }
      if (current.lastOffset() >= end) {
        break;
      }
    }
    next = Math.max(next, end);
  }
}
