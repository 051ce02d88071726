package io.millrace.mirror.sync;

import io.millrace.broker.api.LatestMetadata;
import io.millrace.host.Entropy;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.MirroredTopicRecord.MirroredPartition;
import io.millrace.mirror.remote.Brokers;
import io.millrace.mirror.remote.ClusterView;
import io.millrace.mirror.remote.LogQueries;
import io.millrace.mirror.remote.SourceSettings;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.state.Patterns;
import io.millrace.mirror.state.Refusal;
import io.millrace.mirror.state.TopicChange;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.millrace.protocol.message.ListDeletedTopicsRequest;
import io.millrace.protocol.message.ListDeletedTopicsResponse;
import io.millrace.protocol.message.MetadataResponse.MetadataResponseTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Compares the source's topics with the mirrored ones: it finds new topics and partitions, changed
/// settings, rising leader epochs, and topics that are gone. Each instance is used once.
public final class TopicSync {
  private static final int TOPICS_PER_REQUEST = 100;
  private static final int MAX_ATTEMPTS = 3;

  private final MirrorServices services;
  private final MirrorRecord mirror;
  private final Brokers source;
  private final Map<TopicPartition, Long> starts = new HashMap<>();
  private final List<String> notes = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  private boolean includesDeleted;

  public TopicSync(MirrorServices services, MirrorRecord mirror, Brokers source) {
    this.services = services;
    this.mirror = mirror;
    this.source = source;
  }

  /// Also copies the topics that this cluster has taken over, and then deleted.
  public void includeDeleted() {
    includesDeleted = true;
  }

  /// What is left out on purpose.
  public List<String> notes() {
    return notes.stream().distinct().toList();
  }

  /// The topics that are left out, or lack a change.
  public List<String> problems() {
    return problems;
  }

  /// Whether a topic of the source belongs to the mirror. Records are of no use without their
  /// schemas, so the registry's topic does unless it is excluded, or the schemas come over HTTP.
  public boolean selects(String name) {
    boolean hasSchemas = name.equals(services.settings().get(BrokerKeys.SCHEMA_REGISTRY_TOPIC));
    if (hasSchemas && SourceSettings.hasRegistry(mirror)) {
      return false;
    }
    boolean isNamed = hasSchemas || mirror.topics().contains(name);
    boolean matches =
        !name.startsWith("__")
            && (mirror.topics().isEmpty() || Patterns.anyMatches(mirror.topics(), name));
    return (isNamed || matches)
        && !TopicNames.isInternal(name)
        && !Patterns.anyMatches(mirror.excludedTopics(), name);
  }

  /// Makes the changes of [#plan].
  public void run(boolean readsAllSettings) throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        apply(readsAllSettings);
        return;
      } catch (Refusal e) {
        // The steward and a command may find the same changes.
        if (!e.isConflict() || attempt == MAX_ATTEMPTS) {
          throw e;
        }
        problems.clear();
        new LatestMetadata(services.broker().controller()).await();
      }
    }
  }

  private void apply(boolean readsAllSettings) throws IOException, InterruptedException {
    List<MirroredTopicRecord> changes = plan(readsAllSettings);
    if (changes.stream().anyMatch(each -> each.version() == 0)) {
      // Protection comes before the records that it is for.
      try {
        services.store().write(new AccessSync(services, mirror, source).plan());
      } catch (Refusal e) {
        if (e.isConflict()) {
          throw e;
        }
        problems.add("New topics are not copied: " + e.getMessage());
        changes.removeIf(each -> each.version() == 0);
      }
    }
    for (List<MirroredTopicRecord> some :
        changes.stream().gather(Gatherers.windowFixed(TOPICS_PER_REQUEST)).toList()) {
      try {
        services.store().write(some);
      } catch (Refusal _) {
        for (MirroredTopicRecord each : some) {
          try {
            services.store().write(List.of(each));
          } catch (Refusal e) {
            if (e.isConflict()) {
              throw e;
            }
            refuse(each.name(), e.getMessage());
          }
        }
      }
    }
  }

  private void refuse(String topic, @Nullable String reason) {
    problems.add("Topic '%s' cannot follow its source: %s".formatted(topic, reason));
  }

  /// Returns the records of the new and the changed topics.
  ///
  /// @param readsAllSettings false to read only those of new topics
  public List<MirroredTopicRecord> plan(boolean readsAllSettings)
      throws IOException, InterruptedException {
    ClusterView view = source.refresh();
    ClusterImage image = services.image();
    Map<String, MirroredTopicRecord> known = new TreeMap<>();
    services.store().topics(mirror.name(), _ -> true).forEach(each -> known.put(each.name(), each));
    List<MirroredTopicRecord> wanted = new ArrayList<>();

    view.topics()
        .forEach(
            (name, topic) -> {
              MirroredTopicRecord before = known.get(name);
              if (before != null) {
                if (MirrorState.MIRRORING.isOf(before) && whyGone(before, view).isEmpty()) {
                  wanted.add(before);
                }
              } else if (!mirror.isStopped()
                  && !topic.isInternal()
                  && selects(name)
                  && !topic.partitions().isEmpty()) {
                if (!includesDeleted && isTakenOver(image, topic.topicId())) {
                  notes.add(
                      "Topic '%s' is not copied: this cluster has taken it over, and deleted it. Once it is purged, 'millrace mirror add' copies it again"
                          .formatted(name));
                  return;
                }
                MirroredTopicRecord created = newTopic(name, topic);
                TopicChange.obstacle(image, name, created.topicId())
                    .ifPresentOrElse(reason -> refuse(name, reason), () -> wanted.add(created));
              }
            });
    addRenames(wanted);
    Map<String, DescribeConfigsResult> settings =
        settings(wanted.stream().filter(each -> readsAllSettings || each.version() == 0).toList());
    readStarts(wanted, view);
    List<MirroredTopicRecord> changed = new ArrayList<>();
    for (MirroredTopicRecord before : wanted) {
      try {
        MirroredTopicRecord after =
            updated(
                before,
                Objects.requireNonNull(view.topics().get(before.name())),
                settings.get(before.name()));
        if (!after.equals(before)) {
          changed.add(after);
        }
      } catch (IOException e) {
        refuse(before.name(), e.getMessage());
      }
    }
    return changed;
  }

  private static boolean isTakenOver(ClusterImage image, Uuid id) {
    return image.topic(id).isEmpty()
        && image.mirrors().topics().containsKey(id)
        && !image.mirrors().isMirrored(id);
  }

  /// Notes which of the new topics have had another name. Their logs have that name's sequence
  /// numbers, and after a failover a producer's new batches would look like retries.
  private void addRenames(List<MirroredTopicRecord> topics)
      throws IOException, InterruptedException {
    if (topics.stream().noneMatch(each -> each.version() == 0)) {
      return;
    }
    // No deleted topic has an empty name.
    var request = ListDeletedTopicsRequest.builder().name("").withRenamed(true).build();
    Optional<ListDeletedTopicsResponse> response =
        source.tryCall(ApiKey.LIST_DELETED_TOPICS, 0, request, ListDeletedTopicsResponse.class);
    if (response.isPresent()) {
      source.check(response.get().errorCode(), "its renamed topics");
      Map<Uuid, Integer> epochs = new HashMap<>();
      response.get().renamed().forEach(each -> epochs.put(each.topicId(), each.leaderEpoch()));
      topics.replaceAll(
          each ->
              each.version() == 0
                  ? each.toBuilder().renamedEpoch(epochs.getOrDefault(each.sourceId(), 0)).build()
                  : each);
    }
  }

  /// Reads the start offsets of all new partitions at once. Those that it leaves out are read topic
  /// by topic, so that an error concerns only one.
  private void readStarts(List<MirroredTopicRecord> topics, ClusterView view)
      throws InterruptedException {
    List<TopicPartition> added =
        topics.stream()
            .flatMap(
                topic ->
                    IntStream.range(
                            topic.partitions().size(),
                            Objects.requireNonNull(view.topics().get(topic.name()))
                                .partitions()
                                .size())
                        .mapToObj(index -> new TopicPartition(topic.name(), index)))
            .filter(name -> view.findLed(name) != null)
            .toList();
    try {
      starts.putAll(new LogQueries(source).starts(added));
    } catch (IOException _) {
      starts.clear();
    }
  }

  /// The record of a topic that has none yet, without partitions and settings.
  public MirroredTopicRecord newTopic(String name, MetadataResponseTopic topic) {
    Entropy entropy = services.host().entropy();
    // The text of an id must not begin with a dash, and its first half must not be zero.
    Uuid id =
        topic.topicId().isZero()
            ? new Uuid((entropy.nextLong() >>> 1) | 1, entropy.nextLong())
            : topic.topicId();
    int atSource =
        topic.partitions().stream().mapToInt(each -> each.replicaNodes().size()).min().orElse(1);
    long brokers =
        services.image().brokers().values().stream()
            .filter(each -> !each.mode().isLeaving())
            .count();
    int factor =
        (int)
            Math.min(
                brokers,
                Math.max(atSource, services.settings().get(BrokerKeys.DEFAULT_REPLICATION_FACTOR)));
    if (factor < atSource) {
      notes.add(
          "Topic '%s' gets %d replicas instead of %d: this cluster has no more brokers"
              .formatted(name, factor, atSource));
    }
    return MirroredTopicRecord.builder()
        .topicId(id)
        .sourceId(topic.topicId())
        .name(name)
        .mirror(mirror.name())
        .replicationFactor(factor)
        .completeMs(services.clock().wallMs())
        .build();
  }

  private MirroredTopicRecord updated(
      MirroredTopicRecord before,
      MetadataResponseTopic topic,
      @Nullable DescribeConfigsResult settings)
      throws IOException, InterruptedException {
    var after = before.toBuilder();
    if (settings != null) {
      source.check(settings.errorCode(), "its settings");
      after.settings(
          new TopicSettings(services.settings()).select(topic, settings.configs(), notes));
    } else if (before.version() == 0) {
      throw new IOException("the source does not describe its settings");
    }
    List<MirroredPartition> partitions = new ArrayList<>(before.partitions());
    List<TopicPartition> added = new ArrayList<>();
    for (int index = 0; index < topic.partitions().size(); index++) {
      int epoch = topic.partitions().get(index).leaderEpoch();
      if (index >= partitions.size()) {
        added.add(new TopicPartition(before.name(), index));
      } else if (TopicChange.isNear(
          epoch, partitions.get(index).sourceEpoch() + TopicChange.EPOCH_DISTANCE)) {
        partitions.set(index, partitions.get(index).toBuilder().sourceEpoch(epoch).build());
      }
    }
    if (!starts.keySet().containsAll(added)) {
      starts.putAll(new LogQueries(source).starts(added));
    }
    for (TopicPartition name : added) {
      partitions.add(
          MirroredPartition.builder()
              .sourceEpoch(topic.partitions().get(name.partition()).leaderEpoch())
              .startOffset(starts.getOrDefault(name, 0L))
              .build());
    }
    return after.partitions(partitions).build();
  }

  private Map<String, DescribeConfigsResult> settings(List<MirroredTopicRecord> topics)
      throws IOException, InterruptedException {
    Map<String, DescribeConfigsResult> found = new HashMap<>();
    var resources =
        topics.stream()
            .map(
                each ->
                    DescribeConfigsResource.builder()
                        .resourceType(ConfigResource.Type.TOPIC.id())
                        .resourceName(each.name())
                        .configurationKeys(null)
                        .build());
    for (List<DescribeConfigsResource> some :
        resources.gather(Gatherers.windowFixed(TOPICS_PER_REQUEST)).toList()) {
      source
          .call(
              source.view().responder(),
              ApiKey.DESCRIBE_CONFIGS,
              4,
              DescribeConfigsRequest.builder().resources(some).build(),
              DescribeConfigsResponse.class)
          .results()
          .forEach(each -> found.put(each.resourceName(), each));
    }
    return found;
  }

  /// Returns the topics whose names do not stand for others at the source by now. Groups commit
  /// offsets by name, and those of one topic mean nothing in the other.
  public static List<MirroredTopicRecord> notRecreated(
      List<MirroredTopicRecord> topics, ClusterView source) {
    return topics.stream()
        .filter(
            each -> !source.topics().containsKey(each.name()) || whyGone(each, source).isEmpty())
        .toList();
  }

  /// Returns why the source's metadata do not have a topic; empty if they do.
  public static Optional<String> whyGone(MirroredTopicRecord topic, ClusterView source) {
    MetadataResponseTopic found = source.topics().get(topic.name());
    if (found == null) {
      return Optional.of(
          "the source has deleted it, or no longer lets the mirror describe it. 'millrace mirror failover --topics' keeps it, and 'resume' tries again");
    }
    return topic.sourceId().isZero() || topic.sourceId().equals(found.topicId())
        ? Optional.empty()
        : Optional.of(
            "it was recreated at the source. 'millrace mirror failover --topics' keeps the old one; after 'millrace topic delete' the new one is copied");
  }
}
