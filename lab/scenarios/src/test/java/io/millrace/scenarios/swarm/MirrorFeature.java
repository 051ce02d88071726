package io.millrace.scenarios.swarm;

import io.millrace.client.Client;
import io.millrace.client.record.Format;
import io.millrace.client.record.StoredRecord;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirror;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirrorTopic;
import io.millrace.scenarios.mirror.MirrorSite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Another cluster mirrors this one through all its deeds. Its operator follows the advice on
/// halted topics, and then the copy must have the last record of every key.
final class MirrorFeature implements Feature {
  /// Lower seeds keep their runs, because some of them are tests of mended faults.
  static final long FIRST_SEED = 900_000;

  private final World world;
  private @Nullable MirrorSite standby;
  private int standbys;

  MirrorFeature(World world) {
    this.world = world;
  }

  @Override
  public void setUp() {
    if (standby == null) {
      MirrorSite fresh = new MirrorSite(world.simulation(), "mi" + standbys++ + "-", 1);
      String source =
          world.site().cluster().addresses().stream()
              .map(String::valueOf)
              .collect(Collectors.joining(","));
      world.await(
          "a mirror is added",
          () ->
              succeeds(
                  () ->
                      fresh.order(
                          MirrorSite.command("add")
                              .bootstrap(source)
                              .isReadOnly(true)
                              .followsStart(world.simulation().seed() % 4 == 0))));
      standby = fresh;
    }
  }

  /// A restored or copied cluster gets a new mirror.
  @Override
  public void onRewind(Rewind rewind) {
    if (standby != null) {
      standby.cluster.node(1).kill();
      standby = null;
    }
  }

  private boolean succeeds(Runnable step) {
    try {
      step.run();
      return true;
    } catch (IllegalStateException e) {
      world.note("mirror: " + e.getMessage());
      world.pass(Duration.ofSeconds(2));
      return false;
    }
  }

  @Override
  public void audit() {
    setUp();
    MirrorSite copy = Objects.requireNonNull(standby);
    world.await("the mirror has caught up", () -> succeeds(() -> requireCaughtUp(copy)));
    for (String topic : world.topics("")) {
      List<String> missing = new ArrayList<>();
      world.await("the copy is read", () -> succeeds(() -> missing.addAll(missing(copy, topic))));
      World.require(missing.isEmpty(), () -> "the mirror lacks " + missing);
    }
    world.count("mirror audit");
  }

  private void requireCaughtUp(MirrorSite copy) {
    DescribedMirror status = copy.status();
    for (DescribedMirrorTopic topic : status.topics()) {
      if (topic.state().equals("halted")) {
        world.count("halted mirror");
        if (isAtSource(topic)) {
          copy.order(MirrorSite.command("resume").topics(List.of(topic.name())).truncates(true));
        } else if (!topic.name().startsWith("_")) {
          copy.run(client -> client.admin().topics().purge(topic.name()));
        }
      }
    }
    for (String name : world.topics("")) {
      if (status.topics().stream()
          .noneMatch(
              each ->
                  each.name().equals(name)
                      && isAtSource(each)
                      && each.lagOffsets() == 0
                      && each.lagMs() < 500
                      && each.ends().size()
                          == world.image().topic(name).orElseThrow().partitionCount())) {
        throw new IllegalStateException(name + " is behind in " + status);
      }
    }
  }

  private boolean isAtSource(DescribedMirrorTopic topic) {
    return world
        .image()
        .topic(topic.name())
        .filter(each -> each.id().equals(topic.topicId()))
        .isPresent();
  }

  private List<String> missing(MirrorSite copy, String topic) {
    Map<String, StoredRecord<byte[], byte[]>> expected =
        world.ask("read for the mirror", client -> lastRecords(client, topic));
    world.pass(Duration.ofMillis(300));
    Map<String, StoredRecord<byte[], byte[]>> found =
        copy.ask(client -> lastRecords(client, topic));
    // The mirror's own retention may be ahead of the source's.
    Map<TopicPartition, Long> starts =
        copy.ask(
            client ->
                client
                    .offsets()
                    .start(
                        expected.values().stream()
                            .map(MirrorFeature::partition)
                            .distinct()
                            .toList()));
    List<String> missing = new ArrayList<>();
    expected.forEach(
        (key, record) -> {
          StoredRecord<byte[], byte[]> twin = found.get(key);
          boolean isThere =
              twin != null
                  && (twin.offset() > record.offset()
                      || (twin.offset() == record.offset()
                          && Arrays.equals(twin.value(), record.value())));
          boolean hasExpired = twin == null && mayBeExpiredByCompaction(record);
          // The source may have lost a later tombstone, which the copy has applied.
          if (!isThere
              && !hasExpired
              && record.value() != null
              && record.offset() >= starts.getOrDefault(partition(record), 0L)
              && !world.hasReportedLoss(topic)) {
            missing.add(record.place());
          }
        });
    return missing;
  }

  /// Compaction removes records past `retention.ms` too, and the start offset does not show that.
  /// The source's settings count, so that a mirror which has copied them wrongly is found.
  private boolean mayBeExpiredByCompaction(StoredRecord<?, ?> record) {
    long ageMs = world.wallMs() - record.timeMs();
    return world.site().configs(world.image(), record.topic()).stream()
        .filter(
            each -> each.get(TopicKeys.CLEANUP_POLICY).containsAll(List.of("compact", "delete")))
        .map(each -> each.get(TopicKeys.RETENTION_MS))
        .anyMatch(retentionMs -> retentionMs >= 0 && ageMs > retentionMs);
  }

  private static TopicPartition partition(StoredRecord<?, ?> record) {
    return new TopicPartition(record.topic(), record.partition());
  }

  private static Map<String, StoredRecord<byte[], byte[]>> lastRecords(
      Client client, String topic) {
    Map<String, StoredRecord<byte[], byte[]>> last = new TreeMap<>();
    try (var records = client.topic(topic, Format.bytes(), Format.bytes()).read().untilEnd()) {
      records.forEach(each -> last.put(each.partition() + Arrays.toString(each.key()), each));
    }
    return last;
  }
}
