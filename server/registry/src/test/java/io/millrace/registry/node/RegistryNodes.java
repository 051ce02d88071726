package io.millrace.registry.node;

import io.millrace.broker.Feature;
import io.millrace.broker.fixture.NodeFeatures;
import java.util.List;

/// The nodes of these tests have this feature.
public final class RegistryNodes implements NodeFeatures {
  @Override
  public List<Feature> features() {
    return List.of(new SchemaRegistry());
  }
}
