package io.millrace.replication;

import io.millrace.host.Tasks;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Partitions on logs of a simulated host. Code that touches a log must run as a task: [#run].
final class SimulatedLogs implements AutoCloseable {
  static final String TOPIC = "topic";
  static final Uuid TOPIC_ID = new Uuid(17, 4);
  static final int LEADER_EPOCH = 3;

  final Simulation simulation;
  final SimulatedHost host;
  private @Nullable LogDirectory directory;

  SimulatedLogs(long seed) {
    simulation = new Simulation(seed);
    host = simulation.host("node");
    open();
  }

  /// Opens the directory, as after a start of the process.
  void open() {
    run(
        () ->
            directory =
                LogDirectory.open(
                    host, Path.of("/data"), LogDirectoryOptions.of(0, Optional.empty())));
  }

  void run(Tasks.Body body) {
    simulation.run(host, "test", body);
  }

  LedPartition lead(int index, Durability durability) throws IOException {
    return new LedPartition(host.clock(), log(index, durability), LEADER_EPOCH, 1);
  }

  /// The log of a partition, opened if need be.
  PartitionLog log(int index, Durability durability) throws IOException {
    LogDirectory opened = directory;
    if (opened == null) {
      throw new IllegalStateException("the directory is not open");
    }
    TopicPartition name = new TopicPartition(TOPIC, index);
    Optional<PartitionLog> open = opened.log(name);
    return open.isPresent() ? open.get() : opened.openLog(name, TOPIC_ID, config(durability));
  }

  static LogConfig config(Durability durability) {
    LogConfig defaults = LogConfig.DEFAULTS;
    return new LogConfig(
        defaults.segments(),
        defaults.retention(),
        defaults.compaction(),
        new LogConfig.Flushing(durability, Long.MAX_VALUE, Long.MAX_VALUE),
        defaults.batches(),
        defaults.timestamps());
  }

  /// A batch of `records` records, each of `size` bytes.
  ByteBuffer batch(int records, int size) {
    RecordBatchBuilder builder = new RecordBatchBuilder();
    for (int i = 0; i < records; i++) {
      builder.append(host.clock().wallMs(), null, new byte[size]);
    }
    return builder.build();
  }

  /// The base offsets of the batches in a fetch result.
  static List<Long> baseOffsets(RecordData records) throws IOException {
    List<Long> offsets = new ArrayList<>();
    if (records instanceof LogSlice slice && slice.sizeInBytes() > 0) {
      ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
      slice.file().read(bytes, slice.position());
      BatchCursor batches = RecordBatches.over(bytes.flip());
      while (batches.next()) {
        offsets.add(batches.baseOffset());
      }
    }
    return offsets;
  }

  @Override
  public void close() {
    simulation.close();
  }
}
