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

/// Fences a broker that is gone: it loses all leaderships and leaves all ISRs. This command moves
/// up to `limit` partitions; [ReplaceFenced] moves the rest.
public record FenceBroker(int brokerId, long brokerEpoch, int limit)
    implements UrgentCommand<Outcome> {

  /// Moves all partitions of the broker at once.
  public FenceBroker(int brokerId, long brokerEpoch) {
    this(brokerId, brokerEpoch, Integer.MAX_VALUE);
  }

  @Override
  public Decision<Outcome> decide(Situation situation) {
    Outcome outcome = BrokerEpoch.check(situation.image(), brokerId, brokerEpoch);
    if (!outcome.isDone()) {
      return Decision.unchanged(outcome);
    }
    Broker broker = situation.image().broker(brokerId).orElseThrow();
    if (broker.fenced()) {
      return Decision.unchanged(outcome);
    }
    List<MetadataRecord> records = new ArrayList<>();
    records.add(broker.fencing(true));
    PartitionChanges changes = new PartitionChanges(situation.after(records));
    changes.some(partition -> partition.isLeaderOrInSync(brokerId), limit, _ -> {});
    records.addAll(changes.records());
    return new Decision<>(records, outcome);
  }
}
