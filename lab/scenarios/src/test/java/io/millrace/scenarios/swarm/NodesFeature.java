package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.client.Client;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.metadata.Topic;
import io.millrace.protocol.BrokerMode;
import io.millrace.scenarios.oracle.RestoreNotes;
import io.millrace.scenarios.oracle.Rewind;
import io.millrace.scenarios.oracle.TopicKind;
import io.millrace.simulator.SimulatedDisk;
import io.millrace.simulator.SimulatedHost;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// An operator's work with the nodes: moves, drains, orderly stops, and copies of their disks.
final class NodesFeature implements Feature {
  private static final Pattern MOVED =
      Pattern.compile(
          "(\\S+) was moved to (\\S+) after an unclean stop.* journal of (\\S+)\\. Move it back");

  private final World world;
  private final Dice dice;

  /// The advice that was last followed, by node.
  private final Map<String, String> advised = new TreeMap<>();

  private String movedOn = "";

  private @Nullable Copy copy;
  private @Nullable Site beside;
  private boolean mayDrain;

  /// @param audits how many audits had passed when it was taken
  private record Copy(SimulatedCluster.Copy disks, long nanos, int audits) {}

  NodesFeature(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public List<Deed> deeds() {
    return List.of(
        new Deed.Command("move", this::move),
        new Deed.Command("move", this::move),
        new Deed.Command("drain", this::drain),
        new Deed.Handwork("stop in order", this::stopOne),
        new Deed.Handwork("kill and move a log by hand", this::moveByHand),
        new Deed.Handwork("copy the disks", this::takeCopy),
        new Deed.Handwork("start a copy beside", this::startCopy),
        new Deed.Upheaval("put the disks back", this::putBack));
  }

  private void move(Client client) {
    int nodes = world.site().shape().nodes();
    for (String name :
        nodes == 1 ? List.<String>of() : dice.tryPick(world.topics("")).stream().toList()) {
      TopicView topic = client.describe(name);
      int index = dice.between(0, topic.partitions().size() - 1);
      int first = dice.between(0, nodes - 1);
      int count = world.image().topic(name).map(Topic::replicationFactor).orElse(1);
      List<Integer> brokers =
          IntStream.range(first, first + Math.min(count, 3)).mapToObj(i -> 1 + i % nodes).toList();
      world.note("move " + topic.named(index) + " to " + brokers);
      World.call(
          client,
          operations -> {
            operations.move(topic.named(index), brokers);
            return true;
          });
    }
  }

  private void drain(Client client) {
    Site.Shape shape = world.site().shape();
    if (shape.nodes() > shape.replicas()) {
      int node = dice.between(1, shape.nodes());
      mayDrain = true;
      world.note("drain " + node);
      setMode(client, node, BrokerMode.DRAINING);
    }
  }

  private static void setMode(Client client, int node, BrokerMode mode) {
    World.call(
        client,
        operations -> {
          operations.setMode(node, mode);
          return true;
        });
  }

  private void endDrains() {
    if (mayDrain) {
      mayDrain = false;
      world.run(
          "end the drains",
          client ->
              world
                  .site()
                  .cluster()
                  .nodes()
                  .forEach(node -> setMode(client, node.id(), BrokerMode.NORMAL)));
    }
  }

  private void stopOne() {
    SimulatedCluster.Node node = dice.pick(world.site().cluster().nodes());
    world.note("stop " + node.name());
    node.stop();
  }

  private void moveByHand() {
    SimulatedCluster cluster = world.site().cluster();
    SimulatedCluster.Node node = dice.pick(cluster.nodes());
    List<Path> disks = cluster.directories();
    SimulatedDisk disk = node.host().disk();
    List<Path> places =
        disks.stream()
            .map(each -> each.resolve("plain0-0"))
            .sorted(Comparator.comparing(each -> disk.files(each).isEmpty()))
            .toList();
    if (world.counts().containsKey("moved by hand")
        || !node.isServing()
        || disk.files(places.getFirst()).isEmpty()
        || !disk.files(places.getLast()).isEmpty()
        || !cluster.isWhole()) {
      return;
    }
    world.note("kill " + node.name() + ", and move " + places);
    world.count("moved by hand");
    node.kill();
    disk.move(places.getFirst(), places.getLast());
    movedOn = node.name();
  }

  @Override
  public void attend() {
    world.site().cluster().nodes().forEach(this::moveBack);
  }

  /// A node that refuses to start gets the log back, as its message says.
  private void moveBack(SimulatedCluster.Node node) {
    Matcher advice = MOVED.matcher(node.lastFailure());
    if (node.isServing() || !advice.find() || !hasCauseToRefuse(node)) {
      return;
    }
    Path log = Path.of(advice.group(2), advice.group(1));
    // A later start without the journal's disk may have set the log of a purged topic aside.
    if (!node.host().disk().files(log).isEmpty()) {
      if (node.host().isUp()) {
        node.kill();
      }
      world.count("moved back");
      node.host().disk().move(log, Path.of(advice.group(3), advice.group(1)));
      advised.put(node.name(), node.lastFailure());
    }
  }

  /// Disks that go back without their journal undo a move between them.
  private boolean hasCauseToRefuse(SimulatedCluster.Node node) {
    return !node.lastFailure().equals(advised.get(node.name()))
        && (node.name().equals(movedOn)
            || world.diary().stream()
                .anyMatch(line -> line.endsWith("DISK_GOES_BACK " + node.name())));
  }

  private int audits() {
    return world.counts().getOrDefault("audit", 0);
  }

  private void takeCopy() {
    // Damage and a failed disk would be in the copy, without the story that explains them.
    if (copy == null
        && world.site().cluster().isWhole()
        && !world.counts().containsKey("damaged file")) {
      world.note("copy the disks");
      copy = new Copy(world.site().cluster().copy(), world.nanos(), audits());
    }
  }

  private boolean putBack() {
    Copy old = copy;
    if (old == null) {
      return false;
    }
    world.note("put back the disks of %.3f".formatted(old.nanos / 1e9));
    world.ledger().suspend();
    SimulatedCluster cluster = world.site().cluster();
    cluster.putBack(old.disks);
    cluster.nodes().forEach(SimulatedCluster.Node::restart);
    world.await(
        "the nodes serve from their old disks",
        () -> cluster.nodes().stream().allMatch(SimulatedCluster.Node::isServing));
    world.rewind(new Rewind(old.nanos, old.nanos, false, RestoreNotes.NONE));
    return true;
  }

  /// The original has run since the copy was taken. Otherwise nothing tells the two apart.
  private void startCopy() {
    Copy old = copy;
    if (old == null || old.audits >= audits() || beside != null) {
      return;
    }
    Site other = world.build(world.site().shape(), world.site().settings());
    world.note("start the copy of %.3f beside the cluster".formatted(old.nanos / 1e9));
    other.cluster().putBack(old.disks);
    other.cluster().nodes().forEach(SimulatedCluster.Node::restart);
    beside = other;
    world.count("copy beside");
    SimulatedHost tester = world.simulation().host("tester");
    tester.tasks().start("try the copy", () -> misuse(other, tester));
  }

  /// A copy is for tests, so its users spare nothing.
  private void misuse(Site other, SimulatedHost tester) throws InterruptedException {
    for (int attempt = 0; attempt < 5; attempt++) {
      tester.clock().sleep(dice.millis(500, 2_000));
      try (Client client = other.connect(tester)) {
        client
            .admin()
            .settings()
            .change(SettingsOf.BROKER, "", Map.of("backup.history.ms", Optional.of("0")));
        for (TopicView topic : client.admin().topics().list()) {
          if (TopicKind.of(topic.name()).isPresent() && dice.percent(30)) {
            client.admin().topics().purge(topic.name());
          }
        }
      } catch (ClientException e) {
        // The copy may refuse to work.
      }
    }
  }

  @Override
  public void audit() {

    endDrains();
    endCopy();
    takeCopy();
  }

  private void endCopy() {
    if (beside != null) {
      beside.destroy();
      beside = null;
    }
  }

  @Override
  public void onRewind(Rewind rewind) {
    movedOn = "";
    advised.clear();
    endCopy();
    copy = null;
    mayDrain = world.site().shape().nodes() > 1;
  }
}
