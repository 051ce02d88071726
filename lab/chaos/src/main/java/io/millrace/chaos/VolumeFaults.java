package io.millrace.chaos;

import io.millrace.chaos.cluster.Cluster;
import io.millrace.chaos.cluster.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Volume faults that a cluster must detect by itself.
final class VolumeFaults {
  private static final String METADATA = "__cluster_metadata-quorum";

  /// A restored backup is detected once the cluster has seen about a second of later writes.
  private static final long MIN_BACKUP_AGE_MS = 4_000;

  private final Stage stage;
  private final Cluster cluster;

  VolumeFaults(Stage stage) {
    this.stage = stage;
    this.cluster = stage.cluster();
  }

  /// Freezes the file system of a node.
  Fault hang() throws IOException, InterruptedException {
    int id =
        stage.take(stage.random().nextBoolean() ? stage.view().busiestLeader() : Optional.empty());
    cluster.disk(id).freeze();
    // Longer than disk.stall.timeout.ms.
    Thread.sleep(stage.random().nextLong(4_000, 12_000));
    return new Fault("froze the disk of node " + id, cluster.disk(id)::thaw);
  }

  /// Takes a snapshot of a running node, kills all nodes a while later, and restores the snapshot.
  /// That node and one other start first, so that they would be a majority.
  Fault goBack() throws IOException, InterruptedException {
    List<Integer> ids = stage.shuffled(stage.takeAll());
    int id = ids.getFirst();
    Path data = cluster.disk(id).data();
    Path backup = data.resolveSibling("backup");
    cluster.node(id).pause();
    try {
      Shell.run("cp", "-a", data.toString(), backup.toString());
    } finally {
      cluster.node(id).resume();
    }
    Thread.sleep(MIN_BACKUP_AGE_MS + stage.random().nextLong(4_000));
    // This node misses the latest records and metadata changes.
    cluster.node(ids.get(1)).killIfRunning();
    Thread.sleep(stage.random().nextLong(3_000));
    killAll(ids);
    replace(data, backup);
    cluster.node(id).launch();
    cluster.node(ids.get(1)).launch();
    return new Fault(
        "killed all nodes, restored an older snapshot of node %d, and started it with node %d"
            .formatted(id, ids.get(1)),
        cluster::launch);
  }

  /// Starts all nodes without their metadata, as if that volume were not mounted.
  Fault loseMetadata() throws IOException, InterruptedException {
    List<Integer> ids = stage.takeAll();
    killAll(ids);
    for (int id : ids) {
      Files.move(metadata(id), unmounted(id));
    }
    cluster.launch();
    Thread.sleep(5_000);
    return new Fault(
        "started all nodes with an empty metadata log",
        () -> {
          killAll(ids);
          for (int id : ids) {
            replace(metadata(id), unmounted(id));
          }
          cluster.launch();
        });
  }

  private Path metadata(int id) {
    return cluster.disk(id).data().resolve(METADATA);
  }

  private Path unmounted(int id) {
    return cluster.disk(id).data().resolveSibling("unmounted");
  }

  private void killAll(List<Integer> ids) throws InterruptedException {
    for (int id : ids) {
      cluster.node(id).killIfRunning();
    }
  }

  /// Syncs, so that a later power loss cannot lose part of the copy.
  private static void replace(Path target, Path source) throws IOException, InterruptedException {
    Shell.run("rm", "-rf", target.toString());
    Files.move(source, target);
    Shell.run("sync", "-f", target.toString());
  }
}
