package io.millrace.broker;

import io.millrace.broker.audit.AuditQueue;
import io.millrace.broker.audit.AuditTrail;
import io.millrace.broker.peer.PeerConnections;
import io.millrace.broker.request.ApiRegistry;
import io.millrace.broker.request.OwnRequests;
import io.millrace.broker.topics.TopicRequests;
import java.io.IOException;

/// Writes refusals to a topic.
final class AuditPart implements Part {
  private final AuditTrail trail;

  AuditPart(
      Node node,
      ControllerPart controller,
      ReplicasPart replicas,
      PeerConnections others,
      AuditQueue queue) {
    TopicRequests topics =
        new TopicRequests(controller.channel(), controller.metadata(), node.host().clock());
    // A node that is alone need not be able to log in to itself.
    OwnRequests own =
        new OwnRequests(
            new ApiRegistry(replicas.handlers()), node.config().network().interBroker());
    PeerConnections peers =
        (broker, api, version, request, deadline) ->
            broker == node.id()
                ? own.answer(api, version, request)
                : others.send(broker, api, version, request, deadline);
    this.trail = new AuditTrail(node.host(), queue, topics, controller.metadata(), peers);
  }

  @Override
  public void start() {
    trail.start();
  }

  @Override
  public void close() throws IOException {
    trail.close();
  }
}
