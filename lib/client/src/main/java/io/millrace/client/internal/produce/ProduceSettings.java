package io.millrace.client.internal.produce;

import io.millrace.client.produce.Acks;
import io.millrace.protocol.record.Compression;
import java.time.Duration;

/// The settings for producing.
///
/// @param batchBytes the size limit of a batch
/// @param bufferBytes the size of the send buffer
/// @param deliveryTimeout the time after which an unacknowledged record fails
public record ProduceSettings(
    Acks acks,
    Compression compression,
    int batchBytes,
    long bufferBytes,
    Duration deliveryTimeout) {
  /// For transactions: with weaker acknowledgements, a transaction could commit without its
  /// records.
  ProduceSettings withAllAcks() {
    return new ProduceSettings(Acks.ALL, compression, batchBytes, bufferBytes, deliveryTimeout);
  }
}
