package io.millrace.broker;

import io.millrace.broker.SimulatedCluster.Node;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.replication.HostedPartition;
import io.millrace.simulator.Simulation;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.LogSlice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/// A replica's contents, batch by batch.
final class ReplicaBatches {
  private ReplicaBatches() {}

  static Optional<HostedPartition> find(Node node, TopicPartition name) {
    return node.server()
        .flatMap(
            server ->
                server
                    .partitions()
                    .find(name)
                    .<HostedPartition>map(led -> led)
                    .or(() -> server.partitions().findFollowed(name)));
  }

  /// The first few differences between two replicas.
  static List<String> differences(List<String> one, List<String> other) {
    List<String> found = new ArrayList<>();
    for (int i = 0; i < Math.max(one.size(), other.size()) && found.size() < 5; i++) {
      String left = i < one.size() ? one.get(i) : "nothing";
      String right = i < other.size() ? other.get(i) : "nothing";
      if (!left.equals(right)) {
        found.add(left + " | " + right);
      }
    }
    return found;
  }

  /// Offsets, epoch and checksum of all batches. Of a compacted log, the last record of each key:
  /// each replica is compacted by itself.
  static List<String> of(Simulation simulation, Node node, TopicPartition name) {
    return of(simulation, node, name, _ -> List.of());
  }

  /// Like [#of(Simulation, Node, TopicPartition)], after the batches that `cold` finds below the
  /// local log.
  static List<String> of(
      Simulation simulation,
      Node node,
      TopicPartition name,
      Function<PartitionLog, List<String>> cold) {
    PartitionLog log = find(node, name).orElseThrow().log();
    List<String> batches = new ArrayList<>();
    Map<ByteBuffer, String> latest = new HashMap<>();
    boolean isCompacting = log.config().retention().isCompacting();
    simulation.run(
        node.host(),
        "read replica",
        () -> {
          batches.addAll(cold.apply(log));
          long offset = log.logStartOffset();
          long end = log.logEndOffset();
          List<AbortedTransaction> aborted = log.abortedTransactions(offset, end);
          while (offset < end) {
            ByteBuffer bytes;
            try (LogSlice slice = log.read(offset, 1 << 20, end, true)) {
              bytes = ByteBuffer.allocate(slice.sizeInBytes());
              slice.file().read(bytes, slice.position());
            } catch (DamagedBatchException e) {
              batches.add("damage at offset " + offset);
              return;
            }
            BatchCursor batch = RecordBatches.over(bytes.flip());
            while (batch.next()) {
              if (isCompacting) {
                if (!batch.isControl() && !isAborted(batch, aborted)) {
                  add(batch, latest);
                }
              } else {
                batches.add(describe(batch));
              }
              offset = batch.nextOffset();
            }
          }
        });
    if (isCompacting) {
      batches.addAll(latest.values());
      Collections.sort(batches);
    }
    return batches;
  }

  static String describe(BatchCursor batch) {
    return "%d-%d epoch %d producer %d/%d.%d crc %s%08x"
        .formatted(
            batch.baseOffset(),
            batch.lastOffset(),
            batch.partitionLeaderEpoch(),
            batch.producerId(),
            batch.producerEpoch(),
            batch.baseSequence(),
            batch.isCrcValid() ? "" : "BAD ",
            batch.crc());
  }

  private static boolean isAborted(BatchCursor batch, List<AbortedTransaction> aborted) {
    return batch.isTransactional()
        && aborted.stream()
            .anyMatch(
                each ->
                    each.producerId() == batch.producerId()
                        && each.firstOffset() <= batch.baseOffset()
                        && batch.lastOffset() < each.lastOffset());
  }

  /// A tombstone may be gone in one replica and not in another.
  private static void add(BatchCursor batch, Map<ByteBuffer, String> latest) {
    try (RecordCursor records = batch.records(DecompressionLimit.UNLIMITED)) {
      while (records.next()) {
        ByteBuffer key = copy(Objects.requireNonNull(records.key()));
        ByteBuffer value = records.value();
        if (value == null) {
          latest.remove(key);
        } else {
          latest.put(
              key,
              "%d epoch %d key %x value %x"
                  .formatted(
                      records.offset(),
                      batch.partitionLeaderEpoch(),
                      key.hashCode(),
                      value.hashCode()));
        }
      }
    }
  }

  private static ByteBuffer copy(ByteBuffer bytes) {
    return ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
  }
}
