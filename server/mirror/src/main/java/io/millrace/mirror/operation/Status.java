package io.millrace.mirror.operation;

import io.millrace.broker.api.LatestMetadata;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Features;
import io.millrace.metadata.Topic;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.MirroredTopicRecord.MirroredPartition;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.state.MirrorStore;
import io.millrace.mirror.sync.Probe;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeMirrorsResponse;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirror;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirrorTopic;
import io.millrace.protocol.message.ProbeMirrorResponse.ProbedPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// `status`: describes mirrors, without their settings.
///
/// @param sees tests whether the client may describe a topic
public record Status(MirrorServices services, Predicate<String> sees) {
  private static final Pattern TOPIC =
      Pattern.compile("(?<=^Topic ')[^']+|(?<![\\w.'-])[\\w.-]+(?=-\\d+(?: |$))");

  /// Describes one mirror, or all if the name is empty.
  public DescribeMirrorsResponse describe(String name) throws IOException, InterruptedException {
    new LatestMetadata(services.broker().controller()).await();
    List<DescribedMirror> mirrors = new ArrayList<>();
    for (MirrorRecord mirror :
        name.isEmpty()
            ? services.image().mirrors().byName().values()
            : List.of(services.store().mirror(name))) {
      mirrors.add(describe(mirror));
    }
    return DescribeMirrorsResponse.builder()
        .producerIdRange(services.image().features().level(Features.PRODUCER_ID_RANGE))
        .mirrors(mirrors)
        .build();
  }

  private DescribedMirror describe(MirrorRecord mirror) throws InterruptedException {
    ClusterImage image = services.image();
    List<MirroredTopicRecord> all = services.store().topics(mirror.name(), _ -> true);
    Probe probe = Probe.of(services, mirror.name());
    List<String> notes = new ArrayList<>(visible(probe.ofSteward().notes()));
    List<DescribedMirrorTopic> topics = new ArrayList<>();
    for (MirroredTopicRecord topic : all) {
      String name = image.topic(topic.topicId()).map(Topic::name).orElse(topic.name());
      if (sees.test(name)) {
        topics.add(describe(topic, probe).name(name).build());
        topic
            .gaps()
            .forEach(
                gap ->
                    notes.add(
                        "Offsets %d to %d of %s-%d were deleted at the source before they were copied"
                            .formatted(
                                gap.firstOffset(), gap.endOffset() - 1, name, gap.partition())));
      }
    }
    return DescribedMirror.builder()
        .name(mirror.name())
        .bootstrap(mirror.bootstrap())
        .clusterId(mirror.clusterId())
        .groupsAgeMs(
            all.stream().anyMatch(MirrorState.MIRRORING::isOf)
                ? probe.ofSteward().groupsAgeMs()
                : -1)
        .problems(visible(probe.ofSteward().problems()))
        .notes(notes)
        .topics(topics)
        .build();
  }

  private static DescribedMirrorTopic.Builder describe(MirroredTopicRecord topic, Probe probe) {
    MirrorState state = MirrorState.of(topic);
    var described =
        DescribedMirrorTopic.builder()
            .topicId(topic.topicId())
            .state(state.text())
            .sinceMs(topic.sinceMs())
            .nextOffsets(topic.partitions().stream().map(MirroredPartition::nextOffset).toList());
    if (state.isOwn()) {
      return described.ends(topic.partitions().stream().map(MirroredPartition::endOffset).toList());
    }
    String problem =
        state == MirrorState.FAILING_OVER
            ? "a failover has not ended. Run it again, or 'millrace mirror resume'"
            : topic.reason();
    List<ProbedPartition> copies = new ArrayList<>();
    for (TopicPartition name : MirrorStore.partitions(List.of(topic))) {
      ProbedPartition copy =
          probe
              .partitions()
              .getOrDefault(
                  name,
                  ProbedPartition.builder()
                      .highWatermark(-1)
                      .problem("it has no leader here")
                      .build());
      copies.add(copy);
      problem =
          problem.isEmpty() && state.isCopying() && !copy.problem().isEmpty()
              ? name + ": " + copy.problem()
              : problem;
    }
    if (state.isCopying()
        && copies.stream().allMatch(each -> each.sourceEnd() >= 0 && each.problem().isEmpty())) {
      described.lagOffsets(
          copies.stream()
              .mapToLong(each -> Math.max(0, each.sourceEnd() - each.highWatermark()))
              .sum());
    }
    return described
        .problem(problem)
        .lagMs(copies.stream().mapToLong(ProbedPartition::lagMs).max().orElse(-1))
        .ends(copies.stream().map(ProbedPartition::highWatermark).toList());
  }

  private List<String> visible(List<String> lines) {
    return lines.stream()
        .map(
            line ->
                TOPIC.matcher(line).results().allMatch(name -> sees.test(name.group()))
                    ? line
                    : "Something about a topic that you may not describe")
        .distinct()
        .toList();
  }
}
