package io.millrace.undelete;

import io.millrace.broker.Feature;
import io.millrace.broker.fixture.NodeFeatures;
import java.util.List;

/// The nodes of these tests have the trash.
public final class UndeleteNodes implements NodeFeatures {
  @Override
  public List<Feature> features() {
    return List.of(new Undelete());
  }
}
