package io.millrace.chaos;

import io.millrace.chaos.cluster.Cluster;
import io.millrace.chaos.cluster.Network;
import io.millrace.chaos.cluster.Scenario;
import io.millrace.chaos.workload.ClusterView.NoAnswer;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;

/// Injects the faults of the scenarios.
final class Faults {
  static final Duration MAX_CLOCK_JUMP = Duration.ofHours(1);

  private static final int STORM_KILLS = 6;
  private static final Duration READY = Duration.ofMinutes(1);
  private static final long REASSIGNED_MS = 60_000;

  private final Stage stage;
  private final Cluster cluster;
  private final Network network;

  Faults(Stage stage) {
    this.stage = stage;
    this.cluster = stage.cluster();
    this.network = cluster.network();
  }

  Fault begin(Scenario scenario) throws Exception {
    return switch (scenario) {
      case KILL_LEADER -> kill(stage.take(stage.view().busiestLeader()));
      case KILL_CONTROLLER -> kill(stage.take(stage.view().controller()));
      case KILL_RANDOM -> kill(stage.take(Optional.empty()));
      case ROLLING_RESTART -> rollingRestart();
      case PAUSE -> pause();
      case ISOLATE_ONE -> isolate(stage.take(Optional.empty()));
      case ISOLATE_LEADER -> separate(List.of(stage.take(stage.view().busiestLeader())));
      case ASYMMETRIC_CUT -> asymmetricCut();
      case MAJORITY_MINORITY -> separate(stage.take((cluster.settings().brokers() - 1) / 2));
      case SLOW_LINK -> slow(stage.take(Optional.empty()));
      case POWER_LOSS -> powerLoss();
      case DISK_FULL -> diskFull(stage.take(Optional.empty()));
      case CLOCK_JUMP -> clockJump(stage.take(Optional.empty()));
      case VOTER_CHANGE -> voterChange(stage.take(Optional.empty()));
      case REASSIGN_UNDER_LOAD -> reassign();
      case ALL_AT_ONCE_KILL -> allAtOnceKill();
      case RESTART_STORM -> restartStorm();
      case DISK_HANGS -> new VolumeFaults(stage).hang();
      case DISK_GOES_BACK -> new VolumeFaults(stage).goBack();
      case CONTROLLERS_EMPTY -> new VolumeFaults(stage).loseMetadata();
    };
  }

  private Fault kill(int id) throws InterruptedException {
    cluster.node(id).killIfRunning();
    return new Fault("killed node " + id, () -> cluster.node(id).launch());
  }

  private Fault rollingRestart() throws IOException, InterruptedException {
    StringBuilder text = new StringBuilder("restarted one after another:");
    for (int id : stage.shuffled(stage.takeAll())) {
      NodeProcess node = cluster.node(id);
      boolean ended = stop(node);
      node.launch();
      awaitReady(node);
      // Like an operator, waits until this node has caught up before the next one is restarted.
      long deadlineNs = System.nanoTime() + READY.toNanos();
      while (!stage.view().underReplicated().isEmpty() && System.nanoTime() < deadlineNs) {
        Thread.sleep(200);
      }
      text.append(' ').append(id).append(ended ? "" : " (killed: SIGTERM did not end it)");
    }
    return Fault.past(text.toString());
  }

  /// Returns whether the node exited within a minute. Otherwise it was killed.
  private static boolean stop(NodeProcess node) throws InterruptedException {
    try {
      if (node.isRunning()) {
        node.stop();
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static void awaitReady(NodeProcess node) throws InterruptedException {
    try {
      node.awaitReady(READY);
    } catch (IOException e) {
      // The final phase detects a node that never becomes ready again.
    }
  }

  private Fault pause() throws IOException, InterruptedException {
    int id = stage.take(stage.random().nextBoolean() ? stage.view().busiestLeader() : none());
    cluster.node(id).pause();
    return new Fault("paused node " + id, () -> cluster.node(id).resume());
  }

  private static Optional<Integer> none() {
    return Optional.empty();
  }

  private Fault isolate(int id) throws IOException, InterruptedException {
    network.isolate(id);
    return new Fault("cut node " + id + " off from nodes and clients", () -> network.heal(id));
  }

  /// Cuts all links between these nodes and the others. Clients still reach all nodes.
  private Fault separate(List<Integer> minority) throws IOException, InterruptedException {
    List<Integer> others = new ArrayList<>();
    for (int id = 1; id <= cluster.settings().brokers(); id++) {
      if (!minority.contains(id)) {
        others.add(id);
      }
    }
    for (int one : minority) {
      for (int other : others) {
        network.cut(one, other);
        network.cut(other, one);
      }
    }
    return new Fault(
        "separated " + minority + " from " + others + ", clients reach both", this::healNetwork);
  }

  private void healNetwork() throws IOException, InterruptedException {
    for (NodeProcess node : cluster.nodes()) {
      network.heal(node.id());
    }
  }

  private Fault asymmetricCut() throws IOException, InterruptedException {
    int from = stage.take(stage.random().nextBoolean() ? stage.view().busiestLeader() : none());
    StringBuilder text = new StringBuilder("nothing passes from node " + from + " to");
    boolean all = stage.random().nextBoolean();
    for (int to : stage.shuffled(others(from))) {
      network.cut(from, to);
      text.append(' ').append(to);
      if (!all) {
        break;
      }
    }
    return new Fault(text.toString(), () -> network.heal(from));
  }

  private List<Integer> others(int id) {
    List<Integer> others = new ArrayList<>();
    for (NodeProcess node : cluster.nodes()) {
      if (node.id() != id) {
        others.add(node.id());
      }
    }
    return others;
  }

  private Fault slow(int id) throws IOException, InterruptedException {
    network.slow(id);
    return new Fault("node " + id + " sends 1 Mbit/s", () -> network.heal(id));
  }

  /// Cuts the power of one node, or sometimes of all at once.
  private Fault powerLoss() throws IOException, InterruptedException {
    boolean all =
        stage.random().nextInt(4) == 0 && cluster.settings().storage().durability().equals("fsync");
    List<Integer> ids = all ? stage.takeAll() : stage.take(1);
    for (int id : ids) {
      cluster.node(id).pause();
    }
    for (int id : ids) {
      cluster.disk(id).cutPower();
      cluster.node(id).killIfRunning();
    }
    for (int id : ids) {
      cluster.disk(id).mountAgain();
    }
    return new Fault(
        "power loss of " + ids,
        () -> {
          for (int id : ids) {
            cluster.node(id).launch();
          }
        });
  }

  /// Sometimes leaves part of the reserve free, and sometimes nothing. The node must survive both.
  private Fault diskFull(int id) throws IOException, InterruptedException {
    long leftKib = stage.random().nextBoolean() ? 64 : stage.random().nextInt(30_000);
    cluster.disk(id).fill(leftKib);
    return new Fault(
        "filled the disk of node %d except for %d KB".formatted(id, leftKib),
        () -> {
          cluster.disk(id).free();
          if (!cluster.node(id).isRunning()) {
            throw new IOException("node " + id + " exited because its disk was full");
          }
        });
  }

  private Fault clockJump(int id) throws IOException, InterruptedException {
    NodeProcess node = cluster.node(id);
    stop(node);
    node.launch(cluster.clocks().environment(id));
    awaitReady(node);
    long seconds = stage.random().nextLong(-MAX_CLOCK_JUMP.toSeconds(), MAX_CLOCK_JUMP.toSeconds());
    cluster.clocks().jump(id, seconds);
    return new Fault(
        "the clock of node %d jumped by %d s".formatted(id, seconds),
        () -> {
          cluster.clocks().jump(id, 0);
          stop(node);
          node.launch();
        });
  }

  private Fault voterChange(int id) throws NoAnswer, InterruptedException {
    Uuid directory = stage.view().removeVoter(id);
    return new Fault(
        "removed voter " + id,
        () -> stage.view().addVoter(id, directory, cluster.node(id).address()));
  }

  /// Moves every partition to other replicas. If there are only as many brokers as replicas,
  /// removes a replica first.
  private Fault reassign() throws NoAnswer, InterruptedException {
    int factor = cluster.settings().replicationFactor();
    boolean spare = cluster.settings().brokers() > factor;
    Map<TopicPartition, List<Integer>> targets = new HashMap<>();
    Map<TopicPartition, List<Integer>> home = new HashMap<>();
    for (Map.Entry<TopicPartition, TopicPartitionInfo> entry : stage.view().describe().entrySet()) {
      List<Integer> replicas = entry.getValue().replicas().stream().map(node -> node.id()).toList();
      List<Integer> order = stage.shuffled(others(0));
      targets.put(entry.getKey(), order.subList(0, spare ? factor : factor - 1));
      home.put(entry.getKey(), replicas.size() == factor ? replicas : order.subList(0, factor));
    }
    stage.view().reassign(targets);
    awaitReassigned();
    return new Fault(
        "moved all partitions",
        () -> {
          stage.view().reassign(home);
          awaitReassigned();
        });
  }

  private void awaitReassigned() throws NoAnswer, InterruptedException {
    long deadlineNs = System.nanoTime() + REASSIGNED_MS * 1_000_000;
    while (stage.view().isReassigning()) {
      if (System.nanoTime() > deadlineNs) {
        throw new NoAnswer(
            "reassign", new IllegalStateException("not done in " + REASSIGNED_MS + " ms"));
      }
      Thread.sleep(200);
    }
  }

  private Fault allAtOnceKill() throws InterruptedException {
    List<Integer> ids = stage.takeAll();
    for (int id : ids) {
      cluster.node(id).killIfRunning();
    }
    return new Fault(
        "killed all nodes",
        () -> {
          for (int id : ids) {
            cluster.node(id).launch();
          }
        });
  }

  /// Kills and starts nodes one after another, without waiting until they have caught up.
  private Fault restartStorm() throws IOException, InterruptedException {
    List<Integer> ids = stage.takeAll();
    StringBuilder text = new StringBuilder("killed and started at once:");
    for (int i = 0; i < STORM_KILLS; i++) {
      int id = ids.get(stage.random().nextInt(ids.size()));
      cluster.node(id).killIfRunning();
      cluster.node(id).launch();
      text.append(' ').append(id);
      Thread.sleep(stage.random().nextLong(200, 3000));
    }
    return Fault.past(text.toString());
  }
}
