package io.millrace.scenarios.cluster;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.Topic;
import io.millrace.simulator.DiskBackup;
import io.millrace.simulator.DiskFaults;
import io.millrace.simulator.SimulatedDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The faults of storage that a cluster has to notice by itself: a disk that goes back in time,
/// controllers that start empty, a disk that hangs, and a lack of file descriptors.
final class StorageNemesis {
  private static final Path DATA = Path.of("/data");

  private final SimulatedCluster cluster;
  private final SplittableRandom random;
  private final BiConsumer<ClusterNemesis.Fault, SimulatedCluster.Node> note;
  private final Consumer<SimulatedCluster.Node> restart;
  private final List<ClusterNemesis.Fault> faults = new ArrayList<>();

  /// A backup of the first node, the same one whose data is corrupted: others have what it loses.
  private @Nullable Backup backup;

  private boolean isMetadataLost;

  /// @param offset the end of the metadata log when it was taken
  private record Backup(Path directory, DiskBackup files, long offset) {}

  StorageNemesis(
      SimulatedCluster cluster,
      SplittableRandom random,
      BiConsumer<ClusterNemesis.Fault, SimulatedCluster.Node> note,
      Consumer<SimulatedCluster.Node> restart,
      Set<ClusterNemesis.Fault> excluded) {
    this.cluster = cluster;
    this.random = random;
    this.note = note;
    this.restart = restart;
    for (ClusterNemesis.Fault fault :
        EnumSet.range(ClusterNemesis.Fault.DISK_GOES_BACK, ClusterNemesis.Fault.NO_DESCRIPTORS)) {
      if (random.nextInt(fault == ClusterNemesis.Fault.DISK_GOES_BACK ? 2 : 4) == 0
          && !excluded.contains(fault)) {
        faults.add(fault);
      }
    }
  }

  void disturb() {
    if (random.nextInt(5) == 0) {
      heal();
    }
    if (faults.isEmpty() || random.nextInt(3) == 0) {
      return;
    }
    ClusterNemesis.Fault fault = faults.get(random.nextInt(faults.size()));
    SimulatedCluster.Node node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    DiskFaults disk = node.host().disk().faults();
    if (fault == ClusterNemesis.Fault.DISK_GOES_BACK) {
      goBack(cluster.nodes().getFirst());
    } else if (random.nextBoolean()) {
      note.accept(fault, node);
      switch (fault) {
        case CONTROLLERS_EMPTY -> loseMetadata();
        case FSYNC_HANGS -> disk.hang(someDirectory());
        case DISK_FREEZES -> disk.freeze(someDirectory());
        default -> disk.limitDescriptors(random.nextInt(node.host().disk().openFiles() + 1));
      }
    }
  }

  private Path someDirectory() {
    return cluster.directories().get(random.nextInt(cluster.directories().size()));
  }

  /// Takes a backup, or restores the last one. A backup is noticed once the cluster has recorded a
  /// later stamp, which takes about a second of writing.
  private void goBack(SimulatedCluster.Node node) {
    SimulatedDisk disk = node.host().disk();
    Backup old = backup;
    if (old == null) {
      Path directory = random.nextBoolean() ? DATA : someDirectory();
      backup = new Backup(directory, disk.backUp(directory), cluster.image().offset());
      return;
    }
    List<DirectoryStatus> recorded = cluster.image().nodes().storageOf(node.id()).directories();
    if (recorded.stream().anyMatch(each -> each.stamp() <= old.offset())) {
      return;
    }
    if (cluster.image().topics().all().stream().anyMatch(topic -> dependsOn(topic, node))) {
      return;
    }
    note.accept(ClusterNemesis.Fault.DISK_GOES_BACK, node);
    // With all others down, the node is still in sync or eligible when it comes back.
    boolean areAllDown = random.nextBoolean();
    cluster.nodes().stream()
        .filter(each -> each.host().isUp() && (areAllDown || each == node))
        .forEach(SimulatedCluster.Node::crash);
    disk.setCapacity(1L << 40);
    disk.restore(old.directory(), old.files());
    backup = random.nextBoolean() ? old : null;
    restart.accept(node);
  }

  /// After an undelete, or errors of other disks, one of several replicas may be the only complete
  /// one. Its loss needs an operator.
  private boolean dependsOn(Topic topic, SimulatedCluster.Node node) {
    boolean wasDeleted = !cluster.image().topics().trash().deletionsOf(topic.id()).isEmpty();
    return topic.partitions().values().stream()
        .filter(each -> wasDeleted || each.replicas().size() > 1)
        .anyMatch(each -> !each.isCompleteWithout(node.id()));
  }

  private void loseMetadata() {
    if (!isMetadataLost) {
      isMetadataLost = true;
      killAll();
      cluster.loseMetadata();
      cluster.nodes().forEach(restart);
    }
  }

  private void killAll() {
    cluster.nodes().stream()
        .filter(node -> node.host().isUp())
        .forEach(SimulatedCluster.Node::kill);
  }

  void heal() {
    for (SimulatedCluster.Node node : cluster.nodes()) {
      node.host().disk().faults().thaw();
      node.host().disk().faults().limitDescriptors(Integer.MAX_VALUE);
    }
    if (isMetadataLost) {
      isMetadataLost = false;
      killAll();
      cluster.findMetadata();
      cluster.nodes().forEach(restart);
    }
  }
}
