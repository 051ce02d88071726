package io.millrace.metadata.controller.node;

import io.millrace.metadata.Broker;
import io.millrace.metadata.controller.decision.BrokerEpoch;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.decision.UrgentCommand;
import io.millrace.metadata.controller.partition.PartitionChanges;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;

/// Reports failed log directories of a broker (KIP-858). Its replicas there lose leadership and
/// leave the ISR. A broker without any directory is fenced.
public record FailDirectories(int brokerId, long brokerEpoch, List<Uuid> directories)
    implements UrgentCommand<Outcome> {

  @Override
  public Decision<Outcome> decide(Situation situation) {
    Outcome outcome = BrokerEpoch.check(situation.image(), brokerId, brokerEpoch);
    if (!outcome.isDone()) {
      return Decision.unchanged(outcome);
    }
    Broker broker = situation.image().broker(brokerId).orElseThrow();
    List<Uuid> online =
        broker.logDirs().stream().filter(each -> !directories.contains(each)).toList();
    if (online.size() == broker.logDirs().size()) {
      return Decision.unchanged(outcome);
    }
    if (online.isEmpty()) {
      return new FenceBroker(brokerId, brokerEpoch).decide(situation);
    }
    List<MetadataRecord> records = new ArrayList<>();
    records.add(broker.change().logDirs(online).build());
    PartitionChanges changes = new PartitionChanges(situation.after(records));
    changes.all(
        partition -> directories.contains(partition.directory(brokerId)),
        change -> {
          // The directory may come back without records that were not on stable storage.
          if (!change.rules().survivesCrashes()) {
            change.suspect(brokerId);
          }
        });
    records.addAll(changes.records());
    return new Decision<>(records, outcome);
  }
}
