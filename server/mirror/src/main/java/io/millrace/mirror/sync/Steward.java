package io.millrace.mirror.sync;

import io.millrace.host.Backoff;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.MirroredTopicRecord.MirroredPartition;
import io.millrace.mirror.remote.ClusterView;
import io.millrace.mirror.remote.LogQueries;
import io.millrace.mirror.remote.Source;
import io.millrace.mirror.remote.SourceSettings;
import io.millrace.mirror.schemas.SchemaCopy;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.state.MirrorStore;
import io.millrace.mirror.state.Steps;
import io.millrace.mirror.state.TopicChange;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.millrace.protocol.message.ProbeMirrorResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The work for a mirror that only one broker does: the active one with the lowest id. Two may
/// overlap for a moment, which the versions of the records make harmless.
public final class Steward {
  private static final Logger LOG = LoggerFactory.getLogger(Steward.class);

  /// A promotion that has not ended by then has lost its broker.
  public static final Duration PROMOTION_LIMIT = Duration.ofSeconds(20);

  private static final Duration ROUND_PAUSE = Duration.ofMillis(700);
  private static final Duration SURVEY_PAUSE = Duration.ofSeconds(5);
  private static final Duration SCHEMA_PAUSE = Duration.ofSeconds(15);

  /// A broker of the source may lack a topic because its metadata are old.
  private static final Duration GONE_AFTER = Duration.ofSeconds(8);

  private static final long LATE_WRITES_MS = Duration.ofDays(1).toMillis();

  private final MirrorServices services;
  private final String name;
  private final Rounds rounds;

  /// By job.
  private final Map<String, List<String>> problems = new ConcurrentSkipListMap<>();

  private volatile List<String> notes = List.of();

  private final Map<Long, Deadline> promotions = new HashMap<>();
  private final Map<Uuid, Deadline> missing = new HashMap<>();

  public Steward(MirrorServices services, String name) {
    this.services = services;
    this.name = name;
    this.rounds = new Rounds(services, name);
  }

  /// The broker that does this work; -1 if none is active.
  public static int broker(ClusterImage image) {
    return image.brokers().values().stream()
        .filter(Broker::isActive)
        .mapToInt(Broker::id)
        .findFirst()
        .orElse(-1);
  }

  /// Starts the work, and returns the tasks to cancel. Each job has its own, so that a source that
  /// hangs in one does not delay the others.
  public List<Tasks.Task> start() {
    return List.of(
        start("copy the offsets of groups", ROUND_PAUSE, rounds::advance),
        start("copy topics and ACLs", SURVEY_PAUSE, this::survey),
        start("copy schemas", SCHEMA_PAUSE, this::copySchemas),
        start("finish an operation", ROUND_PAUSE, this::finishOperations));
  }

  public ProbeMirrorResponse report() {
    return ProbeMirrorResponse.builder()
        .groupsAgeMs(rounds.ageMs())
        .exchangeAgeMs(rounds.exchangeAgeMs())
        .problems(
            Stream.concat(
                    problems.values().stream().flatMap(List::stream), rounds.conflicts().stream())
                .toList())
        .conflicts(rounds.conflicts())
        .notes(Stream.concat(notes.stream(), rounds.notes().stream()).toList())
        .build();
  }

  private Tasks.Task start(String job, Duration pause, Tasks.Body round) {
    Backoff backoff = services.backoff(LOG, job + " for mirror '" + name + "'");
    return services
        .host()
        .tasks()
        .start(
            "mirror-" + name + ": " + job,
            () -> {
              while (true) {
                Duration next = pause;
                try {
                  round.run();
                  backoff.succeed();
                } catch (IOException | RuntimeException e) {
                  next = backoff.fail(MirrorServices.reason(e));
                }
                problems.put(job, Stream.ofNullable(backoff.problem()).toList());
                services.clock().sleep(next);
              }
            });
  }

  private void survey() throws IOException, InterruptedException {
    MirrorRecord mirror = services.store().mirror(name);
    watchForLateWrites();
    if (mirror.isStopped() && services.store().topics(name, MirrorState::isCopying).isEmpty()) {
      report("topics", List.of());
      notes = List.of();
      return;
    }
    Source source = services.sources().of(name);
    haltGoneTopics(services.store().topics(name, MirrorState.MIRRORING::equals), source.refresh());

    AccessSync access = new AccessSync(services, mirror, source);
    TopicSync topics = new TopicSync(services, mirror, source);
    Steps.both(() -> services.store().write(access.plan()), () -> topics.run(true));
    report("topics", topics.problems());
    notes = Stream.concat(access.notes().stream(), topics.notes().stream()).toList();
  }

  private void copySchemas() throws IOException, InterruptedException {
    MirrorRecord mirror = services.store().mirror(name);
    boolean copies = SourceSettings.hasRegistry(mirror) && !mirror.isStopped();
    report("schemas", copies ? new SchemaCopy(services, mirror).run() : List.of());
  }

  private void report(String subject, List<String> found) {
    Set<String> known = new HashSet<>(problems.getOrDefault(subject, List.of()));
    found.stream()
        .filter(each -> !known.contains(each))
        .forEach(each -> LOG.warn("Mirror '{}': {}", name, each));
    problems.put(subject, found);
  }

  private void haltGoneTopics(List<MirroredTopicRecord> topics, ClusterView view)
      throws IOException, InterruptedException {
    List<MirroredTopicRecord> gone =
        topics.stream().filter(each -> TopicSync.whyGone(each, view).isPresent()).toList();
    missing
        .keySet()
        .retainAll(gone.stream().map(MirroredTopicRecord::topicId).collect(Collectors.toSet()));
    for (MirroredTopicRecord topic : gone) {
      if (services
          .clock()
          .isPast(
              missing.computeIfAbsent(
                  topic.topicId(), _ -> services.clock().deadlineIn(GONE_AFTER)))) {
        services.store().halt(topic, TopicSync.whyGone(topic, view).orElseThrow());
      }
    }
  }

  /// Finds clients that were left behind. A source that is switched off has none.
  private void watchForLateWrites() throws InterruptedException {
    List<MirroredTopicRecord> promoted =
        services.store().topics(name, MirrorState.PROMOTED::equals).stream()
            .filter(each -> services.clock().wallMs() - each.sinceMs() < LATE_WRITES_MS)
            .toList();
    try {
      if (!promoted.isEmpty()) {
        report("late writes", lateWrites(promoted, services.sources().of(name)));
        report("late topics", lateTopics(services.sources().of(name)));
      }
    } catch (IOException e) {
      LOG.debug("Cannot watch the source of mirror '{}' for late writes", name, e);
    }
  }

  private List<String> lateTopics(Source source) throws IOException {
    MirrorRecord mirror = services.store().mirror(name);
    TopicSync sync = new TopicSync(services, mirror, source);
    Set<String> known =
        services.image().mirrors().topics().values().stream()
            .map(MirroredTopicRecord::name)
            .collect(Collectors.toSet());
    return source.view().topics().keySet().stream()
        .filter(
            topic ->
                mirror.isStopped()
                    && sync.selects(topic)
                    && !known.contains(topic)
                    && services.image().topic(topic).isEmpty())
        .map(
            "Topic '%s' exists only at the source. Run 'millrace mirror add' again to copy or exclude it"
                ::formatted)
        .toList();
  }

  private static List<String> lateWrites(List<MirroredTopicRecord> promoted, Source source)
      throws IOException, InterruptedException {
    ClusterView view = source.refresh();
    Map<TopicPartition, Long> cuts = new TreeMap<>();
    for (MirroredTopicRecord topic : promoted) {
      for (TopicPartition partition : MirrorStore.partitions(List.of(topic))) {
        MirroredPartition mirrored = topic.partitions().get(partition.partition());
        MetadataResponsePartition led = view.findLed(partition);
        // A source whose epochs have jumped mirrors this cluster by now.
        if (led != null
            && led.leaderEpoch() < mirrored.sourceEpoch() + TopicChange.EPOCH_DISTANCE) {
          cuts.put(partition, mirrored.endOffset());
        }
      }
    }
    Map<TopicPartition, Long> ends = new LogQueries(source).ends(cuts.keySet());
    return cuts.entrySet().stream()
        .filter(cut -> ends.getOrDefault(cut.getKey(), -1L) > cut.getValue())
        .map(
            cut ->
                "%s was written at the source after its promotion, from offset %d on. Move that producer, and bring its records here with 'millrace copy'"
                    .formatted(cut.getKey(), cut.getValue()))
        .toList();
  }

  private void finishOperations() throws IOException, InterruptedException {
    List<MirroredTopicRecord> held = services.store().topics(name, MirrorState.PROMOTING::equals);
    promotions
        .keySet()
        .retainAll(held.stream().map(MirroredTopicRecord::version).collect(Collectors.toSet()));
    List<MirroredTopicRecord> abandoned =
        held.stream()
            .filter(
                each ->
                    services
                        .clock()
                        .isPast(
                            promotions.computeIfAbsent(
                                each.version(), _ -> services.clock().deadlineIn(PROMOTION_LIMIT))))
            .toList();
    if (!abandoned.isEmpty()) {
      LOG.warn("A promotion of mirror '{}' has not ended, and is rolled back", name);
      services.store().move(abandoned, MirrorState.MIRRORING);
    }
    new Truncations(services, name)
        .finish(services.store().topics(name, MirrorState.TRUNCATING::equals), false);
  }
}
