package io.millrace.metadata.controller.node;

import io.millrace.metadata.Broker;
import io.millrace.metadata.controller.decision.BrokerEpoch;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.decision.UrgentCommand;
import io.millrace.metadata.controller.partition.PartitionChanges;
import io.millrace.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.List;

/// Unfences a broker that has caught up with the metadata log.
public record UnfenceBroker(int brokerId, long brokerEpoch) implements UrgentCommand<Outcome> {

  @Override
  public Decision<Outcome> decide(Situation situation) {
    Outcome outcome = BrokerEpoch.check(situation.image(), brokerId, brokerEpoch);
    if (!outcome.isDone()) {
      return Decision.unchanged(outcome);
    }
    Broker broker = situation.image().broker(brokerId).orElseThrow();
    if (!broker.fenced()) {
      return Decision.unchanged(outcome);
    }
    List<MetadataRecord> records = new ArrayList<>();
    records.add(broker.fencing(false));
    PartitionChanges changes = new PartitionChanges(situation.after(records));
    changes.all(partition -> !partition.hasLeader() && partition.isOn(brokerId));
    records.addAll(changes.records());
    return new Decision<>(records, outcome);
  }
}
