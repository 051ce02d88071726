package io.millrace.metadata.controller.node;

import io.millrace.metadata.controller.decision.BrokerEpoch;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.decision.UrgentCommand;

/// Fences a broker that is about to stop. The only broker of a cluster is not fenced, so that it
/// keeps leading after its restart.
public record FinishControlledShutdown(int brokerId, long brokerEpoch)
    implements UrgentCommand<Outcome> {

  @Override
  public Decision<Outcome> decide(Situation situation) {
    return situation.image().brokers().size() == 1
        ? Decision.unchanged(BrokerEpoch.check(situation.image(), brokerId, brokerEpoch))
        : new FenceBroker(brokerId, brokerEpoch).decide(situation);
  }
}
