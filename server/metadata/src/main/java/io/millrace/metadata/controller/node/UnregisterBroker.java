package io.millrace.metadata.controller.node;

import io.millrace.metadata.Broker;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.partition.PartitionChanges;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.UnregisterBrokerRecord;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Removes a fenced broker from the metadata. Its replicas stay in their assignments, but leave all
/// ISRs.
///
/// Kafka also removes running brokers. Here that is refused, because such a broker would only
/// register again.
public record UnregisterBroker(int brokerId) implements Command<Outcome> {

  @Override
  public Decision<Outcome> decide(Situation situation) {
    Optional<Broker> broker = situation.image().broker(brokerId);
    if (broker.isEmpty()) {
      return Decision.unchanged(
          Outcome.failed(
              ErrorCode.BROKER_ID_NOT_REGISTERED, "Broker " + brokerId + " is not registered"));
    }
    if (!broker.get().fenced()) {
      return Decision.unchanged(
          Outcome.failed(
              ErrorCode.INVALID_REQUEST,
              "Broker %d is running: stop it before it is unregistered".formatted(brokerId)));
    }
    List<MetadataRecord> records = new ArrayList<>();
    records.add(
        UnregisterBrokerRecord.builder()
            .brokerId(brokerId)
            .brokerEpoch(broker.get().epoch())
            .build());
    PartitionChanges changes = new PartitionChanges(situation.after(records));
    changes.all(partition -> partition.isLeaderOrInSync(brokerId));
    records.addAll(changes.records());
    return new Decision<>(records, Outcome.DONE);
  }
}
