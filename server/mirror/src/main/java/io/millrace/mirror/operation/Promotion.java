package io.millrace.mirror.operation;

import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.MirroredTopicRecord.MirroredPartition;
import io.millrace.mirror.remote.AssignedTopics;
import io.millrace.mirror.remote.ClusterView;
import io.millrace.mirror.remote.Coordinators;
import io.millrace.mirror.remote.GroupQueries;
import io.millrace.mirror.remote.LogQueries;
import io.millrace.mirror.state.MirrorStore;
import io.millrace.mirror.state.Patterns;
import io.millrace.mirror.state.Refusal;
import io.millrace.mirror.sync.AccessSync;
import io.millrace.mirror.sync.GroupOffsets;
import io.millrace.mirror.sync.Probe;
import io.millrace.mirror.sync.TopicSync;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeMirrorsResponse;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirror;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirrorTopic;
import io.millrace.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.millrace.protocol.message.ProbeMirrorResponse.ProbedPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// `promote`: makes mirrored topics this cluster's own, without losing or repeating a record.
///
/// All that can be checked is checked while producers still write. Then they are held back until
/// the copy has reached the source's end. If that fails, the topics are mirrored as before.
record Promotion(Operation operation) {
  private static final Duration HOLD_LIMIT = Duration.ofSeconds(10);
  private static final int MAX_QUIET_MS = 600_000;
  private static final long MAX_LAG_MS = 2_000;

  void run() throws IOException, InterruptedException {
    int quietMs = operation.request.quietMs();
    if (quietMs < 0 || quietMs > MAX_QUIET_MS) {
      throw new Refusal(
          "the quiet time must be between 0 and %d s, not %d", MAX_QUIET_MS / 1000, quietMs / 1000);
    }
    if (operation.topics(state -> !state.isOwn()).isEmpty()) {
      operation.setStopped(true);
      operation.lines.add("No topic is left to promote.");
      return;
    }
    long orderedNanos = operation.services.clock().nanos();
    operation.insist(new RegistryHandover(operation)::copyAll);
    operation.insist(this::synchronize);
    Map<TopicPartition, Long> skips = operation.retry(HOLD_LIMIT, this::skipsOfSource);
    Coordinators coordinators =
        operation.retry(HOLD_LIMIT.plusMillis(quietMs), () -> checkReady(orderedNanos));
    long begun = operation.services.clock().nanos();
    List<MirroredTopicRecord> held =
        operation.retry(
            HOLD_LIMIT, () -> operation.store().move(candidates(), MirrorState.PROMOTING));
    try {
      Map<TopicPartition, Long> ends =
          operation.retry(HOLD_LIMIT, () -> finalEnds(held, coordinators));
      operation.store().write(held.stream().map(topic -> promoted(topic, ends, skips)).toList());
    } catch (IOException e) {
      // If the promotion was made after all, the versions have changed, and this is refused.
      operation.store().move(held, MirrorState.MIRRORING);
      throw new IOException(e.getMessage() + ". Nothing is promoted", e);
    }
    operation.lines.add(
        "Promoted %s. Producers were held back for %d ms."
            .formatted(
                Operation.count(held), (operation.services.clock().nanos() - begun) / 1_000_000));
    operation.insist(() -> operation.setStopped(true));
  }

  private List<MirroredTopicRecord> candidates() throws Refusal {
    List<MirroredTopicRecord> topics = operation.topics(state -> !state.isOwn());
    for (MirroredTopicRecord topic : topics) {
      if (!MirrorState.of(topic).isCopying()) {
        throw new Refusal(
            "topic '%s' is %s. Resume it, or name the others with --topics",
            topic.name(), MirrorState.of(topic).text());
      }
    }
    return topics;
  }

  /// Returns the offsets up to which the source would skip with its next records. After a failover
  /// to it, consumers may know lost records with lower ones.
  private Map<TopicPartition, Long> skipsOfSource() throws IOException, InterruptedException {
    Map<TopicPartition, Long> skips = new HashMap<>();
    for (DescribedMirror mirror :
        Setup.describe(operation.source())
            .map(DescribeMirrorsResponse::mirrors)
            .orElse(List.of())) {
      for (DescribedMirrorTopic topic : mirror.topics()) {
        for (int index = 0; index < topic.nextOffsets().size(); index++) {
          skips.put(new TopicPartition(topic.name(), index), topic.nextOffsets().get(index));
        }
      }
    }
    return skips;
  }

  /// Copies the last changes of ACLs, topics and settings.
  private void synchronize() throws IOException, InterruptedException {
    var _ = candidates();
    AccessSync access = new AccessSync(operation.services, operation.mirror(), operation.source());
    operation.store().write(access.plan());
    TopicSync topics = new TopicSync(operation.services, operation.mirror(), operation.source());
    topics.run(true);
    if (operation.isForAll() && !topics.problems().isEmpty()) {
      throw new IOException(topics.problems().getFirst());
    }
    operation.warnings.addAll(topics.problems());
    operation.warnings.addAll(access.notes());
    operation.warnings.addAll(access.describeOwn());
  }

  /// Returns the source's coordinators, which take too many requests to find while producers wait.
  private Coordinators checkReady(long orderedNanos) throws IOException, InterruptedException {
    List<MirroredTopicRecord> topics = candidates();
    long waitedMs = (operation.services.clock().nanos() - orderedNanos) / 1_000_000;
    Probe probe = Probe.of(operation.services, operation.name);
    for (TopicPartition name : MirrorStore.partitions(topics)) {
      ProbedPartition copy = probe.get(name);
      if (copy.lagMs() > MAX_LAG_MS || !copy.problem().isEmpty()) {
        throw new IOException(
            "%s is %d s behind its source. %s"
                .formatted(name, copy.lagMs() / 1000, copy.problem())
                .strip());
      }
      checkWriters(name, copy);
    }
    Coordinators coordinators = Coordinators.find(new GroupQueries(operation.source()));
    var _ = lastOffsets(topics, coordinators);
    checkMembers(topics);
    if (!probe.ofSteward().conflicts().isEmpty()) {
      throw new IOException(probe.ofSteward().conflicts().getFirst());
    }
    // A promotion takes the higher offsets, which would undo a reset that only one cluster has.
    long ageMs = probe.ofSteward().exchangeAgeMs();
    if (topics.stream().anyMatch(MirrorState.MIRRORING::isOf) && (ageMs < 0 || ageMs >= waitedMs)) {
      throw new IOException(
          ("the offsets of groups are not exchanged with the source. "
                  + String.join(". ", probe.ofSteward().problems()))
              .strip());
    }
    return coordinators;
  }

  private void checkMembers(List<MirroredTopicRecord> topics)
      throws IOException, InterruptedException {
    for (GroupQueries.Group group : new GroupQueries(operation.source()).list().values()) {
      if (group.hasMembers()
          && !Patterns.anyMatches(operation.mirror().excludedGroups(), group.id())) {
        Set<String> assigned = new AssignedTopics(operation.source()).of(group);
        if (topics.stream().anyMatch(each -> assigned.contains(each.name()))) {
          throw leftBehind(group.id());
        }
      }
    }
  }

  private static IOException leftBehind(String group) {
    return new IOException(
        "group '%s' has members at the source, which would get no more records. Move them, or exclude the group"
            .formatted(group));
  }

  private void checkWriters(TopicPartition name, ProbedPartition copy) throws IOException {
    if (copy.lastStableOffset() < copy.highWatermark()) {
      throw new IOException(
          "%s has an open transaction from offset %d. Stop its producer, and let it end at the source"
              .formatted(name, copy.lastStableOffset()));
    }
    if (copy.quietMs() < operation.request.quietMs()) {
      throw new IOException(
          "a client still writes to %s at the source. Move it here, or stop it".formatted(name));
    }
  }

  private GroupOffsets lastOffsets(List<MirroredTopicRecord> topics, Coordinators coordinators)
      throws IOException, InterruptedException {
    GroupQueries source = new GroupQueries(operation.source());
    source.requireAllCoordinators();

    GroupOffsets offsets =
        GroupOffsets.read(operation.source(), operation.mirror(), topics).complete();
    coordinators.requireInService();
    if (!offsets.active().isEmpty()) {
      throw leftBehind(offsets.active().getFirst());
    }
    // Only these, because groups of other topics may be in a transaction all the time.
    return GroupOffsets.read(source, offsets.byGroup().keySet(), topics, true).complete();
  }

  /// Returns the ends of the source, if the copy has reached them and nothing can follow.
  private Map<TopicPartition, Long> finalEnds(
      List<MirroredTopicRecord> topics, Coordinators coordinators)
      throws IOException, InterruptedException {
    Probe probe = Probe.of(operation.services, operation.name);
    for (TopicPartition name : MirrorStore.partitions(topics)) {
      if (probe.get(name).forwarding() > 0) {
        throw new IOException("the source has not answered a batch for " + name);
      }
    }
    ClusterView view = operation.source().refresh();
    for (MirroredTopicRecord topic : topics) {
      MetadataResponseTopic there = view.topics().get(topic.name());
      if (there == null
          || TopicSync.whyGone(topic, view).isPresent()
          || there.partitions().size() != topic.partitions().size()) {
        throw new IOException("topic '" + topic.name() + "' has changed at the source");
      }
    }
    LogQueries logs = new LogQueries(operation.source());
    Map<TopicPartition, Long> ends = logs.ends(MirrorStore.partitions(topics));
    for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
      ProbedPartition copy = probe.get(end.getKey());

      if (copy.highWatermark() != end.getValue()
          || copy.endOffset() != end.getValue()
          || !copy.problem().isEmpty()) {
        throw new IOException(
            "%s is committed up to offset %d here, and up to %d at the source"
                .formatted(end.getKey(), copy.highWatermark(), end.getValue()));
      }
      checkWriters(end.getKey(), copy);
    }
    lastOffsets(topics, coordinators.current()).within(ends).advance(operation.services);
    if (!logs.ends(ends.keySet()).equals(ends)) {
      throw new IOException("a client still writes at the source. Move it here, or stop it");
    }
    return ends;
  }

  private static MirroredTopicRecord promoted(
      MirroredTopicRecord topic, Map<TopicPartition, Long> ends, Map<TopicPartition, Long> skips) {
    List<MirroredPartition> partitions = new ArrayList<>();
    for (TopicPartition name : MirrorStore.partitions(List.of(topic))) {
      MirroredPartition before = topic.partitions().get(name.partition());
      long end = Objects.requireNonNull(ends.get(name));
      long next = skips.getOrDefault(name, -1L);
      var after = before.toBuilder().endOffset(end);
      if (next > Math.max(end, before.nextOffset())) {
        after.lostFrom(end).nextOffset(next);
      }
      partitions.add(after.build());
    }
    return MirrorStore.in(MirrorState.PROMOTED, topic.toBuilder().partitions(partitions).build());
  }
}
