package io.millrace.client.fetch;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.record.CodecLibraries;
import io.millrace.client.internal.record.FetchedHeaders;
import io.millrace.client.internal.record.RecordAdmission;
import io.millrace.client.internal.record.StoredRecords;
import io.millrace.client.record.Header;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchResponse.AbortedTransaction;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.ControlRecordType;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Decodes the records of a [Chunk]. Skips records before the fetch offset, records of aborted
/// transactions, and transaction markers.
public final class ChunkReader implements AutoCloseable {
  private final TopicPartition partition;
  private final UnaryOperator<List<Header>> marking;
  private final long next;

  /// The next offset to return.
  private long from;

  private final BatchCursor batch;

  /// The chunk's corruption; null once it has been thrown.
  private @Nullable String damage;

  /// Sorted here, because not every broker sends them in order.
  private final PriorityQueue<AbortedTransaction> aborted =
      new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));

  private final Set<Long> abortedProducers = new HashSet<>();
  private final @Nullable RecordAdmission admission = RecordAdmission.CURRENT.get();
  private @Nullable RecordCursor records;
  private boolean isWindowAdmitted;
  private @Nullable ClientException stuck;

  ChunkReader(Chunk chunk) {
    this.partition = chunk.feed().partition();
    FetchedAborts source = FetchedAborts.of(chunk);
    this.marking = FetchedHeaders.marking(source.clusterId, partition.topic(), source.topicId);
    this.from = chunk.from();
    this.next = chunk.next();
    this.damage = chunk.damage();
    this.batch = RecordBatches.over(chunk.bytes());
    this.aborted.addAll(chunk.aborted());
  }

  /// Returns the next record, or null after the last one.
  ///
  /// @throws ClientException.Unreadable if the data is corrupt. The next call resumes after it
  public @Nullable StoredRecord<byte[], byte[]> next() {
    if (stuck != null) {
      throw stuck;
    }
    String problem = damage;
    if (problem != null) {
      damage = null;
      throw new ClientException.Unreadable(partition, from, next, problem, null);
    }
    try {
      while (true) {
        RecordCursor open = records;
        if (open == null) {
          if (!nextBatch()) {
            return null;
          }
        } else if (!advance(open)) {
          close();
        } else if (open.offset() >= from) {
          return record(open);
        }
      }
    } catch (InvalidBatchException e) {
      if (e.errorCode() == ErrorCode.UNSUPPORTED_COMPRESSION_TYPE
          && CodecLibraries.isKnown(batch)) {
        throw missingCodec();
      }
      throw unreadable("has a damaged batch: " + e.getMessage(), e);
    } catch (RecordAdmission.Refused e) {
      throw unreadable("has " + e.getMessage(), e);
    } catch (LinkageError e) {
      throw missingCodec();
    }
  }

  private boolean advance(RecordCursor open) {
    if (admission == null) {
      return open.next();
    }
    if (!isWindowAdmitted) {
      admission.admitWindow(batch.maxWindowBytes());
      isWindowAdmitted = true;
    }
    return admission.next(open, 0);
  }

  /// The records are valid, so the reader must not skip them: every later call fails too.
  private ClientException missingCodec() {
    close();
    ClientException refusal =
        CodecLibraries.missing(
            partition + "@" + batch.baseOffset() + " is compressed with", batch.compression());
    stuck = refusal;
    return refusal;
  }

  /// Skips the rest of the batch.
  private ClientException unreadable(String problem, Throwable cause) {
    close();
    return new ClientException.Unreadable(
        partition, Math.max(from, batch.baseOffset()), batch.nextOffset(), problem, cause);
  }

  /// Advances to the next data batch.
  private boolean nextBatch() {
    while (batch.next()) {
      while (!aborted.isEmpty() && aborted.element().firstOffset() <= batch.lastOffset()) {
        abortedProducers.add(aborted.remove().producerId());
      }
      if (batch.isControl()) {
        readMarker();
      } else if (!batch.isTransactional() || !abortedProducers.contains(batch.producerId())) {
        records = batch.records(DecompressionLimit.UNLIMITED);
        return true;
      }
    }
    return false;
  }

  private void readMarker() {
    try (RecordCursor marker = batch.records(DecompressionLimit.UNLIMITED)) {
      if (marker.next() && ControlRecordType.of(marker) == ControlRecordType.ABORT) {
        abortedProducers.remove(batch.producerId());
      }
    }
  }

  private StoredRecord<byte[], byte[]> record(RecordCursor record) {
    StoredRecord<byte[], byte[]> stored = StoredRecords.of(partition, batch, record, marking);
    from = record.offset() + 1;
    return stored;
  }

  @Override
  public void close() {
    RecordCursor open = records;
    if (open != null) {
      open.close();
      records = null;
    }
    if (admission != null && isWindowAdmitted) {
      isWindowAdmitted = false;
      admission.admitWindow(0);
    }
  }
}
