package io.millrace.queue;

import io.millrace.broker.BrokerServices;
import io.millrace.broker.Feature;
import io.millrace.cluster.Part;
import java.io.IOException;
import java.util.List;

/// Share groups: the APIs, the share coordinator, and the delivery of records.
public final class Queues implements Feature {
  @Override
  public List<Part> brokerParts(BrokerServices broker) throws IOException {
    return List.of(new QueuesPart(broker));
  }
}
