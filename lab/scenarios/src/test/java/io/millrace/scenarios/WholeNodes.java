package io.millrace.scenarios;

import io.millrace.broker.Feature;
import io.millrace.broker.fixture.NodeFeatures;
import io.millrace.main.AllFeatures;
import java.util.List;

/// The nodes of these tests have all features.
public final class WholeNodes implements NodeFeatures {
  @Override
  public List<Feature> features() {
    return AllFeatures.LIST;
  }
}
