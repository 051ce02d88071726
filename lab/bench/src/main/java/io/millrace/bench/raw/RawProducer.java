package io.millrace.bench.raw;

import io.millrace.bench.raw.Setup.Leader;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.InitProducerIdResponse;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceRequest.PartitionProduceData;
import io.millrace.protocol.message.ProduceRequest.TopicProduceData;
import io.millrace.protocol.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/// An idempotent producer on one connection. It writes to the partitions of one leader in turn, by
/// patching a request that was encoded once.
final class RawProducer implements Connection.Handler {
  private static final short VERSION = 7;
  private static final short ACKS_ALL = -1;
  private static final int MAX_IN_FLIGHT = 5;

  /// The partition index and the size of the batch, which precede each batch in a request.
  private static final int BATCH_PREFIX = 2 * Integer.BYTES;

  /// The base offset, append time and log start offset, which end each partition of a response.
  private static final int RESPONSE_OFFSETS = 3 * Long.BYTES;

  private final Connection connection;
  private final String topic;
  private final Producers shape;
  private final Tally tally;
  private final int[] partitions;
  private final int[] sequences;
  private final int batches;
  private final int batchBytes;
  private final ByteBuffer request;
  private final ByteBuffer checksummed;
  private final CRC32C crc = new CRC32C();
  private final long[] dueNs = new long[MAX_IN_FLIGHT];
  private int oldest;
  private int next;

  /// The responses that were ignored since a retriable error, including its own.
  private int discarded;

  private int toResend;

  /// @param index the number of this producer, which decides the partition that it begins with
  RawProducer(Connection connection, Leader leader, Producers shape, int index, Tally tally)
      throws IOException {
    this.connection = connection;
    this.topic = leader.topic();
    this.shape = shape;
    this.tally = tally;
    this.partitions = leader.partitions().stream().mapToInt(Integer::intValue).toArray();
    this.sequences = new int[partitions.length];
    this.next = index * partitions.length / shape.count();
    this.batches = Math.min(shape.partitionsPerRequest(), partitions.length);
    InitProducerIdResponse identity = Setup.producerId(connection);
    var random = new SplittableRandom(index);
    var data = new ArrayList<PartitionProduceData>();
    int size = 0;
    for (int i = 0; i < batches; i++) {
      // Patching needs batches of one size, which compressed ones have only with the same values.
      SplittableRandom values = shape.isCompressed() ? new SplittableRandom(index) : random;
      ByteBuffer batch = Batches.of(shape, identity.producerId(), identity.producerEpoch(), values);
      size = batch.remaining();
      data.add(PartitionProduceData.builder().records(new RecordData.Buffer(batch)).build());
    }
    this.batchBytes = size;
    this.request =
        Connection.encode(
            ApiKey.PRODUCE,
            VERSION,
            ProduceRequest.builder()
                .transactionalId(null)
                .acks(ACKS_ALL)
                .timeoutMs((int) Connection.TIMEOUT.toMillis() / 2)
                .topicData(
                    List.of(TopicProduceData.builder().name(topic).partitionData(data).build()))
                .build());
    this.checksummed = request.duplicate();
  }

  void register(Selector selector) throws IOException {
    connection.register(selector, request, this);
  }

  boolean canSend() {
    return tally.requestsLeft > 0
        && discarded == 0
        && toResend == 0
        && connection.inFlight() < MAX_IN_FLIGHT
        && !connection.isWriting();
  }

  /// Sends a request. Only if [#canSend].
  ///
  /// @param sinceNs the time from which its latency counts
  void send(long sinceNs) throws IOException {
    dueNs[nextSlot()] = sinceNs;
    tally.requestsLeft--;
    tally.requestsSent++;
    write(sinceNs);
  }

  private int nextSlot() {
    return (oldest + connection.inFlight()) % MAX_IN_FLIGHT;
  }

  private void write(long sinceNs) throws IOException {
    long nowMs = System.currentTimeMillis();
    // The batches are the end of the request.
    int end = request.limit() - batches * (BATCH_PREFIX + batchBytes);
    for (int i = 0; i < batches; i++) {
      int batch = end + BATCH_PREFIX;
      request.putInt(end, partitions[next]);
      request.putLong(batch + BatchLayout.BASE_TIMESTAMP, nowMs);
      request.putLong(batch + BatchLayout.MAX_TIMESTAMP, nowMs);
      request.putInt(batch + BatchLayout.BASE_SEQUENCE, sequences[next]);
      end = batch + batchBytes;
      if (shape.hasDueTimes()) {
        request.putLong(end - BatchLayout.DUE_TIME_FROM_END, sinceNs);
      }
      crc.reset();
      crc.update(checksummed.limit(end).position(batch + BatchLayout.ATTRIBUTES));
      request.putInt(batch + BatchLayout.CRC, (int) crc.getValue());
      sequences[next] = RecordBatches.incrementSequence(sequences[next], shape.recordsPerBatch());
      next = (next + 1) % partitions.length;
    }
    connection.send();
  }

  /// Fills the window of requests, unless a rate decides when they are sent.
  @Override
  public void onReady() throws IOException {
    while (toResend > 0 && discarded == 0 && !connection.isWriting()) {
      toResend--;
      write(dueNs[nextSlot()]);
    }
    while (!shape.hasRate() && canSend()) {
      send(0);
    }
  }

  @Override
  public void onResponse(ByteBuffer response) throws IOException {
    if (discarded > 0) {
      discard();
      return;
    }
    int acknowledged = 0;
    for (int topics = response.getInt(); topics > 0; topics--) {
      Connection.skip(response, response.getShort());
      for (int left = response.getInt(); left > 0; left--) {
        int partition = response.getInt();
        short error = response.getShort();
        if (tally.isRetriable(error)) {
          tally.retries++;
          discard();
          return;
        }
        if (error != 0) {
          throw new ErrorResponse(
              "Produce to " + topic + "-" + partition, connection, ErrorCode.forCode(error));
        }
        Connection.skip(response, RESPONSE_OFFSETS);
        acknowledged++;
      }
    }
    if (acknowledged != batches) {
      throw new IOException(
          connection + " acknowledged " + acknowledged + " of " + batches + " batches");
    }
    tally.acknowledged(batches * shape.recordsPerBatch(), dueNs[oldest]);
    oldest = (oldest + 1) % MAX_IN_FLIGHT;
  }

  /// Ignores a response, and after the last one goes back to the request that failed. The later
  /// ones are repeated too, since their sequence numbers may have been refused. The broker drops
  /// duplicates.
  private void discard() {
    discarded++;
    if (connection.inFlight() > 0) {
      return;
    }
    for (int i = 0; i < discarded * batches; i++) {
      next = Math.floorMod(next - 1, partitions.length);
      sequences[next] = (sequences[next] - shape.recordsPerBatch()) & Integer.MAX_VALUE;
    }
    toResend += discarded;
    discarded = 0;
  }
}
