package io.millrace.broker;

import io.millrace.broker.audit.AuditQueue;
import io.millrace.broker.audit.AuditTrail;
import io.millrace.broker.producer.NodeProducer;
import java.io.IOException;

/// Writes denied operations to the audit topic.
final class AuditPart implements Part {
  private final AuditTrail trail;

  AuditPart(Node node, AuditQueue queue, NodeProducer producer) {
    this.trail = new AuditTrail(node.host(), queue, producer);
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
