package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.broker.fixture.SimulatedSeeds;
import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.TopicPartition;
import io.millrace.scenarios.cluster.ClusterNemesis;
import io.millrace.scenarios.cluster.ClusterNemesis.Fault;
import io.millrace.scenarios.oracle.Checks;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run of the swarm. The seed chooses the cluster, its [Feature]s and settings, the faults, and
/// a few of an operator's [Deed]s, so that each run sees a lot of those.
///
/// A run has several shifts. In a shift the programs of all features work, while deeds and faults
/// happen at any moment. It may end in a restore, or with old disks. Then the faults are healed,
/// every feature audits the cluster, and a restart must change nothing. The next shift goes on with
/// whatever is there.
public final class SwarmRun {

  private static final String OPERATOR = "operator";

  private final World world;
  private final Dice dice;
  private final List<Deed> deeds = new ArrayList<>();
  private final List<String> programHosts = new ArrayList<>();
  private final List<SimulatedProgram> programs = new ArrayList<>();
  private @Nullable ClusterNemesis nemesis;

  /// @param hasDeeds false for a run in which the operator does nothing
  SwarmRun(World world, Set<Features> features, boolean hasDeeds) {
    this.world = world;
    this.dice = world.dice("run");
    SortedMap<String, SimulatedProgram.Body> bodies =
        new TreeMap<>(Map.of(OPERATOR, this::operate));
    for (Features each : features) {
      Feature feature = each.create(world, features);
      world.features().add(feature);
      bodies.putAll(feature.programs());
      Dice choice = world.dice(each + " deeds");
      feature.deeds().stream()
          .filter(deed -> hasDeeds && choice.percent(deed instanceof Deed.Upheaval ? 50 : 35))
          .forEach(deeds::add);
    }
    world.note("features " + features);
    programHosts.addAll(bodies.keySet());
    bodies.forEach(
        (host, body) -> programs.add(new SimulatedProgram(world.simulation(), host, body)));
  }

  /// Runs seeds, one or a range: `1 5 100-200`. `-Dlog` prints the deeds and the logs.
  public static void main(String[] seeds) {
    SimulatedSeeds.run(seeds, SwarmRun::run);
  }

  public static SimulatedSeeds.Result run(long seed) {
    return run(seed, List.of());
  }

  /// @param bugs change what the nodes tell each other
  static SimulatedSeeds.Result run(long seed, List<Tap> bugs) {
    return SimulatedSeeds.replayable(
        SwarmTest.class,
        seed,
        () ->
            World.simulate(
                seed, bugs, world -> new SwarmRun(world, Features.of(seed), true).run()));
  }

  /// Runs a single node with two disks, whose operator knows only one deed. Among all deeds and
  /// shapes, a fault that needs this one would take a thousand seeds.
  public static void runWithDeed(long seed, String name) {
    Set<Features> features = EnumSet.of(Features.DAMAGE, Features.RECORDS, Features.NODES);
    var _ =
        SimulatedSeeds.replayable(
            SwarmTest.class,
            seed,
            () ->
                World.simulate(
                    seed, List.of(), world -> new SwarmRun(world, features, false).runOnly(name)));
  }

  private boolean runOnly(String name) {
    world.features().stream()
        .flatMap(feature -> feature.deeds().stream())
        .filter(deed -> deed instanceof Deed.Handwork each && each.name().equals(name))
        .forEach(deeds::add);
    Checks.require(!deeds.isEmpty(), () -> "no feature has the deed '" + name + "'");
    Site site = world.build(new Site.Shape(1, true));
    world.start(site);
    world.moveTo(site);
    shift(false);
    shift(false);
    return true;
  }

  private SimulatedSeeds.Result run() {
    Site first = world.build(Site.Shape.of(dice));
    world.start(first);
    world.moveTo(first);
    for (int shift = dice.between(2, 4); shift > 0; shift--) {
      shift(dice.percent(65));
      if (dice.percent(35)) {
        restart();
      }
    }
    world.features().forEach(Feature::setUp);
    recover();
    audit();
    if (anyDeed(Deed.Upheaval.class).filter(this::cause).isPresent()) {
      recover();
      audit();
    }
    Simulation simulation = world.simulation();
    return new SimulatedSeeds.Result(
        simulation.traceHash(),
        "%d records, %.0f s, %d steps, %s, %s"
            .formatted(
                world.ledger().size(),
                simulation.nanos() / 1e9,
                simulation.steps(),
                world.counts(),
                world.ledger().excuses()));
  }

  private <T extends Deed> Optional<T> anyDeed(Class<T> kind) {
    return dice.tryPick(deeds.stream().filter(kind::isInstance).map(kind::cast).toList());
  }

  void shift(boolean hasFaults) {
    world.features().forEach(Feature::setUp);
    work(hasFaults);
    audit();
  }

  private void work(boolean hasFaults) {
    world.note("a shift begins");
    ClusterNemesis faults = newNemesis();
    nemesis = faults;
    programs.forEach(SimulatedProgram::start);
    for (int turn = dice.between(5, 12); turn > 0; turn--) {
      world.pass(dice.millis(50, 1_500));
      if (hasFaults && dice.percent(60)) {
        faults.disturb();
        world.site().watchClocks();
      } else if (dice.percent(50)) {
        faults.heal();
      }
      if (dice.percent(50)) {
        anyDeed(Deed.Handwork.class).ifPresent(deed -> deed.action().run());
      }
    }
    world.pass(dice.millis(0, 1_000));
    anyDeed(Deed.Upheaval.class)
        .filter(_ -> dice.percent(60))
        .ifPresent(
            upheaval -> {
              var _ = cause(upheaval);
            });
    recover();
  }

  /// Returns whether it has happened.
  private boolean cause(Deed.Upheaval upheaval) {
    if (world.counts().containsKey("damaged file")) {
      // Only this cluster can report what it had lost before the backup copied it.
      recover();
    }
    // A disaster finds the clients at work, and the nodes in whatever state.
    programs.forEach(SimulatedProgram::kill);
    world.simulation().network().healAll();
    Site before = world.site();
    Objects.requireNonNull(nemesis).calm();
    boolean hasHappened = upheaval.action().getAsBoolean();
    if (hasHappened) {
      world.count(upheaval.name());
      nemesis = world.site() == before ? nemesis : newNemesis();
    }
    return hasHappened;
  }

  private ClusterNemesis newNemesis() {
    SimulatedCluster cluster = world.site().cluster();
    Set<Fault> excluded = EnumSet.of(Fault.DAMAGE, Fault.REASSIGN, Fault.CONTROLLERS_EMPTY);
    // A partition with one replica continues without what its disk has lost, as the docs say.
    if (world.image().topics().all().stream().anyMatch(topic -> topic.replicationFactor() == 1)
        || cluster.isAlone()) {
      excluded.add(Fault.DISK_GOES_BACK);
    }
    ClusterAdmin admin =
        new ClusterAdmin(
            world.simulation().host("admin"),
            cluster.addresses(),
            () ->
                Stream.concat(Stream.of("plain0"), world.topics("").stream())
                    .map(topic -> new TopicPartition(topic, 0))
                    .toList(),
            cluster.nodes().size(),
            world.site().shape().replicas());
    return new ClusterNemesis(
        world.simulation(), dice.seed(), cluster, world::note, admin, programHosts, excluded);
  }

  private void operate(SimulatedHost host, BooleanSupplier stopped) throws InterruptedException {
    while (true) {
      host.clock().sleep(dice.millis(0, 2_000));
      Optional<Deed.Command> deed = anyDeed(Deed.Command.class);
      if (stopped.getAsBoolean() || deed.isEmpty()) {
        return;
      }
      try (Client client = world.site().connect(host)) {
        deed.get().action().accept(client);
        world.count(deed.get().name());
      } catch (ClientException | UncheckedIOException e) {
        world.note(deed.get().name() + " has failed: " + e.getMessage());
      }
    }
  }

  /// Heals all faults, ends the programs, and waits until the cluster is whole.
  void recover() {
    world.note("heal");
    programs.forEach(SimulatedProgram::stop);
    world.features().forEach(Feature::heal);
    world.site().alignClocks();
    long limit = world.nanos() + Duration.ofSeconds(10).toNanos();
    world.await(
        "the cluster is whole and its clients have ended",
        () -> {
          Objects.requireNonNull(nemesis).heal();
          // A client may wait long for a topic that is gone.
          if (world.nanos() > limit) {
            programs.forEach(SimulatedProgram::kill);
          }
          return world.site().cluster().isWhole() && SimulatedProgram.haveEnded(programs);
        });
    // The last deeds take effect meanwhile.
    world.pass(Duration.ofSeconds(1));
  }

  void audit() {
    world.note("audit");
    world.count("audit");
    world.features().forEach(Feature::audit);
    world.ledger().forgetOldSettings(world.site());
  }

  private void restart() {
    List<Runnable> checks =
        world.features().reversed().stream().map(Feature::beforeRestart).toList();
    // The operator may just have restarted a node, which would then ignore the orderly stop.
    world.await("the cluster is whole", world.site().cluster()::isWhole);
    List<SimulatedCluster.Node> nodes = world.site().cluster().nodes();
    boolean isOrderly = dice.percent(60);
    world.note(isOrderly ? "restart in order" : "restart after a power loss");
    nodes.forEach(isOrderly ? SimulatedCluster.Node::stop : SimulatedCluster.Node::crash);
    world.await(
        "all nodes have stopped", () -> nodes.stream().noneMatch(node -> node.host().isUp()));
    world.features().forEach(Feature::whileDown);
    recover();
    world.site().forgetOldFiles();
    checks.forEach(Runnable::run);
    world.count("restart");
  }
}
