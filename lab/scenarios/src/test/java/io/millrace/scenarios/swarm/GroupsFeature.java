package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.SimulatedHost;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Consumer groups. A group is never ahead of what it has processed, and keeps its offsets.
final class GroupsFeature implements Feature {
  private static final String OFFSETS = "__consumer_offsets";

  private final World world;
  private final Dice dice;

  /// When each group has first processed each record, by the record's id.
  private final SortedMap<String, Map<Integer, Long>> processed = new TreeMap<>();

  /// The offsets at each audit, by its time.
  private final TreeMap<Long, Map<Position, Long>> audited = new TreeMap<>();

  private record Position(String group, Uuid topicId, int partition) {}

  GroupsFeature(World world) {
    this.world = world;
    this.dice = world.dice();
  }

  @Override
  public SortedMap<String, SimulatedProgram.Body> programs() {
    return new TreeMap<>(Map.of("member1", this::consume, "member2", this::consume));
  }

  /// Groups come and go, so that some begin late.
  private void consume(SimulatedHost host, BooleanSupplier stopped) throws InterruptedException {
    while (!stopped.getAsBoolean()) {
      host.clock().sleep(dice.millis(0, 2_000));
      String group = "group" + dice.between(0, 2);
      Map<Integer, Long> own = processed.computeIfAbsent(group, _ -> new HashMap<>());
      long endNanos = world.nanos() + dice.millis(1_000, 8_000).toNanos();
      Tap protocol = group.equals("group0") ? ProductClients.CLASSIC_GROUPS : ProductClients.NEWEST;
      try (Client client = world.site().connect(host, protocol);
          Subscription subscription =
              client
                  .topic("plain0")
                  .consume(group)
                  .sessionTimeout(Duration.ofSeconds(6))
                  .start(record -> own.putIfAbsent(Entry.idOf(record), world.nanos()))) {
        while (!stopped.getAsBoolean()
            && world.nanos() < endNanos
            && subscription.failure() == null) {
          host.clock().sleep(Duration.ofMillis(200));
        }
      } catch (ClientException e) {
        // The topic may be gone.
      }
    }
  }

  private Map<Position, Long> offsets() {
    return world.ask(
        "the offsets of groups",
        client -> {
          Map<Position, Long> offsets = new LinkedHashMap<>();
          for (String group : processed.keySet()) {
            new TreeMap<>(client.admin().groups().offsets(group))
                .forEach(
                    (partition, offset) ->
                        world
                            .image()
                            .topic(partition.topic())
                            .ifPresent(
                                topic ->
                                    offsets.put(
                                        new Position(group, topic.id(), partition.partition()),
                                        offset)));
          }
          return offsets;
        });
  }

  @Override
  public void audit() {
    Map<Position, Long> offsets = offsets();
    offsets.forEach(this::checkProcessed);
    if (!audited.isEmpty() && !world.hasReportedLoss(OFFSETS)) {
      audited
          .lastEntry()
          .getValue()
          .forEach(
              (position, before) ->
                  checkKept(position, before, offsets.getOrDefault(position, -1L)));
    }
    audited.put(world.nanos(), offsets);
  }

  private void checkProcessed(Position position, long offset) {
    TopicLedger topic = world.ledger().topic(position.topicId);
    Map<Integer, Long> own = Objects.requireNonNull(processed.get(position.group));
    // A member that has not noticed a deletion commits the offsets of the old topic for the new.
    boolean isAmbiguous = world.ledger().named(topic.name).size() > 1 || topic.mayBeDeleted;
    for (Entry entry :
        isAmbiguous ? List.<Entry>of() : topic.readable(position.partition, 0, offset)) {
      World.require(
          own.containsKey(entry.id),
          () ->
              "%s is at offset %d, but has not processed %s"
                  .formatted(position.group, offset, entry));
    }
  }

  /// A member that was removed may commit older offsets, so only the audited ones are certain.
  private void checkKept(Position position, long before, long now) {
    TopicLedger topic = world.ledger().topic(position.topicId);
    World.require(
        topic.readable(position.partition, now, before).isEmpty()
            || topic.mayBeDeleted
            || topic.deletedNanos != Entry.NEVER,
        () ->
            "%s has gone back from offset %d to %d of %s-%d"
                .formatted(position.group, before, now, topic, position.partition));
  }

  /// The results of later work are lost with the cluster.
  @Override
  public void onRewind(Rewind rewind) {
    processed.values().forEach(own -> own.values().removeIf(nanos -> nanos > rewind.latestNanos()));
    audited.tailMap(rewind.hasGroups() ? rewind.nanos() : 0).clear();
  }

  @Override
  public String observe() {
    return offsets().toString();
  }
}
