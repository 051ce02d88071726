package io.millrace.test;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.client.Consumption;
import io.millrace.client.Subscription;
import java.time.Duration;

/// The ways to start a subscription, each with a handler for one record.
enum HandlerKind {
  PLAIN,
  MANUAL,
  BATCHES,
  EXACTLY_ONCE;

  @CanIgnoreReturnValue
  <K, V> Subscription start(
      Consumption<K, V> consumption, Consumption.RecordHandler<K, V> handler) {
    return switch (this) {
      case PLAIN -> consumption.start(handler);
      case MANUAL ->
          consumption.startManual(
              (record, checkpoint) -> {
                handler.handle(record);
                var _ = checkpoint.commit();
              });
      case BATCHES ->
          consumption.startBatches(1, Duration.ZERO, batch -> handler.handle(batch.getFirst()));
      case EXACTLY_ONCE -> consumption.startExactlyOnce((record, _) -> handler.handle(record));
    };
  }
}
