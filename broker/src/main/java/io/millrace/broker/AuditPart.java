package io.millrace.broker;

import io.millrace.broker.audit.AuditTrail;
import io.millrace.broker.peer.PeerConnections;
import io.millrace.broker.request.ApiRegistry;
import io.millrace.broker.request.OwnRequests;
import io.millrace.broker.topics.TopicRequests;
import java.io.IOException;

/// Writes refusals to a topic.
final class AuditPart implements Part {
  private final AuditTrail trail;
  private final TopicRequests topics;
  private final ControllerPart controller;
  private final PeerConnections peers;

  AuditPart(
      Node node,
      ControllerPart controller,
      ReplicasPart replicas,
      PeerConnections others,
      AuditTrail trail) {
    this.trail = trail;
    this.topics =
        new TopicRequests(controller.channel(), controller.metadata(), node.host().clock());
    this.controller = controller;
    // A node that is alone need not be able to log in to itself.
    OwnRequests own =
        new OwnRequests(
            new ApiRegistry(replicas.handlers()), node.config().network().interBroker());
    this.peers =
        (broker, api, version, request, deadline) ->
            broker == node.id()
                ? own.answer(api, version, request)
                : others.send(broker, api, version, request, deadline);
  }

  @Override
  public void start() {
    trail.start(topics, controller.metadata(), peers);
  }

  @Override
  public void close() throws IOException {
    trail.close();
  }
}
