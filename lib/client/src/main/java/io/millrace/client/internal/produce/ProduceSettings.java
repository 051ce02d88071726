package io.millrace.client.internal.produce;

import io.millrace.client.produce.Acks;
import io.millrace.protocol.record.Compression;
import java.time.Duration;

/// How records are sent.
///
/// @param batchBytes up to which size records for a partition share a batch
/// @param bufferBytes how much may wait to be sent in all
/// @param deliveryTimeout after which a record that is not acknowledged has failed
public record ProduceSettings(
    Acks acks,
    Compression compression,
    int batchBytes,
    long bufferBytes,
    Duration deliveryTimeout) {
  /// For transactions. With fewer acknowledgements, one could be committed without its records.
  ProduceSettings withAllAcks() {
    return new ProduceSettings(Acks.ALL, compression, batchBytes, bufferBytes, deliveryTimeout);
  }
}
