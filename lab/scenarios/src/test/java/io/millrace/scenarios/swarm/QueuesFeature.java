package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.client.Client;
import io.millrace.client.Delivery;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.internal.queue.AcknowledgeType;
import io.millrace.metadata.Topic;
import io.millrace.protocol.Uuid;
import io.millrace.rest.SessionlessQueue;
import io.millrace.simulator.SimulatedHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A share group. Every record is accepted, or gets its dead letter however late that topic comes,
/// or its loss is reported. A restart uses up no delivery.
final class QueuesFeature implements Feature {
  private static final String GROUP = "workers";
  private static final String TOPIC = "jobs";
  private static final String LETTERS = "dlq.jobs";
  private static final String STATE = "__share_group_state";

  /// Longer than a leader holds a warning back.
  private static final Duration WARNING_DELAY = Duration.ofSeconds(12);

  private final World world;
  private final Dice dice;
  private final QueueLosses losses;

  /// The records that a member has tried to accept or reject.
  private final Set<Integer> finished = new HashSet<>();

  /// The records whose rejection the cluster has acknowledged.
  private final List<Entry> rejected = new ArrayList<>();

  private final boolean hasKeyOrder;

  /// From this id on, records were sent when the group had a start offset in every partition.
  private int firstOwed = Integer.MAX_VALUE;

  /// The topic for which that holds.
  private Uuid startedIn = Uuid.ZERO;

  QueuesFeature(World world) {
    this.world = world;
    this.dice = world.dice();
    this.losses = new QueueLosses(world);
    this.hasKeyOrder = dice.percent(30);
  }

  @Override
  public void configure(Map<String, String> broker) {
    broker.put("group.share.min.record.lock.duration.ms", "1000");
    broker.put("group.share.min.heartbeat.interval.ms", "500");
    broker.put("group.share.heartbeat.interval.ms", "500");
    broker.put("group.share.max.delivery.count.limit", "1000");
    broker.put("share.coordinator.state.topic.prune.interval.ms", "1000");
    broker.put("share.coordinator.snapshot.update.records.per.snapshot", "10");
  }

  @Override
  public void setUp() {
    world.ensure(TOPIC, dice);
    configureGroup();
    world.run("subscribe", QueuesFeature::subscribe);
    if (dice.percent(40)) {
      createLetters();
    }
    Topic topic = world.image().topic(TOPIC).orElseThrow();
    if (!topic.id().equals(startedIn) && !world.hasReportedLoss(STATE)) {
      world.await("the queue has started", () -> world.ask("start", each -> start(each, topic)));
      startedIn = topic.id();
      firstOwed = world.ledger().size();
    }
  }

  /// A group owes no account of what was deleted before it began. Returns whether it has begun.
  private boolean start(Client client, Topic topic) {
    takeSome(client, false);
    return client.admin().queues().offsets(GROUP).keySet().stream()
            .filter(each -> each.topic().equals(TOPIC))
            .count()
        >= topic.partitionCount();
  }

  private void configureGroup() {
    Map<String, Optional<String>> settings = new TreeMap<>();
    settings.put("share.auto.offset.reset", Optional.of("earliest"));
    settings.put("share.isolation.level", Optional.of("read_committed"));
    settings.put("share.record.lock.duration.ms", Optional.of("3000"));
    settings.put("share.delivery.count.limit", Optional.of("1000"));
    settings.put("share.order", Optional.of(hasKeyOrder ? "key" : "none"));
    settings.put("errors.deadletterqueue.topic.name", Optional.of(LETTERS));
    world.run(
        "configure the queue",
        client -> client.admin().settings().change(SettingsOf.GROUP, GROUP, settings));
  }

  private static void subscribe(Client client) {
    try {
      new SessionlessQueue(Machinery.of(client), GROUP)
          .subscribe(TOPIC, topic -> client.admin().queues().isSubscribed(GROUP, topic));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private void createLetters() {
    Map<String, String> settings =
        Map.of(
            "errors.deadletterqueue.group.enable",
            "true",
            "cleanup.policy",
            "delete",
            "retention.ms",
            "-1");
    world.run(
        "create " + LETTERS,
        client -> {
          if (world.image().topic(LETTERS).isEmpty()) {
            client
                .admin()
                .topics()
                .create(
                    new NewTopic(
                        LETTERS, 1, world.site().shape().replicas(), new TreeMap<>(settings)));
          }
        });
  }

  @Override
  public SortedMap<String, SimulatedProgram.Body> programs() {
    return new TreeMap<>(Map.of("worker", this::work));
  }

  private void work(SimulatedHost host, BooleanSupplier stopped) throws InterruptedException {
    try (Client client = world.site().connect(host)) {
      while (!stopped.getAsBoolean()) {
        try {
          subscribe(client);
          takeSome(client, true);
        } catch (ClientException e) {
          // The topic may be gone.
        }
        host.clock().sleep(dice.percent(5) ? dice.millis(0, 5_000) : dice.millis(0, 200));
      }
    }
  }

  private void takeSome(Client client, boolean mayFail) {
    SessionlessQueue queue = new SessionlessQueue(Machinery.of(client), GROUP);
    Map<SessionlessQueue.Lock, AcknowledgeType> outcomes = new LinkedHashMap<>();
    Map<SessionlessQueue.Lock, Entry> rejections = new LinkedHashMap<>();
    for (SessionlessQueue.Received each :
        queue.receive(TOPIC, mayFail ? 10 : 500, Duration.ofMillis(200))) {
      Entry entry = world.ledger().entry(Entry.idOf(each.record()));
      AcknowledgeType type =
          !mayFail || dice.percent(75)
              ? AcknowledgeType.ACCEPT
              : dice.pick(List.of(AcknowledgeType.REJECT, AcknowledgeType.RELEASE));
      outcomes.put(each.lock(), type);
      if (type != AcknowledgeType.RELEASE) {
        finished.add(entry.id);
      }
      if (type == AcknowledgeType.REJECT) {
        rejections.put(each.lock(), entry);
      }
    }
    rejections.keySet().removeAll(queue.acknowledge(outcomes).keySet());
    rejected.addAll(rejections.values());
  }

  @Override
  public void audit() {
    if (world.image().topic(TOPIC).isEmpty() || world.hasReportedLoss(STATE)) {
      return;
    }
    TopicLedger topic = world.ledger().topic(world.image().topic(TOPIC).orElseThrow().id());
    // A restore of one topic has no settings of a group that had not begun.
    configureGroup();
    world.run("subscribe", QueuesFeature::subscribe);
    List<Entry> waiting = new ArrayList<>(topic.entries);
    long warnedBy = world.nanos() + WARNING_DELAY.toNanos();
    try {
      world.await(
          "the queue has delivered everything",
          () -> {
            world.run("work", client -> takeSome(client, false));
            waiting.removeIf(each -> isSettled(topic, each));
            return waiting.isEmpty() || (world.nanos() > warnedBy && areCounted(topic, waiting));
          });
    } catch (AssertionError e) {
      throw new AssertionError(
          "%s; %s waits".formatted(e.getMessage(), waiting.stream().limit(3).toList()), e);
    }
    if (world.image().topic(LETTERS).isPresent()) {
      checkLetters(topic);
    }
  }

  private boolean isSettled(TopicLedger topic, Entry entry) {
    if (entry.dueNanos == Entry.NEVER
        || topic.isReportedLost(entry)
        || finished.contains(entry.id)) {
      return true;
    } else if (!mayBeGone(topic, entry)) {
      return false;
    } else if (losses.isWarnedOf(entry)) {
      world.count("reported by the queue");
      finished.add(entry.id);
      return true;
    }
    return entry.id < firstOwed || !topic.id.equals(startedIn);
  }

  private boolean mayBeGone(TopicLedger topic, Entry entry) {
    return entry.isExcused
        || (topic.mayCompact() && isSuperseded(topic, entry))
        || topic.mayHaveExpired(entry, 0, world.wallMs() + world.site().aheadMs());
  }

  private static boolean isSuperseded(TopicLedger topic, Entry entry) {
    return topic.entries.stream().anyMatch(each -> each != entry && each.key.equals(entry.key));
  }

  private boolean areCounted(TopicLedger topic, List<Entry> lost) {
    boolean areCounted =
        lost.stream().allMatch(each -> mayBeGone(topic, each))
            && losses.areCounted(GROUP, TOPIC, lost);
    if (areCounted) {
      world.count("only counted by the queue");
      lost.forEach(each -> finished.add(each.id));
    }
    return areCounted;
  }

  private void checkLetters(TopicLedger topic) {
    rejected.removeIf(each -> each.topic != topic || each.offset < 0 || topic.mayBeDeleted);
    for (int attempt = 1; !rejected.isEmpty(); attempt++) {
      World.require(
          attempt < 60, () -> rejected.getFirst() + " was rejected, but has no dead letter");
      Map<String, Boolean> areCopies = new HashMap<>();
      world.run(
          "read the dead letters",
          client -> {
            takeSome(client, false);
            client
                .topic(LETTERS)
                .read()
                .untilEnd()
                .forEach(
                    each ->
                        areCopies.merge(
                            each.header("__dlq.errors.partition")
                                + " "
                                + each.header("__dlq.errors.offset"),
                            each.value() != null,
                            Boolean::logicalOr));
          });
      world.attend();
      rejected.removeIf(
          each ->
              hasLetter(each, areCopies.get(each.partition + " " + each.offset))
                  || world.hasReportedLoss(LETTERS)
                  || world.hasReportedLoss(STATE));
      world.count("dead letters");
      world.pass(Duration.ofMillis(rejected.isEmpty() ? 0 : 500));
    }
  }

  /// A rejection also succeeds if the record was given up as deleted just before.
  ///
  /// @param isCopy null if there is no letter
  private boolean hasLetter(Entry entry, @Nullable Boolean isCopy) {
    return Boolean.TRUE.equals(isCopy)
        || losses.isWarnedOf(entry)
        || (isCopy != null && losses.areCounted(GROUP, TOPIC, List.of(entry)));
  }

  /// A restore has only the start offsets of a share group, and rejected records come again.
  @Override
  public void onRewind(Rewind rewind) {
    rejected.clear();
    startedIn = Uuid.ZERO;
  }

  /// Lets a member hold a record. Its next delivery has to have the same number.
  @Override
  public Runnable beforeRestart() {
    if (world.image().topic(TOPIC).isEmpty() || world.hasReportedLoss(STATE)) {
      return () -> {};
    }
    Entry entry =
        world.ledger().add(null, false, world.wallMs() + world.site().aheadMs(), new ArrayList<>());
    world.run("send a job", client -> client.topic(TOPIC).send(entry.toRecord()));
    int before = hold(entry);
    return () -> {
      int after = hold(entry);
      endHolder();
      World.require(
          before < 0 || after < 0 || after == before,
          () ->
              "a restart has used up a delivery of %s: it had number %d, and now has %d"
                  .formatted(entry, before, after));
      world.count("held in a restart");
    };
  }

  @Override
  public void whileDown() {
    endHolder();
  }

  private SimulatedHost holder() {
    return world.simulation().host("holder");
  }

  private void endHolder() {
    holder().kill();
    holder().restart();
  }

  /// Starts a member that never finishes a record. Returns the number of its delivery; -1 if the
  /// record has not come, which the next audit judges.
  private int hold(Entry entry) {
    List<Integer> numbers = new ArrayList<>();
    holder()
        .tasks()
        .start(
            "hold",
            () -> {
              var _ =
                  world
                      .site()
                      .connect(holder())
                      .queue(GROUP, TOPIC)
                      .concurrency(50)
                      .start(
                          record -> {
                            if (Entry.idOf(record) == entry.id) {
                              numbers.add(Delivery.attempt());
                              holder().clock().sleep(Duration.ofDays(1));
                            }
                            finished.add(Entry.idOf(record));
                          });
            });
    long end = world.nanos() + Duration.ofSeconds(5).toNanos();
    world.await("the job is held", () -> !numbers.isEmpty() || world.nanos() > end);
    return numbers.isEmpty() ? -1 : numbers.getFirst();
  }
}
