package io.millrace.cluster.producer;

import java.io.IOException;
import java.nio.ByteBuffer;

/// A port by which a node produces records of its own to any topic of the cluster. ACLs and quotas
/// do not apply.
public interface NodeProducer {
  /// Appends one batch to a partition chosen at random, and returns when all in-sync replicas have
  /// it. Creates the topic with the default settings if it is missing.
  ///
  /// @throws IOException if the batch is not acknowledged. It may still have been stored
  void produce(String topic, ByteBuffer batch) throws IOException, InterruptedException;
}
