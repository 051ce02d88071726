package io.millrace.metadata.controller.node;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Features;
import io.millrace.metadata.controller.decision.BrokerEpoch;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.ProducerIdsRecord;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;

/// Reserves the next block of producer ids for a broker, which hands them out to producers.
public record AllocateProducerIds(int brokerId, long brokerEpoch)
    implements Command<AllocateProducerIds.ProducerIdBlock> {

  /// The number of producer ids in a block, as in Kafka.
  static final int BLOCK_SIZE = 1000;

  /// Ids follow the clock, so that metadata restored from a backup never allocates an id twice.
  /// Otherwise a partition would treat the new producer's batches as retries, and acknowledge them
  /// without storing them. At this rate ids stay exact as JavaScript numbers.
  static final long IDS_PER_MS = 100;

  /// The size of a [Features#PRODUCER_ID_RANGE], which lasts for 30 years.
  static final long RANGE_SIZE = 100_000_000_000_000L;

  /// An exclusive block of `count` producer ids starting at `first`.
  public record ProducerIdBlock(Outcome outcome, long first, int count) {}

  @Override
  public Decision<ProducerIdBlock> decide(Situation situation) {
    ClusterImage image = situation.image();
    if (image.broker(brokerId).isEmpty()) {
      return refused(
          Outcome.failed(
              ErrorCode.BROKER_ID_NOT_REGISTERED, "Broker " + brokerId + " is not registered"));
    }
    Outcome outcome = BrokerEpoch.check(image, brokerId, brokerEpoch);
    if (!outcome.isDone()) {
      return refused(outcome);
    }
    long range = image.features().level(Features.PRODUCER_ID_RANGE) * RANGE_SIZE;
    long first = Math.max(image.producerIds().next(), range + situation.nowMs() * IDS_PER_MS);
    if (first > Long.MAX_VALUE - BLOCK_SIZE) {
      return refused(
          Outcome.failed(ErrorCode.UNKNOWN_SERVER_ERROR, "All producer ids are used up"));
    }
    ProducerIdsRecord record =
        ProducerIdsRecord.builder()
            .brokerId(brokerId)
            .brokerEpoch(brokerEpoch)
            .nextProducerId(first + BLOCK_SIZE)
            .build();
    return new Decision<>(List.of(record), new ProducerIdBlock(Outcome.DONE, first, BLOCK_SIZE));
  }

  private static Decision<ProducerIdBlock> refused(Outcome outcome) {
    return Decision.unchanged(new ProducerIdBlock(outcome, -1, 0));
  }
}
