package io.millrace.bench.raw;

import io.millrace.bench.raw.Setup.Leader;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchRequest.FetchPartition;
import io.millrace.protocol.message.FetchRequest.FetchTopic;
import io.millrace.protocol.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/// Fetches all partitions of one leader on one connection. It counts records by the headers of
/// their batches, and fails if an offset is skipped or repeated.
final class RawReader implements Connection.Handler {
  private static final short VERSION = 4;
  private static final int MAX_WAIT_MS = 500;
  private static final int MAX_BYTES = 8 << 20;
  private static final int PARTITION_MAX_BYTES = 1 << 20;

  /// The index, offset and size limit of a partition in a request.
  private static final int PARTITION_BYTES = Integer.BYTES + Long.BYTES + Integer.BYTES;

  private static final int ABORTED_TRANSACTION_BYTES = 2 * Long.BYTES;

  private final Connection connection;
  private final String topic;
  private final Tally tally;
  private final int[] partitions;
  private final long[] positions;
  private final long backlog;
  private final ByteBuffer request;
  private int first;

  /// @param from [Setup#EARLIEST] or [Setup#LATEST]
  RawReader(Connection connection, Leader leader, long from, Tally tally) throws IOException {
    this.connection = connection;
    this.topic = leader.topic();
    this.tally = tally;
    this.partitions = leader.partitions().stream().mapToInt(Integer::intValue).toArray();
    this.positions = Setup.offsets(connection, leader, from);
    this.backlog =
        Arrays.stream(Setup.offsets(connection, leader, Setup.LATEST)).sum()
            - Arrays.stream(positions).sum();
    var partition = FetchPartition.builder().partitionMaxBytes(PARTITION_MAX_BYTES).build();
    var fetched =
        FetchTopic.builder()
            .topic(topic)
            .partitions(Collections.nCopies(partitions.length, partition))
            .build();
    this.request =
        Connection.encode(
            ApiKey.FETCH,
            VERSION,
            FetchRequest.builder()
                .maxWaitMs(MAX_WAIT_MS)
                .minBytes(1)
                .maxBytes(MAX_BYTES)
                .topics(List.of(fetched))
                .build());
  }

  /// The number of records that this reader was behind when it was created.
  long backlog() {
    return backlog;
  }

  void register(Selector selector) throws IOException {
    connection.register(selector, request, this);
  }

  /// Sends the next fetch. The order of the partitions rotates, so that the size limit of a
  /// response starves none of them.
  void fetch() throws IOException {
    // The partitions are the end of the request.
    int position = request.limit() - partitions.length * PARTITION_BYTES;
    for (int i = 0; i < partitions.length; i++, position += PARTITION_BYTES) {
      int partition = partitions[(first + i) % partitions.length];
      request.putInt(position, partition).putLong(position + Integer.BYTES, positions[partition]);
    }
    first = (first + 1) % partitions.length;
    connection.send();
  }

  @Override
  public void onResponse(ByteBuffer response) throws IOException {
    Connection.skip(response, Integer.BYTES); // throttle time
    long nowNs = System.nanoTime();
    long records = 0;
    for (int topics = response.getInt(); topics > 0; topics--) {
      Connection.skip(response, response.getShort());
      for (int left = response.getInt(); left > 0; left--) {
        records += readPartition(response, nowNs);
      }
    }
    tally.read(records);
    fetch();
  }

  private long readPartition(ByteBuffer response, long nowNs) throws IOException {
    int partition = response.getInt();
    short error = response.getShort();
    if (tally.isRetriable(error)) {
      tally.retries++;
    } else if (error != 0) {
      throw new ErrorResponse(
          "Fetch from " + topic + "-" + partition, connection, ErrorCode.forCode(error));
    }
    Connection.skip(response, 2 * Long.BYTES); // high watermark and last stable offset
    Connection.skip(response, Math.max(0, response.getInt()) * ABORTED_TRANSACTION_BYTES);
    int size = Math.max(0, response.getInt());
    int batch = response.position();
    int end = batch + size;
    long before = positions[partition];
    while (end - batch >= RecordBatches.HEADER_SIZE) {
      int batchBytes = RecordBatches.LOG_OVERHEAD + response.getInt(batch + BatchLayout.LENGTH);
      if (batchBytes > end - batch) {
        break; // The size limit may cut off the last batch.
      }
      long baseOffset = response.getLong(batch);
      if (baseOffset != positions[partition]) {
        throw new IOException(
            "%s returned offset %d of %s-%d instead of %d"
                .formatted(connection, baseOffset, topic, partition, positions[partition]));
      }
      positions[partition] += response.getInt(batch + BatchLayout.RECORD_COUNT);
      batch += batchBytes;
      tally.toReader.add(nowNs - response.getLong(batch - BatchLayout.DUE_TIME_FROM_END));
    }
    response.position(end);
    return positions[partition] - before;
  }
}
