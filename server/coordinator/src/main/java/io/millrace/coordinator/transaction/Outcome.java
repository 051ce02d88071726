package io.millrace.coordinator.transaction;

import io.millrace.protocol.message.ErrorCode;

/// The result of a producer's request.
public sealed interface Outcome {
  /// Success, with the producer's id and epoch from now on; -1 for requests that do not return
  /// them.
  record Done(long producerId, short producerEpoch) implements Outcome {}

  record Refused(ErrorCode error) implements Outcome {}

  /// Nothing was done: the request must be resubmitted with an unused producer id.
  record NeedsProducerId() implements Outcome {}

  Outcome DONE = new Done(ProducerIdentity.NO_ID, ProducerIdentity.NO_EPOCH);
}
