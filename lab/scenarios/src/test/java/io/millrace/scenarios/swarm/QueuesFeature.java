package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.client.Client;
import io.millrace.client.Delivery;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.internal.queue.AcknowledgeType;
import io.millrace.client.record.StoredRecord;
import io.millrace.metadata.Topic;
import io.millrace.protocol.TopicPartition;
import io.millrace.rest.SessionlessQueue;
import io.millrace.scenarios.mirror.MirrorSite;
import io.millrace.scenarios.oracle.Checks;
import io.millrace.scenarios.oracle.Entry;
import io.millrace.scenarios.oracle.QueueAudit;
import io.millrace.scenarios.oracle.Rewind;
import io.millrace.scenarios.oracle.Span;
import io.millrace.scenarios.oracle.TopicAudit;
import io.millrace.simulator.SimulatedHost;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A share group, which [QueueAudit] judges. The topic for its dead letters may come late. A
/// restart uses up no delivery.
final class QueuesFeature implements Feature {
  private static final String GROUP = QueueAudit.GROUP;
  private static final String TOPIC = "jobs";
  private static final String LETTERS = QueueAudit.LETTERS;

  /// Longer than a leader holds a warning back.
  private static final Duration WARNING_DELAY = Duration.ofSeconds(12);

  /// A look after every step would slow the run down.
  private static final Duration WATCH_INTERVAL = Duration.ofMillis(5);

  private final World world;
  private final Dice dice;
  private final QueueAudit audit;
  private final boolean hasKeyOrder;
  private long stateStart;
  private long nextWatchNanos;

  QueuesFeature(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
    this.audit = new QueueAudit(world.ledger());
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
    if (!audit.hasStartedIn(topic.id())) {
      world.await("the queue has started", () -> world.ask("start", each -> start(each, topic)));
      audit.onStarted(topic.id());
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
                .create(new NewTopic(LETTERS, 1, world.site().shape().replicas(), settings));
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
    Map<SessionlessQueue.Lock, StoredRecord<String, String>> finished = new LinkedHashMap<>();
    for (SessionlessQueue.Received each :
        queue.receive(TOPIC, mayFail ? 10 : 500, Duration.ofMillis(200))) {
      Entry entry = world.ledger().entry(Entry.idOf(each.record()));
      StoredRecord<String, String> record = textOf(each.record());
      audit.onDelivered(record);
      long earlyMs = entry.deliveryMs - world.wallMs() - world.site().aheadMs();
      // The clocks round to milliseconds.
      Checks.require(earlyMs <= 1, () -> "%s is delivered %d ms early".formatted(entry, earlyMs));
      AcknowledgeType type =
          !mayFail || dice.percent(75)
              ? AcknowledgeType.ACCEPT
              : dice.pick(List.of(AcknowledgeType.REJECT, AcknowledgeType.RELEASE));
      outcomes.put(each.lock(), type);
      if (type != AcknowledgeType.RELEASE) {
        audit.onFinishing(entry);
        finished.put(each.lock(), record);
      }
      if (type == AcknowledgeType.REJECT) {
        audit.onRejecting(entry);
        rejections.put(each.lock(), entry);
      }
    }
    Span next = world.site().nextOffsets(QueueAudit.STATE);
    Span letter = world.site().nextOffsets(LETTERS);
    Set<SessionlessQueue.Lock> refused = queue.acknowledge(outcomes).keySet();
    Span state = next.until(world.site().logEnd(QueueAudit.STATE));
    finished.keySet().removeAll(refused);
    finished.values().forEach(job -> audit.onAccepted(job, state));
    rejections.keySet().removeAll(refused);
    rejections.values().forEach(job -> audit.onRejected(job, state, letter));
  }

  private static StoredRecord<String, String> textOf(StoredRecord<byte[], byte[]> raw) {
    return new StoredRecord<>(
        raw.topic(),
        raw.partition(),
        raw.offset(),
        0,
        0,
        textOf(raw.key()),
        textOf(raw.value()),
        raw.headers());
  }

  private static @Nullable String textOf(byte @Nullable [] bytes) {
    return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public void watch() {
    if (world.nanos() < nextWatchNanos) {
      return;
    }
    nextWatchNanos = world.nanos() + WATCH_INTERVAL.toNanos();
    long start = world.site().logStart(QueueAudit.STATE);
    if (start > stateStart) {
      stateStart = start;
      audit.onPruned(new Span(world.nanos(), start, world.site().logEnd(QueueAudit.STATE)));
    }
  }

  @Override
  public void onWarning(String line) {
    audit.onWarning(line);
  }

  @Override
  public void audit() {
    audit.checkDeliveries();
    if (world.image().topic(TOPIC).isEmpty()) {
      return;
    }
    // A restore of one topic has no settings of a group that had not begun.
    configureGroup();
    world.run("subscribe", QueuesFeature::subscribe);
    workUntil("the queue has delivered everything", audit::settleJobs);
    if (world.image().topic(LETTERS).isPresent()) {
      workUntil(
          "every rejected job has its dead letter",
          (jobs, counts) -> audit.settleLetters(jobs, letters(), counts));
      world.count("dead letters");
    }
    checkCounts();
    Map<Integer, Long> starts = world.ask("read the start offsets", QueuesFeature::startOffsets);
    audit.onStartOffsets(world.image().topic(TOPIC).orElseThrow().id(), starts);
    world.count("queue audit");
  }

  private static Map<Integer, Long> startOffsets(Client client) {
    Map<Integer, Long> starts = new TreeMap<>();
    client
        .admin()
        .queues()
        .offsets(GROUP)
        .forEach(
            (partition, offset) -> {
              if (partition.topic().equals(TOPIC)) {
                starts.put(partition.partition(), offset);
              }
            });
    return starts;
  }

  /// After a promotion, a lower start offset repeats jobs, and a higher one skips them.
  @Override
  public void auditMirror(MirrorSite copy) {
    if (world.image().topic(TOPIC).isPresent()) {
      Map<Integer, Long> starts = world.ask("read the start offsets", QueuesFeature::startOffsets);
      Map<Integer, Long> copied = copy.ask(QueuesFeature::startOffsets);
      // A source may still name a deleted record, which the mirror passes.
      copy.ask(
              client ->
                  client
                      .offsets()
                      .start(
                          starts.keySet().stream()
                              .map(index -> new TopicPartition(TOPIC, index))
                              .toList()))
          .forEach(
              (name, first) ->
                  List.of(starts, copied)
                      .forEach(
                          each ->
                              each.computeIfPresent(
                                  name.partition(), (_, start) -> Math.max(start, first))));
      if (!copied.equals(starts)) {
        throw new IllegalStateException(
            "the queue starts at %s, but in the mirror at %s".formatted(starts, copied));
      }
    }
  }

  /// Accepts jobs until `settle` returns none that the group still owes.
  private void workUntil(
      String what, BiFunction<TopicAudit, Map<Integer, Long>, List<Entry>> settle) {
    long warnedBy = world.nanos() + WARNING_DELAY.toNanos();
    List<Entry> waiting = new ArrayList<>();
    try {
      world.await(
          what,
          () -> {
            world.run("work", client -> takeSome(client, false));
            TopicAudit jobs = TopicReader.read(world, world.site(), TOPIC);
            waiting.clear();
            waiting.addAll(
                settle.apply(jobs, world.nanos() > warnedBy ? skippedCounts() : Map.of()));
            return waiting.isEmpty();
          });
    } catch (AssertionError e) {
      throw new AssertionError(
          "%s; %s waits".formatted(e.getMessage(), waiting.stream().limit(3).toList()), e);
    }
  }

  private void checkCounts() {
    Map<Integer, Long> counts = new TreeMap<>(skippedCounts());
    if (counts.values().stream().anyMatch(count -> count > 0)) {
      TopicAudit jobs = TopicReader.read(world, world.site(), TOPIC);
      counts.forEach((partition, count) -> QueueAudit.checkCount(jobs, partition, count));
    }
  }

  private Map<Integer, Long> skippedCounts() {
    return world
        .ask("describe the queue", client -> client.admin().queues().status(GROUP))
        .entrySet()
        .stream()
        .filter(each -> each.getKey().topic().equals(TOPIC))
        .collect(
            Collectors.toMap(each -> each.getKey().partition(), each -> each.getValue().expired()));
  }

  private List<QueueAudit.Letter> letters() {
    return world.ask(
        "read the dead letters",
        client -> {
          List<QueueAudit.Letter> letters = new ArrayList<>();
          client.topic(LETTERS).read().untilEnd().forEach(each -> letters.add(letterOf(each)));
          return letters;
        });
  }

  private QueueAudit.Letter letterOf(StoredRecord<String, String> record) {
    if (record.value() != null) {
      audit.checkLetter(record);
    }
    return new QueueAudit.Letter(
        record.offset(),
        Integer.parseInt(Objects.requireNonNull(record.header("__dlq.errors.partition"))),
        Long.parseLong(Objects.requireNonNull(record.header("__dlq.errors.offset"))),
        record.value() != null);
  }

  @Override
  public void onRewind(Rewind rewind) {
    stateStart = 0;
    audit.onRewind(rewind, world.image().topic(LETTERS).isPresent());
  }

  /// Lets a member hold a record. Its next delivery has to have the same number.
  @Override
  public Runnable beforeRestart() {
    if (world.image().topic(TOPIC).isEmpty()) {
      return () -> {};
    }
    Entry entry =
        world.ledger().add(null, false, world.wallMs() + world.site().aheadMs(), new ArrayList<>());
    world.run("send a job", client -> client.topic(TOPIC).send(entry.toRecord()));
    int before = hold(entry);
    return () -> {
      int after = hold(entry);
      endHolder();
      Checks.require(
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
                            audit.onFinishing(world.ledger().entry(Entry.idOf(record)));
                          });
            });
    long end = world.nanos() + Duration.ofSeconds(5).toNanos();
    world.await("the job is held", () -> !numbers.isEmpty() || world.nanos() > end);
    return numbers.isEmpty() ? -1 : numbers.getFirst();
  }
}
