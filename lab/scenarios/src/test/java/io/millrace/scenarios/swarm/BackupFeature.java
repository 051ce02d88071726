package io.millrace.scenarios.swarm;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.scenarios.oracle.Checks;
import io.millrace.scenarios.oracle.Entry;
import io.millrace.scenarios.oracle.Loss;
import io.millrace.scenarios.oracle.QueueAudit;
import io.millrace.scenarios.oracle.RestoreNotes;
import io.millrace.scenarios.oracle.Rewind;
import io.millrace.scenarios.oracle.SchemaAudit;
import io.millrace.scenarios.oracle.TopicAudit;
import io.millrace.scenarios.oracle.TopicLedger;
import io.millrace.storage.file.OffsetRange;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Restores: after the loss of the cluster, which then goes on with the result, and of one topic
/// into a second cluster.
final class BackupFeature implements Feature {
  /// Times are in whole milliseconds, and a decision may be stamped with the next one.
  private static final long ROUNDING_MS = 2;

  /// The topics that brokers write. No action of the swarm deletes them.
  private static final List<String> OTHER_TOPICS = List.of(SchemaAudit.TOPIC, QueueAudit.LETTERS);

  private final World world;
  private final Dice dice;

  /// The time of the nodes at which the present history began.
  private long beganMs;

  /// Since when the present history has had each of [#OTHER_TOPICS].
  private final Map<String, Long> otherTopics = new TreeMap<>();

  /// Follows the advice of a second cluster, while there is one.
  private Runnable attendance = () -> {};

  BackupFeature(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
    this.beganMs = world.wallMs();
  }

  @Override
  public List<Deed> deeds() {
    return List.of(
        TopicsFeature.toggle(world, dice, "backup.enable"),
        new Deed.Upheaval("restore all", () -> loseCluster(false, false)),
        new Deed.Upheaval("restore all", () -> loseCluster(false, false)),
        new Deed.Upheaval("restore to a time", () -> loseCluster(true, false)),
        new Deed.Upheaval("restore one topic", () -> loseCluster(false, true)));
  }

  @Override
  public void watch() {
    for (String name : OTHER_TOPICS) {
      if (!otherTopics.containsKey(name) && world.image().topic(name).isPresent()) {
        otherTopics.put(name, world.nanos());
      }
    }
  }

  @Override
  public void onRewind(Rewind rewind) {
    otherTopics.clear();
    beganMs = world.wallMs() + world.site().aheadMs();
  }

  private boolean loseCluster(boolean hasTime, boolean isOneTopic) {
    Site old = world.site();
    if (world.counts().containsKey("damaged file")) {

      world.attend();
    }
    ArchiveRecord state = old.image().archive().state();
    long promisedNanos = nanosOf(state.savedMs(), old);
    List<String> settled =
        liveAt(promisedNanos).stream()
            .filter(topic -> !topic.mayBeDeleted)
            .map(topic -> topic.name)
            .toList();
    if (nanosOf(beganMs, old) + 1_000_000_000 > promisedNanos
        || (isOneTopic && settled.isEmpty())) {
      return false;
    }
    long untilMs =
        hasTime ? Math.max(beganMs + 1_000, world.wallMs() - dice.between(0, 8_000)) : -1;
    List<String> topics = isOneTopic ? List.of(dice.pick(settled)) : List.of();
    world.note(
        "the cluster is lost; restore %s until %.3f"
            .formatted(topics, untilMs < 0 ? -1 : world.nanosAt(untilMs) / 1e9));
    world.ledger().suspend();
    old.destroy();
    world.features().forEach(Feature::heal);
    Site fresh = world.build(Site.Shape.of(dice));
    world.moveTo(fresh);
    fresh.keepClocksOf(old);
    world.start(fresh);
    RestoreClusterResponse response = restore(fresh, state.id(), promisedNanos, topics, untilMs);
    long wantedMs = untilMs < 0 ? state.savedMs() : Math.min(untilMs, state.savedMs());
    Checks.require(
        response.restoredMs() >= wantedMs - old.aheadMs() - old.behindMs()
            || world.counts().containsKey("damaged manifests/"),
        () ->
            "the status has promised %d ms more than is restored"
                .formatted(wantedMs - response.restoredMs()));
    long horizonNanos = nanosOf(response.restoredMs(), old);
    RestoreNotes notes = notesOf(response, fresh);
    if (topics.isEmpty()) {
      requireTopics(
          fresh, horizonNanos, hasTime ? world.nanosAt(untilMs + ROUNDING_MS) : Entry.NEVER, notes);
    }
    requireSettings(fresh.image(), horizonNanos);
    world.rewind(
        new Rewind(
            horizonNanos,
            world.nanosAt(response.restoredMs() + old.behindMs() + ROUNDING_MS),
            true,
            notes,
            topics.isEmpty()));
    response.notes().forEach(note -> StoreFeature.takeReport(world, note));
    return true;
  }

  /// The simulated time before which everything has happened that a node has seen by `nodeMs`.
  private long nanosOf(long nodeMs, Site site) {
    return world.nanosAt(nodeMs - site.aheadMs() - ROUNDING_MS);
  }

  private List<TopicLedger> liveAt(long nanos) {
    return world.ledger().topics().stream()
        .filter(topic -> topic.bornNanos < nanos && topic.deletedNanos > nanos)
        .toList();
  }

  /// Restores as `millrace restore` does. The operator names the archive only when asked.
  private RestoreClusterResponse restore(
      Site into, Uuid archive, long promisedNanos, List<String> topics, long untilMs) {
    RestoreClusterRequest.Builder request =
        RestoreClusterRequest.builder()
            .url(StoreFeature.ADDRESS.toString())
            .topics(topics)
            .untilMs(untilMs);
    // Unless it is named, an archive without topics is passed over for that of another cluster.
    if (liveAt(promisedNanos).stream().allMatch(topic -> topic.mayBeDeleted)) {
      request.archiveId(archive);
    }
    RestoreClusterResponse response =
        world.ask(
            into,
            "restore",
            client -> {
              try {
                return World.call(
                    client, operations -> operations.backup().restore(request.build()));
              } catch (UncheckedIOException e) {
                if (String.valueOf(e.getMessage()).contains("--archive")) {
                  world.count("asked for the archive");
                  request.archiveId(archive);
                }
                throw e;
              }
            });
    Checks.require(
        response.archiveId().equals(archive),
        () ->
            "archive %s is restored without asking, but the cluster had %s"
                .formatted(response.archiveId(), archive));
    world.note(
        "restored up to %.3f %s"
            .formatted(world.nanosAt(response.restoredMs()) / 1e9, response.notes()));
    Map<String, String> errors =
        world.ask(
            into,
            "restore the offsets",
            client ->
                World.call(client, operations -> operations.backup().commit(response.offsets())));
    Checks.require(
        errors.values().stream().allMatch(String::isEmpty),
        () -> "offsets cannot be restored: " + errors);
    return response;
  }

  private RestoreNotes notesOf(RestoreClusterResponse response, Site into) {
    world.await("the restored topics are known", into.cluster()::isWhole);
    Archive catalog = into.image().archive();
    return new RestoreNotes(
        response.notes(),
        (topic, partition) -> {
          PartitionArchive archive = catalog.of(topic, partition);
          return new OffsetRange(archive.start(), archive.restored().end());
        });
  }

  /// A topic that was deleted later comes back only with a time, and not after a purge.
  private void requireTopics(Site fresh, long horizonNanos, long untilNanos, RestoreNotes notes) {
    otherTopics.forEach(
        (name, sinceNanos) ->
            Checks.require(
                sinceNanos >= horizonNanos || fresh.image().topic(name).isPresent(),
                () -> "topic " + name + " is not restored"));
    for (TopicLedger topic : liveAt(horizonNanos)) {
      boolean isDue =
          !topic.mayBeDeleted
              || (topic.earliestDeletionNanos() > untilNanos
                  && !topic.mayBePurged
                  && world.site().behindMs() + world.site().aheadMs() == 0);
      Checks.require(
          !isDue || fresh.image().topic(topic.id).isPresent() || notes.isLeftOut(topic),
          () -> "topic " + topic + " is not restored, and nothing has reported that");
    }
  }

  private void requireSettings(ClusterImage restored, long horizonNanos) {
    for (TopicLedger topic : world.ledger().topics()) {
      restored
          .topic(topic.id)
          .map(each -> restored.config(ConfigResource.topic(each.name())))
          .ifPresent(
              settings -> world.ledger().checkRestoredSettings(topic, settings, horizonNanos));
    }
  }

  @Override
  public void attend() {
    attendance.run();
  }

  /// Restores one topic into a second cluster at the same address, as the docs advise.
  @Override
  public void audit() {
    Site site = world.site();
    boolean keepsHistory =
        Long.parseLong(Objects.requireNonNull(site.settings().get("backup.history.ms")))
            > 1_000_000;
    int percent = world.counts().containsKey("damaged object") ? 50 : 15;
    if (!keepsHistory || world.topics("").isEmpty() || !dice.percent(percent)) {
      return;
    }
    String name = dice.pick(world.topics(""));
    Site second = world.build(new Site.Shape(1, false));
    world.note("restore " + name + " into a second cluster");
    world.start(second);
    ArchiveRecord state = site.image().archive().state();
    RestoreClusterResponse response =
        restore(second, state.id(), nanosOf(state.savedMs(), site), List.of(name), -1);
    RestoreNotes notes = notesOf(response, second);
    List<Loss> losses = new ArrayList<>();
    response.notes().forEach(note -> losses.addAll(StoreFeature.lossesIn(world, note)));
    attendance =
        () ->
            StoreFeature.attend(
                world, second, line -> losses.addAll(StoreFeature.lossesIn(world, line)));
    TopicAudit audit = TopicReader.read(world, second, name);
    attendance = () -> {};
    audit.checkRestored(nanosOf(response.restoredMs(), site), notes, losses);
    world.pass(Duration.ofSeconds(2));
    second.destroy();
    world.count("restore beside");
  }
}
