package io.millrace.listeners.request;

import java.nio.ByteBuffer;

/// Checks the batches that a client produces, before they are appended.
public interface BatchCheck {
  /// Throws `InvalidBatchException` to refuse them.
  void check(String topic, ByteBuffer batches) throws InterruptedException;
}
