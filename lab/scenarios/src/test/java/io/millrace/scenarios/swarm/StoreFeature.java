package io.millrace.scenarios.swarm;

import io.millrace.broker.BrokerServer;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.client.Client;
import io.millrace.host.StoreAddress;
import io.millrace.protocol.message.DescribeArchiveResponse;
import io.millrace.scenarios.oracle.Checks;
import io.millrace.scenarios.oracle.Loss;
import io.millrace.simulator.SimulatedStore;
import io.millrace.simulator.StoreFaults;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Tiered topics, the faults of the store, and damage to one of its objects.
final class StoreFeature implements Feature {
  static final StoreAddress ADDRESS = StoreAddress.parse("s3://bucket/logs");

  private final World world;
  private final Dice dice;
  private final SimulatedStore store;
  private final boolean hasBackup;

  /// @param hasBackup whether the store has more than the tiered topics
  StoreFeature(World world, Dice dice, boolean hasBackup) {
    this.world = world;
    this.dice = dice;
    this.store = world.simulation().store(ADDRESS);
    this.hasBackup = hasBackup;
  }

  @Override
  public void configure(Map<String, String> broker) {
    broker.put("remote.storage.url", ADDRESS.toString());
    broker.put("remote.log.cache.bytes", "1048576");
    broker.put("remote.log.manager.task.interval.ms", "700");
    broker.put("follower.fetch.last.tiered.offset.enable", dice.any("true", "true", "false"));
    broker.put("backup.enable", Boolean.toString(hasBackup));
    broker.put("backup.interval.ms", dice.any("400", "700"));
    broker.put("backup.history.ms", dice.any("0", "4000", "86400000", "86400000"));
  }

  @Override
  public void configureTopic(String topic, Map<String, String> settings) {
    if (!settings.containsKey("cleanup.policy") && dice.percent(50)) {
      settings.put("remote.storage.enable", "true");
      settings.put("local.retention.bytes", dice.any("0", "0", "5000", "-2"));
    }
  }

  @Override
  public List<Deed> deeds() {
    return List.of(
        new Deed.Command(
            "tier",
            client -> set(client, "remote.storage.enable", "true", "local.retention.bytes", "0")),
        new Deed.Command(
            "untier",
            client ->
                set(
                    client,
                    "remote.storage.enable",
                    "false",
                    "remote.log.delete.on.disable",
                    "true")),
        new Deed.Command(
            "stop or resume uploads",
            client ->
                set(
                    client,
                    "remote.log.copy.disable",
                    dice.any("true", "false", "false"),
                    "local.retention.bytes",
                    "-2")),
        new Deed.Handwork("store faults", this::disturb),
        new Deed.Handwork("store outage", this::takeAway),
        new Deed.Handwork("damage an object", this::damage));
  }

  private void set(Client client, String... changes) {
    dice.tryPick(world.topics(""))
        .ifPresent(topic -> TopicsFeature.set(world, client, topic, changes));
  }

  private void disturb() {
    store.faults().heal();
    if (dice.percent(60)) {
      world.note("store faults");
      store.faults().randomize();
      // A run is too short for requests that take a minute.
      store.faults().clear(StoreFaults.Fault.HANG);
    }
  }

  private void takeAway() {
    world.note("store outage");
    store.faults().set(StoreFaults.Fault.DOWN);
  }

  @Override
  public void watch() {
    for (SimulatedCluster.Node node : world.site().cluster().nodes()) {
      node.server()
          .map(BrokerServer::partitions)
          .ifPresent(
              partitions -> {
                partitions.led().forEach(each -> world.ledger().watch(each.log()));
                partitions.followed().forEach(each -> world.ledger().watch(each.log()));
              });
    }
  }

  @Override
  public void heal() {
    store.faults().heal();
  }

  private void damage() {
    String prefix = dice.any("data/", "data/", "data/", "manifests/", "archives/");
    List<String> keys = store.keys().stream().filter(key -> key.startsWith(prefix)).toList();
    if (!keys.isEmpty() && !world.counts().containsKey("damaged object")) {
      // Old objects are mostly replaced.
      String key = dice.pick(keys.subList(dice.percent(50) ? keys.size() * 3 / 4 : 0, keys.size()));
      world.count("damaged object");
      world.count("damaged " + prefix);
      if (dice.percent(50)) {
        world.note("remove " + key);
        store.remove(key);
      } else {
        world.note("damage byte " + store.flipByte(key) + " of " + key);
      }
    }
  }

  static DescribeArchiveResponse status(World world, Site site) {
    return world.ask(
        site,
        "backup status",
        client ->
            World.call(
                client,
                operations -> operations.backup().describe(Duration.ofSeconds(2)).orElseThrow()));
  }

  @Override
  public void attend() {
    attend(world, world.site(), line -> takeReport(world, line));
  }

  /// @param reports gets the lines that name lost records
  static void attend(World world, Site site, Consumer<String> reports) {
    if (site.cluster().nodes().stream().allMatch(SimulatedCluster.Node::isServing)) {
      List<String> problems = status(world, site).problems();
      if (problems.stream().anyMatch(each -> each.contains("skip-lost"))) {
        var _ = world.ask(site, "skip lost records", client -> skipLost(world, client, reports));
      } else if (problems.stream().anyMatch(each -> each.contains("create that object"))) {
        world
            .simulation()
            .store(ADDRESS)
            .write("archives/" + site.image().archive().state().id(), new byte[1]);
      }
    }
  }

  private static boolean skipLost(World world, Client client, Consumer<String> reports) {
    // The list is taken first, since the response to the deed may be lost.
    for (boolean isDryRun : List.of(true, false)) {
      for (String range :
          World.call(client, operations -> operations.backup().skipLost(List.of(), isDryRun))) {
        reports.accept(range);
        world.count("skipped");
      }
    }
    return true;
  }

  /// Excuses the records that a line calls lost.
  static void takeReport(World world, String line) {
    lossesIn(world, line).forEach(world::report);
  }

  static List<Loss> lossesIn(World world, String line) {
    List<Loss> losses = Loss.inStore(line, world.nanos());
    // The later history has swept objects that old disks still refer to.
    Checks.require(
        losses.isEmpty()
            || world.counts().containsKey("damaged object")
            || world.counts().containsKey("put the disks back"),
        () -> "nothing has damaged the store, but " + line);
    return losses;
  }

  /// A healthy cluster catches up, and has no problem left.
  @Override
  public void audit() {
    long nowMs = world.wallMs() + world.site().aheadMs();

    try {
      world.await(
          "the backup has caught up",
          () -> !hasBackup || world.image().archive().state().savedMs() > nowMs);
      world.await(
          "the store has no problem", () -> status(world, world.site()).problems().isEmpty());
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + ": " + status(world, world.site()).problems(), e);
    }
  }
}
