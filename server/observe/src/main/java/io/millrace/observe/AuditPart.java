package io.millrace.observe;

import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.cluster.producer.NodeProducer;
import io.millrace.observe.audit.AuditQueue;
import io.millrace.observe.audit.AuditTrail;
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
