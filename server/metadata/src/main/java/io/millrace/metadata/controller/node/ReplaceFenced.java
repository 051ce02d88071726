package io.millrace.metadata.controller.node;

import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.decision.UrgentCommand;
import io.millrace.metadata.controller.partition.Moved;

/// Removes a fenced broker as leader and from the ISR of up to `limit` more partitions. Does
/// nothing if the broker is active, or has registered again.
public record ReplaceFenced(int brokerId, long brokerEpoch, int limit)
    implements UrgentCommand<Moved> {

  @Override
  public Decision<Moved> decide(Situation situation) {
    boolean isFenced =
        situation
            .image()
            .broker(brokerId)
            .filter(broker -> broker.fenced() && broker.epoch() == brokerEpoch)
            .isPresent();
    return isFenced
        ? Moved.some(situation, limit, partition -> partition.isLeaderOrInSync(brokerId), _ -> {})
        : Decision.unchanged(new Moved(0, false));
  }
}
