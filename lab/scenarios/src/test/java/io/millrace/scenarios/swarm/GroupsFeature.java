package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.ClientWire.Exchange;
import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.client.Client;
import io.millrace.client.Subscription;
import io.millrace.client.error.ClientException;
import io.millrace.metadata.Topic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetCommitResponse;
import io.millrace.scenarios.mirror.MirrorSite;
import io.millrace.scenarios.oracle.GroupAudit;
import io.millrace.scenarios.oracle.GroupAudit.Position;
import io.millrace.scenarios.oracle.Rewind;
import io.millrace.scenarios.oracle.Span;
import io.millrace.simulator.SimulatedHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Consumer groups, which [GroupAudit] judges.
final class GroupsFeature implements Feature {
  private static final String TOPIC = "plain0";

  private final World world;
  private final Dice dice;
  private final boolean isTransactional;
  private final String prefix;
  private final GroupAudit audit;
  private final Set<String> groups = new TreeSet<>();

  /// @param isTransactional whether the groups commit their offsets in transactions
  GroupsFeature(World world, Dice dice, boolean isTransactional) {
    this.isTransactional = isTransactional;
    this.prefix = isTransactional ? "txn-" : "";
    this.world = world;
    this.dice = dice;
    this.audit = new GroupAudit(world.ledger());
  }

  @Override
  public SortedMap<String, SimulatedProgram.Body> programs() {
    return new TreeMap<>(
        Map.of(prefix + "member1", this::consume, prefix + "member2", this::consume));
  }

  /// Groups come and go, so that some begin late.
  private void consume(SimulatedHost host, BooleanSupplier stopped) throws InterruptedException {
    while (!stopped.getAsBoolean()) {
      host.clock().sleep(dice.millis(0, 2_000));
      String group = prefix + "group" + dice.between(0, 2);
      groups.add(group);
      long endNanos = world.nanos() + dice.millis(1_000, 8_000).toNanos();
      Tap protocol = group.endsWith("0") ? ProductClients.CLASSIC_GROUPS : ProductClients.NEWEST;
      List<Tap> taps = new ArrayList<>(List.of(protocol, this::watchCommits));
      // Such a member also commits outside transactions, for example where it begins.
      if (isTransactional) {
        taps.add(new TransactionalCommits(audit, dice, this::topicId, world.site()));
      }
      try (Client client = world.site().connect(host, taps.toArray(Tap[]::new));
          Subscription subscription = subscribe(client, group)) {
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

  private Subscription subscribe(Client client, String group) {
    var consumption = client.topic(TOPIC).consume(group).sessionTimeout(Duration.ofSeconds(6));
    return isTransactional
        ? consumption.startExactlyOnce((record, _) -> audit.onProcessed(group, record))
        : consumption.start(record -> audit.onProcessed(group, record));
  }

  private Uuid topicId() {
    return world.image().topic(TOPIC).map(Topic::id).orElse(Uuid.ZERO);
  }

  private void watchCommits(Exchange exchange) {
    if (exchange.request() instanceof OffsetCommitRequest request) {
      Uuid topicId = topicId();
      List<GroupAudit.Commit> commits =
          request.topics().stream()
              .flatMap(topic -> topic.partitions().stream())
              .map(
                  each ->
                      audit.onCommit(
                          new Position(request.groupId(), topicId, each.partitionIndex()),
                          each.committedOffset(),
                          nextOffsets()))
              .toList();
      exchange.onAnswer(
          OffsetCommitResponse.class,
          response -> {
            if (isAccepted(response)) {
              long logEnd = world.site().logEnd(GroupAudit.TOPIC);
              commits.forEach(each -> audit.onAcknowledged(each, logEnd));
            }
          });
    }
  }

  private static boolean isAccepted(OffsetCommitResponse response) {
    return response.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .allMatch(each -> each.errorCode() == 0);
  }

  private Span nextOffsets() {
    return world.site().nextOffsets(GroupAudit.TOPIC);
  }

  private Map<Position, Long> offsets() {
    return world.ask("the offsets of groups", client -> offsets(client.admin().groups()::offsets));
  }

  private Map<Position, Long> offsets(Function<String, Map<TopicPartition, Long>> ofGroup) {
    Map<Position, Long> offsets = new LinkedHashMap<>();
    for (String group : groups) {
      new TreeMap<>(ofGroup.apply(group))
          .forEach(
              (partition, offset) ->
                  world
                      .image()
                      .topic(partition.topic())
                      .ifPresent(
                          topic ->
                              offsets.put(
                                  new Position(group, topic.id(), partition.partition()), offset)));
    }
    return offsets;
  }

  @Override
  public void audit() {
    Map<Position, Long> offsets = offsets();
    world.attend();
    audit.onSealed(world.site().activeSegment(GroupAudit.TOPIC));
    audit.check(offsets, nextOffsets());
    world.count(prefix + "group audit");
  }

  @Override
  public void auditMirror(MirrorSite copy) {
    Map<Position, Long> copied = offsets(copy::offsets);
    copied.forEach(audit::checkCopied);
    offsets()
        .forEach(
            (position, offset) -> {
              if (copied.getOrDefault(position, -1L) < offset) {
                throw new IllegalStateException(
                    "%s is at %d, but in the mirror at %s"
                        .formatted(position, offset, copied.get(position)));
              }
            });
  }

  @Override
  public void onRewind(Rewind rewind) {
    audit.onRewind(rewind);
  }

  @Override
  public Runnable beforeRestart() {
    Map<Position, Long> before = offsets();
    return () -> {
      Map<Position, Long> after = offsets();
      world.attend();
      audit.onSealed(world.site().activeSegment(GroupAudit.TOPIC));
      audit.checkRestart(before, after, nextOffsets());
    };
  }
}
