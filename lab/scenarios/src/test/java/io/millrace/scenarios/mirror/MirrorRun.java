package io.millrace.scenarios.mirror;

import static io.millrace.scenarios.mirror.MirrorLoad.KEYED;
import static io.millrace.scenarios.mirror.MirrorLoad.PAIRS;
import static io.millrace.scenarios.mirror.MirrorLoad.PLAIN;
import static io.millrace.scenarios.mirror.MirrorLoad.RISKY;
import static io.millrace.scenarios.mirror.MirrorSite.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.ReplicaBatches;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.broker.fixture.SimulatedLog;
import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.broker.fixture.SimulatedSeeds;
import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.host.Tasks;
import io.millrace.metadata.ConfigResource;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.AlterMirrorRequest;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirrorTopic;
import io.millrace.scenarios.cluster.ClusterNemesis;
import io.millrace.scenarios.cluster.ClusterNemesis.Fault;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Two clusters that hand their topics back and forth, under faults in both and between them.
///
/// In each era, clients write to the active site, directly and through the standby. The era ends
/// with a promotion or a failover, and then the old site becomes the mirror. The seed chooses the
/// sizes of the clusters, tiering, and the faults.
public final class MirrorRun {
  static final int TRANSACTIONAL_PRODUCERS = 2;

  private final Simulation simulation;
  private final SplittableRandom random;
  private final MirrorLoad load = new MirrorLoad();
  private final List<ClusterNemesis> nemeses = new ArrayList<>();
  private final SortedMap<String, Integer> counts = new TreeMap<>();
  private MirrorSite active;
  private MirrorSite standby;

  private MirrorRun(Simulation simulation, List<Tap> bugs) {
    this.simulation = simulation;
    this.random = new SplittableRandom(simulation.seed() * 7919 + 31);
    this.active = site("east", bugs);
    this.standby = site("west", bugs);
  }

  /// Runs seeds, one or a range: `1 5 100-200`. `-Dlog` prints the deeds and the logs.
  public static void main(String[] seeds) {
    SimulatedSeeds.run(seeds, MirrorRun::run);
  }

  public static SimulatedSeeds.Result run(long seed) {
    return run(seed, List.of());
  }

  /// @param bugs change what the clusters tell each other
  static SimulatedSeeds.Result run(long seed, List<Tap> bugs) {
    return SimulatedSeeds.replayable(
        SimulatedMirrorTest.class,
        seed,
        () -> {
          try (Simulation simulation = new Simulation(seed).limitSteps(8_000_000)) {
            return SimulatedLog.listen(
                (level, message, cause) ->
                    note(simulation, "  " + SimulatedLog.format(level, message, cause)),
                () -> new MirrorRun(simulation, bugs).run());
          }
        });
  }

  private SimulatedSeeds.Result run() {
    active.create(PLAIN, 2, "internal.segment.bytes", "2000");
    active.create(PAIRS, 2, "internal.segment.bytes", "2000");
    active.create(
        KEYED,
        2,
        "cleanup.policy",
        "compact",
        "internal.segment.bytes",
        "1024",
        "min.cleanable.dirty.ratio",
        "0.1");
    active.create(RISKY, 2, "unclean.leader.election.enable", "true", "min.insync.replicas", "1");
    insist(command("add", active));
    standby.await(
        "it has all topics", () -> standby.status().topics().size() == MirrorLoad.TOPICS.size());
    standby.awaitCopied();
    for (MirrorSite site : List.of(active, standby)) {
      site.set(RISKY, "min.insync.replicas", "1");
      if (site.cluster.image().archive().hasBegun()) {
        site.set(
            List.of(PLAIN, PAIRS, RISKY).get(random.nextInt(3)),
            "remote.storage.enable",
            "true",
            "local.retention.bytes",
            "0");
      }
    }
    for (int era = 0; era < 2; era++) {
      era(era);
    }
    return new SimulatedSeeds.Result(
        simulation.traceHash(),
        "%d records, %.0f s, %d steps, %s"
            .formatted(load.size(), simulation.nanos() / 1e9, simulation.steps(), counts));
  }

  private static void note(Simulation simulation, String text) {
    if (SimulatedLog.IS_PRINTED) {
      System.out.printf("%8.3f %s%n", simulation.nanos() / 1e9, text);
    }
  }

  private MirrorSite site(String name, List<Tap> bugs) {
    int nodes = random.nextBoolean() ? 1 : 3;
    MirrorSite site =
        new MirrorSite(
            simulation,
            name,
            nodes,
            random.nextInt(3) == 0 ? MirrorSite.store(simulation, name) : new String[0]);
    site.taps.addAll(bugs);
    var admin =
        new ClusterAdmin(
            site.operator,
            site.cluster.addresses(),
            () -> MirrorLoad.partitions(PLAIN),
            nodes,
            nodes);
    nemeses.add(
        new ClusterNemesis(
            simulation,
            random.nextLong(),
            site.cluster,
            text -> note(simulation, text),
            admin,
            List.of(simulation.host("bystander").name()),
            EnumSet.of(
                Fault.DAMAGE, Fault.CONTROLLERS_EMPTY, Fault.DISK_GOES_BACK, Fault.CLOCK_JUMP)));
    return site;
  }

  private void era(int era) {
    List<SimulatedProgram> direct =
        new ArrayList<>(
            List.of(
                start("direct" + era, load.producer(active, false)),
                start("committer" + era, MirrorLoad.committer(active))));
    for (int i = 0; i < TRANSACTIONAL_PRODUCERS; i++) {
      direct.add(start("transactions" + era + i, load.transactions(active)));
    }
    SimulatedProgram moved = start("moved" + era, load.producer(standby, true));
    disturb(3 + random.nextInt(6));
    if (active.cluster.nodes().size() > 1 && random.nextInt(3) == 0) {
      electUncleanly();
    }
    if (random.nextBoolean()) {
      promote(direct);
    } else {
      failOver(direct);
    }
    simulation.runFor(Duration.ofMillis(random.nextInt(1_000)));
    end(List.of(moved));
    MirrorSite old = active;
    active = standby;
    standby = old;
    awaitStable(active);
    load.audit(active);
    attemptUnderFaults(command("reverse", active).truncates(true));
    insist(command("reverse", active).truncates(true));
    compare();
  }

  private SimulatedProgram start(String host, SimulatedProgram.Body body) {
    var program = new SimulatedProgram(simulation, host, body);
    program.start();
    return program;
  }

  private void end(List<SimulatedProgram> programs) {
    programs.forEach(SimulatedProgram::stop);
    active.await("its clients have ended", () -> SimulatedProgram.haveEnded(programs));
  }

  private void disturb(int turns) {
    for (int turn = 0; turn < turns; turn++) {
      simulation.runFor(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 100 : 2_000)));
      switch (random.nextInt(6)) {
        case 0 -> simulation.network().cut(anyNode(active), anyNode(standby));
        case 1 -> simulation.network().reset(anyNode(active), anyNode(standby));
        case 2 -> nemeses.forEach(ClusterNemesis::heal);
        default -> nemeses.get(random.nextInt(2)).disturb();
      }
    }
  }

  private String anyNode(MirrorSite site) {
    return site.cluster.node(1 + random.nextInt(site.cluster.nodes().size())).name();
  }

  /// Lets the leader of a partition commit alone, and then replaces it.
  private void electUncleanly() {
    heal();
    TopicPartition name = new TopicPartition(RISKY, 0);
    Node leader =
        active.cluster.node(active.cluster.image().partition(name).orElseThrow().leader());
    List<Node> others =
        active.cluster.nodes().stream().filter(each -> !each.equals(leader)).toList();
    others.forEach(each -> each.host().disk().faults().hang(Path.of("/data")));
    simulation.runFor(Duration.ofSeconds(6));
    active.cluster.nodes().stream().filter(each -> each.host().isUp()).forEach(Node::crash);
    others.forEach(each -> each.host().disk().faults().thaw());
    others.forEach(Node::restart);
    simulation.runFor(Duration.ofSeconds(6));
  }

  private void heal() {
    note(simulation, "heal");
    // A node that is about to fail may still do so.
    for (int i = 0; i < 2; i++) {
      active.await(
          "both clusters are whole",
          () -> {
            nemeses.forEach(ClusterNemesis::heal);
            return active.cluster.isWhole() && standby.cluster.isWhole();
          });
      simulation.runFor(Duration.ofMillis(300));
    }
  }

  private void promote(List<SimulatedProgram> direct) {
    heal();
    end(direct);
    attemptUnderFaults(command("promote"));
    insist(command("promote"));
    assertThat(standby.offsets(MirrorLoad.GROUP))
        .as("the offsets after a promotion")
        .containsAllEntriesOf(active.offsets(MirrorLoad.GROUP));
  }

  /// The old site stays up for a moment, as if only its link were gone.
  private void failOver(List<SimulatedProgram> direct) {
    standby.cutFrom(active);
    simulation.runFor(Duration.ofMillis(random.nextInt(1_500)));
    attemptUnderFaults(command("failover").truncates(true));
    insist(command("failover").truncates(true));
    end(direct);
    awaitStable(standby);
    load.noteFailover(standby);
  }

  private static void awaitStable(MirrorSite site) {
    site.await(
        "no transaction hangs",
        () ->
            site.ask(
                client ->
                    client
                        .offsets()
                        .stable(MirrorLoad.partitions(PAIRS))
                        .equals(client.admin().offsets().end(MirrorLoad.partitions(PAIRS)))));
  }

  private void attemptUnderFaults(AlterMirrorRequest.Builder command) {
    MirrorSite site = standby;
    note(simulation, site.name + " attempts " + command.build().action());
    Tasks.Task attempt =
        site.operator
            .tasks()
            .start(
                "attempt",
                () -> {
                  try (Client client = site.connect(site.operator)) {
                    MirrorSite.mirrors(client).alter(command.build(), _ -> {});
                  } catch (IOException | ClientException e) {
                    note(simulation, "it has failed: " + e.getMessage());
                  }
                });
    disturb(1 + random.nextInt(3));
    heal();
    long limit = simulation.nanos() + Duration.ofSeconds(5).toNanos();
    simulation.runUntil(() -> attempt.isDone() || simulation.nanos() > limit);
    attempt.cancel();
  }

  /// Repeats a command until it succeeds, and follows the advice on halted topics.
  private void insist(AlterMirrorRequest.Builder command) {
    String action = command.build().action();
    counts.merge(action, 1, Integer::sum);
    Set<String> refusals = new LinkedHashSet<>();
    standby.await(
        () -> action + " succeeds. It has failed with " + refusals,
        () -> {
          try {
            if (action.equals("promote")) {
              attend();
            }
            standby.order(command);
            return true;
          } catch (IllegalStateException e) {
            note(simulation, action + " has failed: " + e.getMessage());
            refusals.add(String.valueOf(e.getCause()));
            heal();
            return false;
          }
        });
  }

  private void attend() {
    for (DescribedMirrorTopic topic : standby.status().topics()) {
      if (topic.state().equals("halted")) {
        assertThat(topic.name()).as(topic.problem()).isEqualTo(RISKY);
        counts.merge("truncation", 1, Integer::sum);
        standby.order(command("resume").truncates(true));
      }
    }
  }

  private void compare() {
    standby.awaitCopied();
    attend();
    standby.awaitCopied();
    for (String topic : MirrorLoad.TOPICS) {
      assertThat(MirrorLoad.content(standby, topic))
          .as("the copy of %s", topic)
          .containsExactlyElementsOf(MirrorLoad.content(active, topic));
      for (MirrorSite site : List.of(active, standby)) {
        if (!site.cluster
            .image()
            .config(ConfigResource.topic(topic))
            .containsKey("remote.storage.enable")) {
          MirrorLoad.partitions(topic).forEach(partition -> compareReplicas(site, partition));
        }
      }
    }
  }

  private void compareReplicas(MirrorSite site, TopicPartition partition) {
    site.await(
        "the replicas of " + partition + " agree",
        () ->
            site.cluster.nodes().stream()
                    .filter(node -> ReplicaBatches.find(node, partition).isPresent())
                    .map(node -> ReplicaBatches.of(simulation, node, partition))
                    .distinct()
                    .count()
                == 1);
  }
}
