package io.millrace.tiering.node;

import io.millrace.broker.Feature;
import io.millrace.broker.fixture.NodeFeatures;
import io.millrace.undelete.Undelete;
import java.util.List;

/// The nodes of these tests have the object store and the trash.
public final class TieringNodes implements NodeFeatures {
  @Override
  public List<Feature> features() {
    return List.of(new Tiering(), new Undelete());
  }
}
