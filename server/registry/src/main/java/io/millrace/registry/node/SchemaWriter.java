package io.millrace.registry.node;

import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.registry.Outcome;
import io.millrace.registry.RegistryError;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.StoreRecord;
import io.millrace.replication.LedPartition;
import io.millrace.replication.PartitionKey;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;

/// Decides and stores the changes of the registry, one at a time, on the broker that leads its
/// topic. Each is decided on the whole log, and is answered when it is committed.
final class SchemaWriter {
  private final Clock clock;
  private final PartitionLocator partitions;
  private final SchemaReplica replica;
  private final long maxBytes;
  private final ReentrantLock lock = new ReentrantLock();

  /// @param maxBytes `schema.registry.max.bytes`
  SchemaWriter(Clock clock, PartitionLocator partitions, SchemaReplica replica, long maxBytes) {
    this.clock = clock;
    this.partitions = partitions;
    this.replica = replica;
    this.maxBytes = maxBytes;
  }

  /// The change may have been stored, or may still be.
  static final class UnknownOutcome extends IOException {
    private static final long serialVersionUID = 1;

    UnknownOutcome(String message) {
      super(message);
    }
  }

  /// Throws a plain `IOException` if nothing was written.
  Outcome write(
      ClusterImage image, Topic topic, Function<RegistryState, Outcome> decision, Deadline deadline)
      throws IOException, InterruptedException {
    lock.lockInterruptibly();
    try {
      LedPartition partition =
          partitions
              .find(PartitionKey.byId(topic.id(), RegistryTopic.PARTITION))
              .orElseThrow(() -> new IOException("this broker does not lead " + topic.name()));
      // An earlier change, of this leader or the last, may still be on its way to the followers.
      long end = partition.log().logEndOffset();
      if (!partition.hasEnoughReplicas()
          || clock.isPast(deadline)
          || partition.awaitCommitted(end, deadline) != ErrorCode.NONE) {
        throw new IOException(topic.name() + " has too few replicas in sync, or they are too slow");
      }
      SchemaReplica.Position position = replica.current(topic, deadline);
      Optional<StoreRecord> floor =
          RestoredIds.floorFor(
              position.state(), image, topic, partition.log().damage().lostOffsets(), end);
      RegistryState state =
          floor.isPresent() ? floor.get().applyTo(position.state()) : position.state();
      Outcome outcome = decision.apply(state);
      if (!outcome.records().isEmpty()) {
        if (partition.isMirrored()) {
          throw RegistryError.NOT_PERMITTED.because(
              "The topic %s is mirrored. Change schemas at its source, or promote it."
                  .formatted(topic.name()));
        }
        checkRoom(state, outcome.records());
        List<StoreRecord> records =
            Stream.concat(floor.stream(), outcome.records().stream()).toList();
        append(partition, position.offset(), batches(records, partition), deadline);
      }
      return outcome;
    } finally {
      lock.unlock();
    }
  }

  private void checkRoom(RegistryState before, List<StoreRecord> records) throws SchemaException {
    RegistryState after = before;
    for (StoreRecord record : records) {
      after = record.applyTo(after);
    }
    if (after.heapBytes() > Math.max(maxBytes, before.heapBytes())) {
      throw RegistryError.TOO_LARGE.because(
          "The registry holds %d bytes, and %s is %d. Delete unused subjects permanently, or raise that setting or the heap."
              .formatted(before.heapBytes(), BrokerKeys.SCHEMA_REGISTRY_MAX_BYTES, maxBytes));
    }
  }

  /// One batch, so that a crash keeps all records or none, unless a deletion has too many for that.
  private List<ByteBuffer> batches(List<StoreRecord> records, LedPartition partition) {
    int limit = partition.log().config().batches().maxBytes();
    List<RecordBatchBuilder> batches = new ArrayList<>(List.of(new RecordBatchBuilder()));
    for (StoreRecord record : records) {
      byte[] key = record.key().getBytes(StandardCharsets.UTF_8);
      byte[] value =
          record.value() == null ? null : record.value().getBytes(StandardCharsets.UTF_8);
      int size = key.length + (value == null ? 0 : value.length) + RecordBatches.HEADER_SIZE;
      if (size + RecordBatches.HEADER_SIZE > limit) {
        throw RegistryError.TOO_LARGE.because(
            "The schema takes %d bytes, and max.message.bytes of the topic %s is %d."
                .formatted(size, partition.name().topic(), limit));
      } else if (batches.getLast().sizeInBytes() + size > limit) {
        batches.add(new RecordBatchBuilder());
      }
      batches.getLast().append(clock.wallMs(), key, value);
    }
    return batches.stream().map(RecordBatchBuilder::build).toList();
  }

  private void append(
      LedPartition partition, long offset, List<ByteBuffer> batches, Deadline deadline)
      throws IOException, InterruptedException {
    if (partition.log().logEndOffset() != offset) {
      throw new IOException("the log of " + partition.name() + " has changed meanwhile");
    }
    long end = offset;
    try {
      for (ByteBuffer batch : batches) {
        end = partition.appendRecords(batch).lastOffset() + 1;
      }
    } catch (IOException | InvalidBatchException e) {
      throw new UnknownOutcome(partition.name() + " cannot be written: " + e.getMessage());
    }
    ErrorCode result = partition.awaitCommitted(end, deadline);
    if (result != ErrorCode.NONE) {
      throw new UnknownOutcome(
          "the change to " + partition.name() + " is not committed: " + result);
    }
  }
}
