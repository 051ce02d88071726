package io.millrace.client.record;

import io.millrace.client.error.ClientException;
import org.jspecify.annotations.Nullable;

/// Receives the outcome of a record that was sent.
@FunctionalInterface
public interface SendCallback {
  /// Called once for a record. Exactly one of the arguments is null.
  void completed(@Nullable Receipt receipt, @Nullable ClientException failure);
}
