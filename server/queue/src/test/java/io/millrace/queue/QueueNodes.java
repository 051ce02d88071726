package io.millrace.queue;

import io.millrace.broker.Feature;
import io.millrace.broker.fixture.NodeFeatures;
import java.util.List;

/// The nodes of these tests have queues.
public final class QueueNodes implements NodeFeatures {
  @Override
  public List<Feature> features() {
    return List.of(new Queues());
  }
}
