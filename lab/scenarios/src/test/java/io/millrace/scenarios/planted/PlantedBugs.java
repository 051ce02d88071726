package io.millrace.scenarios.planted;

import io.millrace.broker.fixture.SimulatedCluster.Seams;
import io.millrace.cluster.metadata.MetadataLogFactory;
import io.millrace.host.Host;
import io.millrace.metadata.ClusterImage;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/// Plants one intermittent bug in all nodes of a cluster.
final class PlantedBugs implements Seams {
  private final PlantedBug bug;
  private final SplittableRandom random;

  PlantedBugs(PlantedBug bug, long seed) {
    this.bug = bug;
    this.random = new SplittableRandom(seed * 131 + bug.name().hashCode());
  }

  @Override
  public void adjust(Map<String, String> settings) {
    switch (bug) {
      case UNCLEAN_ELECTION -> settings.put("unclean.leader.election.enable", "true");
      case REPLICATED_IS_DURABLE -> settings.put("log.durability", "replicated");
      default -> {}
    }
  }

  @Override
  public Host host(Host host, Supplier<ClusterImage> image) {
    return host.with(new PlantedDisk(host.disk(), bug, random.split()))
        .with(new PlantedNet(host.net(), new PlantedMessages(bug, random.split(), image)));
  }

  @Override
  public MetadataLogFactory.Opened log(
      MetadataLogFactory.Opened opened, Supplier<ClusterImage> image) {
    return new MetadataLogFactory.Opened(
        new PlantedMetadataLog(opened.log(), bug, random.split(), image), opened.messages());
  }
}
