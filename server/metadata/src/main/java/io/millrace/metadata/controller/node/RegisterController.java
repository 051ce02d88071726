package io.millrace.metadata.controller.node;

import io.millrace.metadata.Broker;
import io.millrace.metadata.FeatureRange;
import io.millrace.metadata.RegisteredController;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Registers a controller (KIP-919).
public record RegisterController(
    int controllerId,
    Uuid incarnationId,
    List<Broker.Endpoint> endpoints,
    SortedMap<String, FeatureRange> features)
    implements Command<Outcome> {

  @Override
  public Decision<Outcome> decide(Situation situation) {
    Optional<Outcome> refusal = FeaturesInUse.refusal(situation.image(), controllerId, features);
    if (refusal.isPresent()) {
      return Decision.unchanged(refusal.get());
    }
    RegisteredController controller =
        new RegisteredController(controllerId, incarnationId, List.copyOf(endpoints), features);
    return controller.equals(situation.image().controllers().get(controllerId))
        ? Decision.unchanged(Outcome.DONE)
        : new Decision<>(List.of(controller.toRecord()), Outcome.DONE);
  }
}
