package io.millrace.scenarios.cluster;

import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.host.Disk;
import io.millrace.simulator.DiskFaults.Operation;
import io.millrace.simulator.NetworkFaults;
import io.millrace.simulator.SimulatedDisk;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Injects faults. Each run picks its own subset of faults, so that some runs see a lot of one.
public final class ClusterNemesis {
  private static final Path DATA = Path.of("/data");

  private final Simulation simulation;
  private final SimulatedCluster cluster;
  private final Consumer<String> notes;
  private final Set<Fault> excluded;
  private final SplittableRandom random;

  /// For faults that need several log directories.
  private final SplittableRandom directoryRandom;

  /// For full disks.
  private final SplittableRandom spaceRandom;

  /// For corrupt data, and for what a power cut keeps.
  private final SplittableRandom damageRandom;

  private final List<String> clientHosts;
  private final List<Fault> faults = new ArrayList<>();
  private final TreeSet<Integer> brokenDisks = new TreeSet<>();
  private final TreeMap<Fault, Integer> counts = new TreeMap<>();
  private final ClusterAdmin admin;
  private final StorageNemesis storage;

  /// The faults and other events.
  public enum Fault {
    KILL,
    CRASH,
    STOP,
    PAUSE,
    CUT,
    CUT_ONE_WAY,
    ISOLATE,
    HEAL,
    CLOG,
    SLOW_LINK,
    RESET,
    DISK_ERROR,
    SLOW_DISK,
    CLOCK_JUMP,
    NEW_CONTROLLER,
    ELECT_LEADERS,
    REASSIGN,
    ALL_DOWN,
    /// Only where nodes have several log directories.
    DIRECTORY_ERROR,
    MOVE_REPLICA,
    /// Also where nodes have a single log directory.
    DISK_FULL,
    /// Only in some runs, and always on the same node: other replicas still have the lost data.
    DAMAGE,
    /// These are for [StorageNemesis].
    DISK_GOES_BACK,
    CONTROLLERS_EMPTY,
    FSYNC_HANGS,
    DISK_FREEZES,
    NO_DESCRIPTORS
  }

  public ClusterNemesis(
      Simulation simulation,
      SimulatedCluster cluster,
      ClusterHistory history,
      ClusterAdmin admin,
      List<String> clientHosts) {
    this(simulation, simulation.seed(), cluster, history::note, admin, clientHosts, Set.of());
  }

  /// @param excluded faults that never occur
  public ClusterNemesis(
      Simulation simulation,
      long seed,
      SimulatedCluster cluster,
      Consumer<String> notes,
      ClusterAdmin admin,
      List<String> clientHosts,
      Set<Fault> excluded) {
    this.simulation = simulation;
    this.cluster = cluster;
    this.notes = notes;
    this.excluded = excluded;
    this.admin = admin;
    this.clientHosts = List.copyOf(clientHosts);
    this.random = new SplittableRandom(seed * 7919 + 3);
    this.directoryRandom = new SplittableRandom(seed * 7919 + 4);
    this.spaceRandom = new SplittableRandom(seed * 7919 + 5);
    this.damageRandom = new SplittableRandom(seed * 7919 + 6);
    this.storage =
        new StorageNemesis(
            cluster, new SplittableRandom(seed * 7919 + 7), this::note, this::restart, excluded);
    for (Fault fault : EnumSet.range(Fault.KILL, Fault.ALL_DOWN)) {
      if (random.nextInt(3) == 0 && !excluded.contains(fault)) {
        faults.add(fault);
      }
    }
    faults.add(Fault.HEAL);
  }

  /// How often each fault occurred.
  public Map<Fault, Integer> counts() {
    return counts;
  }

  /// Lets some time pass, then injects a fault.
  public void disturb() {
    storage.disturb();
    damage();
    for (Node node : cluster.nodes()) {
      if (!node.host().isUp() && random.nextInt(3) == 0) {
        restart(node);
        if (cluster.directories().size() > 1 && directoryRandom.nextInt(4) == 0) {
          breakSecondDirectory(node); // The directory may even fail to open.
        }
      } else if (node.host().isPaused() && random.nextInt(3) == 0) {
        notes.accept("resume " + node.name());
        node.host().resume();
      }
    }
    apply(faults.get(random.nextInt(faults.size())));
    if (spaceRandom.nextInt(6) == 0 && !excluded.contains(Fault.DISK_FULL)) {
      apply(Fault.DISK_FULL);
    } else if (spaceRandom.nextInt(6) == 0) {
      cluster.nodes().forEach(ClusterNemesis::makeRoom);
    }
    if (cluster.directories().size() > 1) {
      switch (directoryRandom.nextInt(6)) {
        case 0 -> apply(Fault.DIRECTORY_ERROR);
        case 1, 2, 3 -> apply(Fault.MOVE_REPLICA);
        default -> {}
      }
    }
  }

  /// Corrupts segments of the same node repeatedly, in every fourth run. Other replicas have the
  /// records. The tail of a log is left alone: after a crash, corruption there looks like a torn
  /// write.
  private void damage() {
    if (simulation.seed() % 4 != 1
        || excluded.contains(Fault.DAMAGE)
        || damageRandom.nextInt(2) == 0) {
      return;
    }
    Node node = cluster.nodes().getFirst();
    if (!node.host().isUp() || node.host().isPaused()) {
      return;
    }
    SimulatedDisk disk = node.host().disk();
    Path replica =
        DATA.resolve(
            "%s-%d".formatted(damageRandom.nextBoolean() ? "a" : "b", damageRandom.nextInt(2)));
    int choice = damageRandom.nextInt(Integer.MAX_VALUE);
    simulation.host("vandal").tasks().start("damage", () -> vandalize(disk, replica, choice));
    notes.accept("DAMAGE " + node.name() + " " + replica);
    counts.merge(Fault.DAMAGE, 1, Integer::sum);
  }

  /// The disk may have errors already.
  private static void vandalize(SimulatedDisk disk, Path replica, int choice) {
    try {
      damage(disk, replica, choice);
    } catch (IOException e) {
      // Then there is no need to corrupt it.
    }
  }

  /// Whether data was damaged, which a node may not have found yet.
  boolean hasDamaged() {
    return counts.containsKey(Fault.DAMAGE);
  }

  private static void damage(SimulatedDisk disk, Path replica, int choice) throws IOException {
    if (!disk.isDirectory(replica)) {
      return;
    }
    List<String> segments =
        disk.list(replica).stream().filter(name -> name.endsWith(".log")).toList();
    if (segments.isEmpty()) {
      return;
    }
    int index = choice % segments.size();
    boolean isLast = index == segments.size() - 1;
    Path segment = replica.resolve(segments.get(index));
    // Without its first segment, a log that no checkpoint knows yet looks like one whose start was
    // truncated.
    if (choice % 5 == 0 && !isLast && index > 0) {
      disk.delete(segment);
      return;
    }
    try (Disk.File file = disk.open(segment, Disk.OpenMode.EXISTING)) {
      if (file.size() < 2_000) {
        return;
      }
      long position = choice % (file.size() / 2);
      if (choice % 5 == 1 && !isLast) {
        file.truncate(position);
      } else {
        ByteBuffer one = ByteBuffer.allocate(1);
        file.read(one, position);
        file.write(ByteBuffer.allocate(1).put(0, (byte) (one.get(0) ^ 16)), position);
      }
    }
  }

  private void apply(Fault fault) {
    SplittableRandom chooser =
        fault == Fault.DISK_FULL
            ? spaceRandom
            : fault.compareTo(Fault.ALL_DOWN) > 0 ? directoryRandom : random;
    Node node = cluster.nodes().get(chooser.nextInt(cluster.nodes().size()));
    SimulatedHost host = node.host();
    NetworkFaults network = simulation.network();
    note(fault, node);
    switch (fault) {
      case KILL -> {
        if (host.isUp()) {
          node.kill();
        }
      }
      case CRASH -> {
        if (host.isUp()) {
          cutPower(node);
        }
      }
      case STOP -> node.stop();
      case PAUSE -> {
        if (host.isUp() && !host.isPaused()) {
          host.pause();
        }
      }
      case CUT -> network.cut(node.name(), someoneBut(node));
      case CUT_ONE_WAY -> cutOneWay(node.name(), someoneBut(node));
      case ISOLATE -> isolate(node);
      case HEAL -> network.healAll();
      case CLOG -> clog(node.name(), someoneBut(node));
      case SLOW_LINK -> slowLink(node.name(), someoneBut(node));
      case RESET -> network.reset(node.name(), someoneBut(node));
      case DISK_ERROR -> breakDisk(node);
      case SLOW_DISK -> host.disk().faults().slow(Duration.ofMillis(1 + random.nextInt(1_500)));
      case CLOCK_JUMP -> host.jumpWallClock(Duration.ofSeconds(random.nextInt(-600, 600)));
      case NEW_CONTROLLER -> cluster.quorum().deposeLeader();
      case ELECT_LEADERS -> admin.electLeaders();
      case REASSIGN -> admin.reassign(random.split());
      case ALL_DOWN -> allDown();
      case DIRECTORY_ERROR -> breakSecondDirectory(node);
      case DAMAGE -> damage();
      case DISK_GOES_BACK, CONTROLLERS_EMPTY, FSYNC_HANGS, DISK_FREEZES, NO_DESCRIPTORS ->
          storage.disturb();
      case MOVE_REPLICA ->
          admin.moveReplica(
              node.address(),
              cluster.directories().get(directoryRandom.nextInt(2)),
              directoryRandom.split());
      case DISK_FULL -> {
        fill(host.disk());
        if (host.isUp() && !node.isServing()) {
          // A log directory that cannot be opened is offline until the node is restarted.
          brokenDisks.add(node.id());
        }
      }
    }
  }

  private void note(Fault fault, Node node) {
    notes.accept(fault + " " + node.name());
    counts.merge(fault, 1, Integer::sum);
  }

  /// Leaves little or no free space.
  private void fill(SimulatedDisk disk) {
    disk.setCapacity(disk.usedBytes() + spaceRandom.nextInt(3) * 100_000L);
  }

  private static void makeRoom(Node node) {
    node.host().disk().setCapacity(1L << 40);
  }

  private String someoneBut(Node node) {
    List<String> others = new ArrayList<>();
    cluster.nodes().stream().filter(other -> other != node).forEach(o -> others.add(o.name()));
    // Twice: a node is hit as often as a client.
    others.addAll(List.copyOf(others));
    others.addAll(clientHosts);
    return others.get(random.nextInt(others.size()));
  }

  private void cutOneWay(String one, String other) {
    boolean there = random.nextBoolean();
    simulation.network().cutOneWay(there ? one : other, there ? other : one);
  }

  /// Isolates a node from all other brokers, and half of the time from the clients too.
  private void isolate(Node node) {
    boolean fromClients = random.nextBoolean();
    for (Node other : cluster.nodes()) {
      if (other != node) {
        simulation.network().cut(node.name(), other.name());
      }
    }
    if (fromClients) {
      clientHosts.forEach(client -> simulation.network().cut(node.name(), client));
    }
  }

  private void clog(String one, String other) {
    Duration duration = Duration.ofMillis(random.nextInt(4_000));
    simulation.network().clog(one, other, duration);
    if (random.nextBoolean()) {
      simulation.network().clog(other, one, duration);
    }
  }

  private void slowLink(String one, String other) {
    if (random.nextBoolean()) {
      simulation.network().delay(one, other, Duration.ofMillis(random.nextInt(800)));
    } else {
      simulation.network().limit(one, other, 2_000 + random.nextInt(50_000));
    }
  }

  private void breakDisk(Node node) {
    brokenDisks.add(node.id());
    switch (random.nextInt(3)) {
      case 0 -> node.host().disk().faults().failAll();
      case 1 -> node.host().disk().faults().fail(Operation.FORCE, DATA);
      default -> node.host().disk().faults().fail(Operation.WRITE, DATA);
    }
  }

  /// The node continues without that directory.
  private void breakSecondDirectory(Node node) {
    brokenDisks.add(node.id());
    Operation operation = directoryRandom.nextBoolean() ? Operation.FORCE : Operation.WRITE;
    node.host().disk().faults().fail(operation, cluster.directories().getLast());
  }

  private void cutPower(Node node) {
    if (damageRandom.nextBoolean()) {
      node.host().disk().writeBackSome();
    }
    node.crash();
  }

  private void allDown() {
    boolean losesPower = random.nextBoolean();
    for (Node node : cluster.nodes()) {
      if (node.host().isUp()) {
        if (losesPower) {
          cutPower(node);
        } else {
          node.kill();
        }
      }
    }
  }

  /// Repairs a disk that had errors before the node restarts. A service manager starts only the
  /// process, so the page cache usually still has what never reached the disk.
  private void restart(Node node) {
    notes.accept("start " + node.name());
    makeRoom(node);
    node.host().disk().faults().heal();
    if (brokenDisks.remove(node.id())) {
      switch (random.nextInt(4)) {
        case 0 -> {
          node.host().restart();
          node.crash();
        }
        case 1 -> node.host().disk().evict();
        default -> {}
      }
    }
    node.restart();
  }

  /// Repairs the disks of all nodes, and changes nothing else.
  public void calm() {
    storage.heal();
    cluster.nodes().forEach(node -> node.host().disk().faults().heal());
  }

  /// Removes all faults and starts the nodes that are down. Called until the cluster is healthy,
  /// because a node that is about to fail may still do so.
  public void heal() {
    storage.heal();
    simulation.network().healAll();
    cluster.quorum().calmDown();
    for (Node node : cluster.nodes()) {
      if (node.host().isPaused()) {
        node.host().resume();
      }
      node.host().disk().faults().slow(Duration.ZERO);
      makeRoom(node);
      if (brokenDisks.contains(node.id()) && node.host().isUp()) {
        node.kill();
      }
      if (!node.host().isUp()) {
        restart(node);
      }
    }
  }
}
