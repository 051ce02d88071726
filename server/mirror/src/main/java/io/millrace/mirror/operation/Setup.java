package io.millrace.mirror.operation;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.Features;
import io.millrace.metadata.Topic;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.MirroredTopicRecord.MirroredPartition;
import io.millrace.mirror.remote.ClusterView;
import io.millrace.mirror.remote.LogQueries;
import io.millrace.mirror.remote.Source;
import io.millrace.mirror.state.MirrorStore;
import io.millrace.mirror.state.Patterns;
import io.millrace.mirror.state.Refusal;
import io.millrace.mirror.sync.AccessSync;
import io.millrace.mirror.sync.TopicSettings;
import io.millrace.mirror.sync.TopicSync;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.AlterMirrorRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeMirrorsRequest;
import io.millrace.protocol.message.DescribeMirrorsResponse;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirror;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirrorTopic;
import io.millrace.protocol.message.MetadataResponse.MetadataResponseTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The commands that name a source: `check`, `add` and `reverse`. Each reads the source before it
/// stores anything.
record Setup(Operation operation) {
  static final String REVERSING = "'millrace mirror reverse' has not ended. Run it again";
  private static final int MAX_BYTES = 100_000;
  private static final long CLOCK_SKEW_MS = 2_000;

  /// With more, producer ids would not be exact as JavaScript numbers.
  private static final int MAX_ID_RANGE = 80;

  void check() throws IOException, InterruptedException {
    MirrorRecord mirror = proposal();
    try (Source source = open(mirror)) {
      new Preview(operation, identified(mirror, source), source).run();
      try {
        warnOfMirrorsThere(mirror, source);
      } catch (IOException e) {
        operation.warnings.add("The source's own mirrors: " + e.getMessage());
      }
    }
  }

  void add() throws IOException, InterruptedException {
    define(false);
    copyTopics();
  }

  void reverse() throws IOException, InterruptedException {
    define(true);
    operation.insist(new StaleTransactions(operation)::abort);
    operation.insist(
        () ->
            new Realignment(operation)
                .run(
                    operation.store().topics(operation.name, MirrorState.HALTED::equals).stream()
                        .filter(each -> each.reason().equals(REVERSING))
                        .toList()));
    copyTopics();
  }

  private void copyTopics() throws IOException, InterruptedException {
    operation.insist(
        () -> {
          TopicSync topics =
              new TopicSync(operation.services, operation.mirror(), operation.source());
          topics.includeDeleted();
          topics.run(true);
          operation.warnings.addAll(topics.problems());
          operation.warnings.addAll(topics.notes());
        });
    operation.warnings.addAll(new RegistryHandover(operation).copy());
    List<MirroredTopicRecord> topics =
        operation.store().topics(operation.name, state -> !state.isOwn());
    for (String pattern : operation.request.topics()) {
      if (topics.stream().noneMatch(each -> Patterns.matches(pattern, each.name()))) {
        operation.warnings.add("No mirrored topic matches '" + pattern + "' yet");
      }
    }
    int own = operation.store().topics(operation.name, MirrorState::isOwn).size();
    if (own > 0) {
      operation.lines.add(
          "This cluster has taken over %s. To copy one again, purge it here and repeat this command."
              .formatted(Operation.count(own, "topic")));
    }
    operation.lines.add(
        "Mirroring %s from cluster %s."
            .formatted(Operation.count(topics), operation.mirror().clusterId()));
  }

  private void define(boolean isReverse) throws IOException, InterruptedException {
    MirrorRecord proposal = proposal();
    try (Source source = open(proposal)) {
      MirrorRecord mirror = identified(proposal, source);
      List<MirroredTopicRecord> takenOver = isReverse ? takenOver(mirror, source) : List.of();
      if (isReverse
          && takenOver.isEmpty()
          && operation.store().topics(operation.name, state -> !state.isOwn()).isEmpty()) {
        throw new Refusal(
            "the source has taken over no topic from this cluster. Run 'millrace mirror failover' or 'promote' there first. If this cluster is empty, use 'add'");
      }
      if (isReverse && !operation.request.truncates()) {
        requireQuiet(takenOver);
      }
      List<MetadataRecord> changes = new ArrayList<>(List.of(mirror));
      // In the same change, or the steward would report these topics as collisions.
      changes.addAll(takenOver);
      AccessSync access = new AccessSync(operation.services, mirror, source);
      if (isReverse) {
        access.adoptCommon();
      }
      changes.addAll(access.plan());
      short range = operation.services.image().features().level(Features.PRODUCER_ID_RANGE);
      if (describe(source).filter(other -> other.producerIdRange() == range).isPresent()
          && range < MAX_ID_RANGE) {
        changes.add(Features.toRecord(Features.PRODUCER_ID_RANGE, (short) (range + 1)));
      }
      warnOfMirrorsThere(mirror, source);
      new RegistryHandover(operation).prepare(mirror);
      operation.store().write(changes);
      operation.warnings.addAll(access.notes());
      if (isReverse) {
        warnOfOwnTopics(mirror, source);
        operation.warnings.addAll(access.describeOwn());
      }
    }
  }

  /// A source can tell only when its own transactions are complete, and not which of its ACLs are
  /// copies.
  private void warnOfMirrorsThere(MirrorRecord mirror, Source source)
      throws IOException, InterruptedException {
    TopicSync sync = new TopicSync(operation.services, mirror, source);
    for (DescribedMirror other :
        describe(source).map(DescribeMirrorsResponse::mirrors).orElse(List.of())) {
      List<String> copies =
          other.topics().stream()
              .filter(each -> !isOwn(each))
              .map(DescribedMirrorTopic::name)
              .toList();
      if (!other.clusterId().equals(operation.services.broker().node().clusterId())) {
        copies.stream()
            .filter(sync::selects)
            .findFirst()
            .map(
                "The source mirrors topic '%s' itself. Until it has promoted such topics, a failover here may split their last transactions"
                    ::formatted)
            .ifPresent(operation.warnings::add);
      } else if (!copies.isEmpty()
          && !mirror.skipsAccess()
          && operation.services.broker().authorizer().isPresent()) {
        operation.warnings.add(
            "The source mirrors this cluster too, as '%s'. Unless one of the two mirrors has --no-acls, a revoked ACL comes back"
                .formatted(other.name()));
      }
    }
  }

  private static boolean isOwn(DescribedMirrorTopic topic) {
    return List.of(MirrorState.PROMOTED.text(), MirrorState.FAILED_OVER.text())
        .contains(topic.state());
  }

  /// After a failover drill, this is the site that has the producers.
  private void requireQuiet(List<MirroredTopicRecord> topics)
      throws IOException, InterruptedException {
    LogQueries logs = new LogQueries(operation.services.local());
    for (MirroredTopicRecord topic : topics) {
      List<TopicPartition> own =
          MirrorStore.partitions(List.of(topic)).stream()
              .filter(name -> operation.services.image().partition(name).isPresent())
              .toList();
      Optional<TopicPartition> written =
          logs.anyWrittenSince(own, topic.completeMs() + CLOCK_SKEW_MS);
      if (written.isPresent()) {
        throw new Refusal(
            "%s was written here after the source had taken it over. If this site is still in use, as after a drill, do not reverse it. To cut those records off, add --truncate",
            written.get());
      }
    }
  }

  private void warnOfOwnTopics(MirrorRecord mirror, Source source) throws IOException {
    TopicSync sync = new TopicSync(operation.services, mirror, source);
    for (Topic topic : operation.services.image().topics().all()) {
      if (sync.selects(topic.name()) && !source.view().topics().containsKey(topic.name())) {
        operation.warnings.add(
            "The source lacks topic '%s'. If it was deleted there, delete it here"
                .formatted(topic.name()));
      }
    }
  }

  private MirrorRecord proposal() throws Refusal {
    AlterMirrorRequest request = operation.request;
    if (!request.name().matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
      throw new Refusal(
          "the name of a mirror has up to 64 letters, digits, '.', '_' and '-', and begins with a letter or a digit");
    }
    MirrorRecord before = operation.services.image().mirrors().byName().get(request.name());
    MirrorRecord mirror =
        (before == null ? MirrorRecord.builder() : before.toBuilder())
            .name(request.name())
            .isStopped(false)
            .bootstrap(request.bootstrap())
            .settings(
                request.settings().stream()
                    .map(
                        each ->
                            MirrorRecord.SourceSetting.builder()
                                .name(each.name())
                                .value(each.value())
                                .build())
                    .toList())
            .topics(request.topics())
            .excludedTopics(request.excludedTopics())
            .excludedGroups(request.excludedGroups())
            .isReadOnly(request.isReadOnly())
            .followsStart(request.followsStart())
            .skipsAccess(request.skipsAccess())
            .build();
    if (RecordFrame.frame(mirror).remaining() > MAX_BYTES) {
      throw new Refusal(
          "the settings and patterns of a mirror may have %d bytes. Use '*', and put certificates into files",
          MAX_BYTES);
    }
    return mirror;
  }

  private Source open(MirrorRecord mirror) throws IOException {
    return new Source(
        operation.services.broker().node(), operation.services.broker().metadata(), mirror);
  }

  private MirrorRecord identified(MirrorRecord mirror, Source source) throws IOException {
    String clusterId = source.view().clusterId();
    if (clusterId.equals(operation.services.broker().node().clusterId())) {
      throw new Refusal(
          "%s has the id of this cluster, %s. A mirror needs two clusters with different ids",
          mirror.bootstrap(), clusterId);
    }
    return mirror.toBuilder().clusterId(clusterId).build();
  }

  /// Empty unless the source is Millrace.
  static Optional<DescribeMirrorsResponse> describe(Source source)
      throws IOException, InterruptedException {
    var response =
        source.tryCall(
            ApiKey.DESCRIBE_MIRRORS,
            0,
            DescribeMirrorsRequest.builder().build(),
            DescribeMirrorsResponse.class);
    if (response.isPresent()) {
      source.check(response.get().errorCode(), "its mirrors, which needs Describe on the cluster");
    }
    return response;
  }

  /// Returns the records that halt the topics which the source has taken over from this cluster.
  private List<MirroredTopicRecord> takenOver(MirrorRecord mirror, Source source)
      throws IOException, InterruptedException {
    TopicSync sync = new TopicSync(operation.services, mirror, source);
    ClusterImage image = operation.services.image();
    List<MirroredTopicRecord> records = new ArrayList<>();
    List<DescribedMirror> others =
        describe(source).map(DescribeMirrorsResponse::mirrors).orElse(List.of());
    ClusterView view = source.refresh();
    for (DescribedMirrorTopic described :
        others.stream().flatMap(each -> each.topics().stream()).toList()) {
      Topic topic = image.topic(described.topicId()).orElse(null);
      MetadataResponseTopic there = view.topics().get(described.name());
      // With a lower epoch, the source has had the topic before this cluster took it back.
      if (topic != null
          && there != null
          && isOwn(described)
          && sync.selects(described.name())
          && !image.mirrors().isMirrored(topic.id())
          && there.partitions().getFirst().leaderEpoch()
              > Objects.requireNonNull(topic.partition(0)).leaderEpoch()) {
        MirroredTopicRecord before = image.mirrors().topics().get(topic.id());
        records.add(
            sync.newTopic(described.name(), there).toBuilder()
                .version(before == null ? 0 : before.version())
                .settings(
                    TopicSettings.followedOf(image.config(ConfigResource.topic(topic.name()))))
                .state(MirrorState.HALTED.code())
                .reason(REVERSING)
                .renamedEpoch(image.topics().renamedEpoch(topic.id()))
                .completeMs(described.sinceMs())
                .partitions(partitions(image, described, there))
                .build());
      }
    }
    return records;
  }

  private static List<MirroredPartition> partitions(
      ClusterImage image, DescribedMirrorTopic described, MetadataResponseTopic there) {
    return there.partitions().stream()
        .map(
            each -> {
              int index = each.partitionIndex();
              return image
                  .mirrors()
                  .partition(described.topicId(), index)
                  .map(MirroredPartition::toBuilder)
                  .orElseGet(MirroredPartition::builder)
                  .sourceEpoch(each.leaderEpoch())
                  .endOffset(index < described.ends().size() ? described.ends().get(index) : 0)
                  .commits(List.of())
                  .build();
            })
        .toList();
  }
}
