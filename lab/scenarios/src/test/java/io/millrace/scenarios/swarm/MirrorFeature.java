package io.millrace.scenarios.swarm;

import io.millrace.client.record.StoredRecord;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirror;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirrorTopic;
import io.millrace.scenarios.mirror.MirrorSite;
import io.millrace.scenarios.oracle.MirrorAudit;
import io.millrace.scenarios.oracle.Rewind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Another cluster mirrors this one through all its deeds. Its operator follows the advice on
/// halted topics, and then the copy must pass the [MirrorAudit].
final class MirrorFeature implements Feature {
  private final World world;
  private final Dice dice;
  private @Nullable MirrorSite standby;
  private int standbys;
  private MirrorAudit audit = new MirrorAudit();

  MirrorFeature(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void setUp() {
    if (standby == null) {
      MirrorSite fresh = new MirrorSite(world.simulation(), "mi" + standbys++ + "-", 1);
      fresh.taps.add(audit.tap());
      boolean followsStart = dice.percent(50);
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
                              .followsStart(followsStart))));
      standby = fresh;
    }
  }

  /// A restored or copied cluster gets a new mirror.
  @Override
  public void onRewind(Rewind rewind) {
    if (standby != null) {
      standby.cluster.node(1).kill();
      standby = null;
      audit = new MirrorAudit();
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
      List<StoredRecord<String, String>> copied = new ArrayList<>();
      world.await("the mirror has the settings of " + topic, () -> hasSettings(copy, topic));
      world.pass(Duration.ofMillis(300));
      world.await("the copy is read", () -> succeeds(() -> copied.addAll(copy.records(topic))));
      audit.check(TopicReader.read(world, world.site(), topic), copied);
    }
    world.await(
        "the mirror has the state of all features",
        () ->
            succeeds(
                () -> {
                  requireCaughtUp(copy);
                  world.features().forEach(feature -> feature.auditMirror(copy));
                }));
    world.count("mirror audit");
  }

  private void requireCaughtUp(MirrorSite copy) {
    DescribedMirror status = copy.status();
    for (DescribedMirrorTopic topic : status.topics()) {
      if (topic.state().equals("halted")) {
        world.count("halted mirror");
        if (isAtSource(topic)) {
          checkHalted(copy, topic);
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

  private void checkHalted(MirrorSite copy, DescribedMirrorTopic topic) {
    if (world.topics("").contains(topic.name())) {
      Map<Integer, Long> stableEnds = copy.stableEnds(topic.name());
      List<StoredRecord<String, String>> copied = copy.records(topic.name());
      audit.checkHalted(
          TopicReader.read(world, world.site(), topic.name()), topic.problem(), copied, stableEnds);
    }
  }

  private boolean hasSettings(MirrorSite copy, String topic) {
    Config copied =
        TopicConfigs.effective(
            BrokerConfigs.read(Map.of()), copy.cluster.image().config(ConfigResource.topic(topic)));
    return world.site().configs(world.image(), topic).stream()
        .map(MirrorFeature::cleanup)
        .anyMatch(cleanup(copied)::equals);
  }

  private static List<Object> cleanup(Config config) {
    return List.of(
        config.get(TopicKeys.CLEANUP_POLICY),
        config.get(TopicKeys.RETENTION_MS),
        config.get(TopicKeys.RETENTION_BYTES));
  }

  private boolean isAtSource(DescribedMirrorTopic topic) {
    return world
        .image()
        .topic(topic.name())
        .filter(each -> world.image().topics().aliases().swap(each.id()).equals(topic.topicId()))
        .isPresent();
  }
}
