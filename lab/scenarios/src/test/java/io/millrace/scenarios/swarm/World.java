package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedLog;
import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.host.Tasks;
import io.millrace.metadata.ClusterImage;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.scenarios.oracle.Checks;
import io.millrace.scenarios.oracle.Ledger;
import io.millrace.scenarios.oracle.Loss;
import io.millrace.scenarios.oracle.Rewind;
import io.millrace.scenarios.oracle.TopicKind;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// What the features of a run share: the present cluster, the oracle, and the passing of time. Its
/// methods that wait are called between the steps of the simulation.
final class World {
  static final String AUDITOR = "auditor";

  /// A healthy cluster does anything within this time.
  static final Duration LIMIT = Duration.ofMinutes(2);

  private static final long MAX_STEPS = 5_000_000;
  private static final Duration POLL = Duration.ofMillis(100);

  private final Simulation simulation;
  private final List<Tap> bugs;

  private final Ledger ledger;
  private final LostResponses lostResponses;
  private final List<Feature> features = new ArrayList<>();
  private final List<String> diary = new ArrayList<>();

  private final SortedMap<String, Integer> counts = new TreeMap<>();
  private final Set<String> lossReports = new TreeSet<>();
  private @Nullable Site site;
  private int sites;
  private boolean isAttending;

  private World(Simulation simulation, List<Tap> bugs) {
    this.bugs = bugs;
    this.simulation = simulation;

    this.ledger = new Ledger(simulation::nanos);
    this.lostResponses = new LostResponses(simulation::nanos);
  }

  /// Runs `body` in a new simulation. A failure comes with the account of the run.
  static <T> T simulate(long seed, List<Tap> bugs, Function<World, T> body) {
    try (Simulation simulation = new Simulation(seed).limitSteps(MAX_STEPS)) {
      World world = new World(simulation, bugs);
      try {
        return SimulatedLog.listen(world::onLogLine, () -> body.apply(world));
      } catch (AssertionError | RuntimeException e) {
        String tasks = SimulatedLog.IS_PRINTED ? simulation.describeTasks() : "";
        throw new AssertionError(
            String.join("\n", e.getMessage(), String.join("\n", world.diary()), tasks), e);
      }
    }
  }

  LostResponses lostResponses() {
    return lostResponses;
  }

  Simulation simulation() {
    return simulation;
  }

  /// Returns the random stream with this name, from its beginning.
  Dice dice(String name) {
    return new Dice(simulation.seed(), name);
  }

  Ledger ledger() {
    return ledger;
  }

  List<Feature> features() {
    return features;
  }

  Site site() {
    return Objects.requireNonNull(site);
  }

  ClusterImage image() {
    return site().image();
  }

  long nanos() {
    return simulation.nanos();
  }

  /// The time of the clients' clocks.
  long wallMs() {
    return simulation.host(AUDITOR).clock().wallMs();
  }

  /// The simulated time at which the clients' clocks showed `wallMs`.
  long nanosAt(long wallMs) {
    return Math.max(0, wallMs - wallMs() + nanos() / 1_000_000) * 1_000_000;
  }

  /// Returns a new cluster with the settings of all features. It is not started yet.
  Site build(Site.Shape shape) {
    Map<String, String> settings = BrokerDefaults.forReplicas(shape.replicas());
    // A transaction whose marker is lost stays open that long.
    settings.put("transaction.max.timeout.ms", "60000");
    features.forEach(each -> each.configure(settings));
    return build(shape, settings);
  }

  Site build(Site.Shape shape, Map<String, String> settings) {
    String name = "site" + ++sites + "-";
    note(name + " is " + shape);
    return new Site(simulation, name, shape, settings, bugs);
  }

  /// Starts a new cluster, and waits until it serves.
  void start(Site fresh) {
    fresh.cluster().nodes().forEach(SimulatedCluster.Node::start);
    await("the new cluster serves", fresh.cluster()::isWhole);
  }

  /// Makes a cluster the one that all features work with.
  void moveTo(Site next) {
    site = next;
  }

  /// Continues from an earlier state, which the present cluster has now.
  void rewind(Rewind rewind) {
    ledger.rewind(rewind, site());
    features.forEach(each -> each.onRewind(rewind));
  }

  /// The names of the topics that the ledger follows and that begin with `prefix`.
  List<String> topics(String prefix) {
    return image().topics().names().stream()
        .filter(name -> name.startsWith(prefix) && TopicKind.of(name).isPresent())
        .toList();
  }

  /// Creates a topic with the settings of its kind and of all features.
  void create(Client client, String topic, Dice choices) {
    Map<String, String> settings = settingsOf(TopicKind.of(topic).orElseThrow(), choices);
    features.forEach(each -> each.configureTopic(topic, settings));
    note("create " + topic + " " + settings);
    try {
      create(client, topic, choices.between(1, 2), settings);
    } catch (ClientException.Refused e) {
      // The cluster's default may be a policy that the features' settings do not allow.
      if (e.code() == ErrorCode.INVALID_CONFIG) {
        settings.put("cleanup.policy", "delete");
        create(client, topic, 1, settings);
      } else if (e.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
        throw e;
      }
    }
  }

  private void create(Client client, String topic, int partitions, Map<String, String> settings) {
    ledger.noteAskedToCreate(topic, settings);
    client
        .admin()
        .topics()
        .create(new NewTopic(topic, partitions, site().shape().replicas(), settings));
  }

  private static Map<String, String> settingsOf(TopicKind kind, Dice dice) {
    Map<String, String> settings = new TreeMap<>();
    settings.put("internal.segment.bytes", dice.any("1500", "4000", "16000", "1000000"));
    settings.put("min.cleanable.dirty.ratio", "0.01");
    settings.put("delete.retention.ms", dice.any("1000", "1000", "86400000"));
    if (kind == TopicKind.KEYED) {
      settings.put("cleanup.policy", dice.any("compact", "compact", "compact,delete"));
      settings.put("max.compaction.lag.ms", dice.any("500", "2000", "86400000"));
    }
    return settings;
  }

  /// Creates a topic unless it exists.
  void ensure(String topic, Dice choices) {
    if (image().topic(topic).isEmpty()) {
      run("create " + topic, client -> create(client, topic, choices));
    }
  }

  /// Lets time pass.
  void pass(Duration duration) {
    long end = nanos() + duration.toNanos();
    SimulatedHost timer = simulation.host("timer");
    timer.tasks().start("time", () -> timer.clock().sleep(duration));
    watchUntil(() -> nanos() >= end);
  }

  private void watchUntil(BooleanSupplier done) {
    simulation.runUntil(
        () -> {
          if (site != null) {
            ledger.watch(site);
            features.forEach(Feature::watch);
          }
          return done.getAsBoolean();
        });
  }

  /// Waits for something that a healthy cluster has to do. Meanwhile the operator follows its
  /// advice.
  void await(String what, BooleanSupplier done) {
    long end = nanos() + LIMIT.toNanos();
    for (int round = 1; !done.getAsBoolean(); round++) {
      Checks.require(
          nanos() < end,
          () ->
              "liveness: it takes more than %s until %s".formatted(LIMIT, what)
                  + (site == null ? "" : site.cluster().describe()));
      pass(POLL);
      if (round % 30 == 0) {
        attend();
      }
    }
  }

  void attend() {
    if (!isAttending && site != null) {
      isAttending = true;
      features.forEach(Feature::attend);
      isAttending = false;
    }
  }

  /// Asks the present cluster, again and again while the client fails.
  <T> T ask(String what, Function<Client, T> question) {
    return ask(site(), what, question);
  }

  <T> T ask(Site asked, String what, Function<Client, T> question) {
    SimulatedHost host = simulation.host(AUDITOR);
    List<T> answer = new ArrayList<>();
    List<RuntimeException> failures = new ArrayList<>();
    Tasks.Task task =
        host.tasks()
            .start(
                what,
                () -> {
                  while (answer.isEmpty()) {
                    try (Client client = asked.connect(host, ledger.tap())) {
                      answer.add(question.apply(client));
                    } catch (ClientException | UncheckedIOException e) {
                      failures.add(e);
                      host.clock().sleep(POLL);
                    }
                  }
                });
    // Most answers take a few milliseconds.
    long soon = nanos() + POLL.toNanos();
    watchUntil(() -> task.isDone() || nanos() > soon);
    try {
      await("the cluster answers: " + what, task::isDone);
    } catch (AssertionError e) {
      throw failures.isEmpty()
          ? e
          : new AssertionError(failures.getLast() + "; " + e.getMessage(), e);
    }
    return answer.getFirst();
  }

  void run(String what, Consumer<Client> action) {
    ask(
        what,
        client -> {
          action.accept(client);
          return true;
        });
  }

  /// A call of the client's operations for commands.
  interface Operation<T> {
    T call(ClusterOperations operations) throws IOException;
  }

  static <T> T call(Client client, Operation<T> operation) {
    try {
      return operation.call(new ClusterOperations(Machinery.of(client)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Notes that the product has told the operator of lost records.
  void report(Loss loss) {
    String range = "%s, offsets %d to %d".formatted(loss.partition(), loss.first(), loss.last());
    if (lossReports.add(range)) {
      note("reported as lost: " + range);
      count("reported loss");
    }
    ledger.report(loss);
  }

  /// Adds a line to the account of the run, which a failure prints.
  void note(String text) {
    String line = "%8.3f %s".formatted(nanos() / 1e9, text);
    diary.add(line);
    if (SimulatedLog.IS_PRINTED) {
      System.out.println(line);
    }
  }

  boolean hasNoted(Pattern event) {
    return diary.stream().anyMatch(line -> event.matcher(line).find());
  }

  List<String> diary() {
    return diary;
  }

  /// Counts something that the runs have to exercise.
  void count(String activity) {
    counts.merge(activity, 1, Integer::sum);
  }

  SortedMap<String, Integer> counts() {
    return counts;
  }

  private void onLogLine(Level level, String message, @Nullable Throwable cause) {
    if (level != Level.INFO) {
      features.forEach(each -> each.onWarning(message));
    }
    if (SimulatedLog.IS_PRINTED) {
      System.out.printf("%8.3f   %s%n", nanos() / 1e9, SimulatedLog.format(level, message, cause));
    }
  }
}
