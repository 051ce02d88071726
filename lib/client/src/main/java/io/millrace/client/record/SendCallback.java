package io.millrace.client.record;

import io.millrace.client.error.ClientException;
import org.jspecify.annotations.Nullable;

/// Receives the result of a send.
@FunctionalInterface
public interface SendCallback {
  /// Called once per record. Exactly one of the arguments is null.
  void completed(@Nullable Receipt receipt, @Nullable ClientException failure);
}
