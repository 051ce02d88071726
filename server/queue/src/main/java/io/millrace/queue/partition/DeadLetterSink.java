package io.millrace.queue.partition;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The dead-letter topics of the cluster.
public interface DeadLetterSink {
  /// Checks that share groups may write to a topic, and creates it if that is allowed. Returns its
  /// `max.message.bytes`.
  ///
  /// @param sourceMaxBytes the `max.message.bytes` of the topic that the dead letters come from
  /// @throws IOException with the remedy, if the topic cannot be used
  int prepare(String topic, int sourceMaxBytes) throws IOException, InterruptedException;

  /// Appends a batch, and returns when it is committed.
  ///
  /// @throws IOException if the batch is not acknowledged. It may still have been stored
  void append(String topic, int sourcePartition, ByteBuffer batch)
      throws IOException, InterruptedException;
}
