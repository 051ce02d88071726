package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.client.Client;
import io.millrace.client.admin.DeletedTopic;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.metadata.Topic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.scenarios.oracle.Checks;
import io.millrace.scenarios.oracle.TopicKind;
import io.millrace.scenarios.oracle.TopicLedger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/// An operator's work with topics and their settings.
final class TopicsFeature implements Feature {
  private static final Pattern FILLS_DISKS = Pattern.compile("DISK_FULL|fill all disks");

  /// What may cost a partition of a deleted topic its last complete copy, as noted in the diary.
  private static final Pattern COSTS_COPIES =
      Pattern.compile(
          " byte \\d+ of /|DISK_GOES_BACK| move | drain |restored|put back|" + FILLS_DISKS);

  private final World world;
  private final Dice dice;
  private int renames;
  private boolean mayKeepNothing;

  TopicsFeature(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void configure(Map<String, String> broker) {
    if (dice.percent(15)) {
      broker.put("deleted.topic.retention.ms", "0");
      mayKeepNothing = true;
    }
  }

  @Override
  public List<Deed> deeds() {
    return List.of(
        onTopic(
            "set cleanup.policy",
            (client, topic) -> set(world, client, topic, "cleanup.policy", policy())),
        onTopic(
            "set retention.ms",
            (client, topic) -> set(world, client, topic, "retention.ms", retentionMs())),
        onTopic(
            "set retention.bytes",
            (client, topic) ->
                set(world, client, topic, "retention.bytes", dice.any("-1", "3000", "20000"))),
        onTopic("trim", this::trim),
        onTopic("delete", this::delete),
        onTopic("add partitions", this::grow),
        new Deed.Command("undelete", this::undelete),
        new Deed.Command(
            "create again",
            client -> world.create(client, dice.any("plain0", "plain1", "keyed0"), dice)),
        new Deed.Command(
            "set the default policy", client -> setDefault(client, "log.cleanup.policy", policy())),
        new Deed.Command(
            "set the default retention",
            client -> setDefault(client, "log.retention.ms", retentionMs())),
        new Deed.Handwork("edit server.properties", this::editFiles),
        onTopic("rename", this::rename),
        onTopic("undelete beside retries", this::undeleteBesideRetries),
        onTopic("trim and lose the leader", this::trimAndLoseLeader));
  }

  private Deed onTopic(String name, BiConsumer<Client, String> action) {
    return new Deed.Command(
        name,
        client -> dice.tryPick(world.topics("")).ifPresent(topic -> action.accept(client, topic)));
  }

  private String policy() {
    return dice.any("delete", "delete", "compact", "compact,delete");
  }

  private String retentionMs() {
    return dice.percent(25)
        ? dice.any("-1", "3000")
        : Long.toString(Duration.ofDays(dice.pick(List.of(7, 5, 3, 3, 1))).toMillis());
  }

  /// Changes settings of a topic, given as names and values.
  static void set(World world, Client client, String topic, String... changes) {
    Map<String, Optional<String>> values = new TreeMap<>();
    for (int i = 0; i < changes.length; i += 2) {
      values.put(changes[i], Optional.of(changes[i + 1]));
      for (TopicLedger each : world.ledger().named(topic)) {
        each.settings.noteAsked(changes[i], changes[i + 1]);
      }
    }
    world.note("set " + topic + " " + List.of(changes));
    client.admin().settings().change(SettingsOf.TOPIC, topic, values);
  }

  private void setDefault(Client client, String name, String value) {
    world.note("set for all brokers " + name + "=" + value);
    client.admin().settings().change(SettingsOf.BROKER, "", Map.of(name, Optional.of(value)));
  }

  private void editFiles() {
    String policy = policy();
    world.note("server.properties has log.cleanup.policy=" + policy);
    world.site().editFiles("log.cleanup.policy", policy);
    world.ledger().applySettings(world.site());
  }

  private void trim(Client client, String name) {
    var _ = trimAnyPartition(client, name);
  }

  /// Whichever replica leads next has to know of the trim, with or without the store.
  private void trimAndLoseLeader(Client client, String name) {
    TopicPartition partition = trimAnyPartition(client, name);
    if (dice.percent(50)) {
      set(
          world,
          client,
          name,
          "remote.storage.enable",
          "false",
          "remote.log.delete.on.disable",
          "true");
    }
    SimulatedCluster cluster = world.site().cluster();
    for (SimulatedCluster.Node node : cluster.nodes()) {
      if (node.isServing() && cluster.leads(node.address(), partition)) {
        world.note("KILL " + node.name());
        node.kill();
      }
    }
  }

  private TopicPartition trimAnyPartition(Client client, String name) {
    TopicView view = client.describe(name);
    TopicPartition partition = view.named(dice.between(0, view.partitions().size() - 1));
    List<Long> offsets =
        world.ledger().topic(view.id()).partition(partition.partition()).holders.keySet().stream()
            .sorted()
            .toList();
    dice.tryPick(offsets).ifPresent(offset -> trim(world, client, partition, offset));
    return partition;
  }

  /// Deletes the records before an offset.
  static void trim(World world, Client client, TopicPartition partition, long offset) {
    List<TopicLedger> candidates = world.ledger().named(partition.topic());
    candidates.forEach(topic -> topic.beginTrim(partition.partition(), offset));
    world.note("trim " + partition + " before " + offset);
    boolean isForbidden = false;
    try {
      client.admin().topics().trim(Map.of(partition, offset));
    } catch (ClientException.Refused e) {
      isForbidden = e.code() == ErrorCode.POLICY_VIOLATION;
      throw e;
    } finally {
      for (TopicLedger topic : candidates) {
        topic.endTrim(partition.partition(), offset, isForbidden);
      }
    }
    // A broker that is behind may have trimmed a deleted topic of that name.
    if (candidates.size() == 1 && !candidates.getFirst().isNameInDoubt) {
      candidates
          .getFirst()
          .partition(partition.partition())
          .trims
          .add(new TopicLedger.Trim(offset, world.nanos()));
    }
  }

  private void delete(Client client, String name) {
    delete(client, name, dice.percent(20));
  }

  private void delete(Client client, String name, boolean purges) {
    for (TopicLedger topic : world.ledger().named(name)) {
      topic.beginDeletion(world.nanos());
      topic.mayBePurged |= purges;
      topic.wasAskedToPurge |= purges;
    }
    world.note((purges ? "purge " : "delete ") + name);
    long beganNanos = world.nanos();
    Optional<Uuid> live = world.image().topic(name).map(Topic::id);
    if (purges) {
      client.admin().topics().purge(name);
    } else {
      client.admin().topics().delete(name);
    }
    // A broker that is behind may have named an earlier topic of that name to the client.
    if (world.ledger().named(name).size() == 1) {
      live.ifPresent(id -> checkEffect("deletion", world.ledger().topic(id), false, beganNanos));
    }
  }

  /// An earlier command that has timed out may have reversed the effect already.
  private void checkEffect(String command, TopicLedger topic, boolean shouldLive, long beganNanos) {
    Checks.require(
        world.image().topic(topic.id).isPresent() == shouldLive || topic.bornNanos > beganNanos,
        () -> "the %s of topic %s was acknowledged, but had no effect".formatted(command, topic));
  }

  private void grow(Client client, String name) {
    int partitions = client.describe(name).partitions().size() + 1;
    // Keys would move to other partitions, which is harmless but costs time.
    if (partitions <= 3) {
      world.note("grow " + name + " to " + partitions);
      client.admin().topics().grow(name, partitions);
    }
  }

  private void undelete(Client client) {
    dice.tryPick(client.admin().topics().listDeleted()).ifPresent(topic -> undelete(client, topic));
  }

  private void undelete(Client client, DeletedTopic topic) {
    if (TopicKind.of(topic.name()).isPresent()) {
      undelete(client, topic, world.image().topic(topic.name()).isEmpty());
    }
  }

  private void undelete(Client client, DeletedTopic topic, boolean keepsName) {
    String name = keepsName ? topic.name() : topic.name() + "-" + ++renames;
    world.note("undelete " + topic.name() + " as " + name);
    world.ledger().topic(topic.id()).mayBeUndeleted = true;
    long beganNanos = world.nanos();
    client.admin().topics().undelete(topic, name);
    checkEffect("undelete", world.ledger().topic(topic.id()), true, beganNanos);
    world.count(keepsName ? "undeleted" : "renamed");
  }

  /// The running producers meet their own sequence numbers under the new name.
  private void rename(Client client, String name) {
    deleteAndUndelete(client, name, false);
  }

  /// The producer retries its batches from before the deletion afterwards.
  private void undeleteBesideRetries(Client client, String name) {
    world.lostResponses().beginFor(Duration.ofSeconds(1));
    try {
      Machinery.of(client).host().clock().sleep(Duration.ofMillis(300));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    deleteAndUndelete(client, name, true);
  }

  private void deleteAndUndelete(Client client, String name, boolean keepsName) {
    delete(client, name, false);
    client.admin().topics().listDeleted().stream()
        .filter(topic -> topic.name().equals(name))
        .reduce((_, later) -> later)
        .ifPresent(topic -> undelete(client, topic, keepsName));
  }

  /// Also brings most deleted topics back, so that their records are checked.
  @Override
  public void setUp() {
    if (world.counts().containsKey("audit") && dice.percent(25)) {
      // As if some days had passed.
      world.run(
          "set the default retention",
          client -> setDefault(client, "log.retention.ms", retentionMs()));
    }
    if (!world.image().topics().trash().topics().isEmpty() && dice.percent(70)) {
      world.run(
          "undelete",
          client ->
              client
                  .admin()
                  .topics()
                  .listDeleted()
                  .forEach(topic -> undeleteIfWhole(client, topic)));
    }
  }

  /// A run is far shorter than the time that the trash keeps a topic.
  @Override
  public void audit() {
    for (TopicLedger topic : world.ledger().topics()) {
      Checks.require(
          !topic.wasPurgedUnasked || mayKeepNothing || world.hasNoted(FILLS_DISKS),
          () -> "topic " + topic + " was purged without a cause");
    }
  }

  /// The docs allow a refusal after damage, and after all replicas have moved away.
  private void undeleteIfWhole(Client client, DeletedTopic topic) {
    try {
      undelete(client, topic);
    } catch (ClientException.Refused e) {
      boolean hasCause =
          world.ledger().topic(topic.id()).mayBePurged
              || (e.toString().contains("Partition") && world.hasNoted(COSTS_COPIES));
      Checks.require(hasCause, () -> "an undelete was refused without a cause: " + e.getMessage());
      world.note("refused: " + e.getMessage());
    }
  }

  /// Sets a boolean setting of a random topic, more often to true.
  static Deed toggle(World world, Dice dice, String setting) {
    return new Deed.Command(
        "set " + setting,
        client ->
            dice.tryPick(world.topics(""))
                .ifPresent(
                    topic ->
                        set(world, client, topic, setting, dice.any("true", "true", "false"))));
  }
}
