package io.millrace.tiering.restore;

import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.StoreAddress;
import io.millrace.metadata.Acl;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.Topic;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.Topics;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.StoreKeys;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionRecord;
import io.millrace.metadata.record.ProducerIdsRecord;
import io.millrace.metadata.record.TopicAliasRecord;
import io.millrace.metadata.record.UserScramCredentialRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.tiering.Catalog;
import io.millrace.tiering.TieringSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fills a cluster from a backup. It writes only metadata: the partitions refer to the extents
/// where they are, and their leaders copy those later. Run again, it goes on where it had ended.
///
/// @param defaults the broker settings that provide the defaults of topics, for an image
/// @param ownTopics the topics that an empty cluster may have created by itself
public record Restore(
    Host host,
    Catalog catalog,
    TieringSettings settings,
    Function<ClusterImage, Config> defaults,
    Set<String> ownTopics) {
  private static final Logger LOG = LoggerFactory.getLogger(Restore.class);

  /// Clients that outlive the old cluster ignore leaders with lower epochs than they have seen.
  private static final int SKIPPED_EPOCHS = 10_000;

  /// Producer ids follow the clock. This is a day of them, in case the old cluster's was ahead.
  private static final long SKIPPED_PRODUCER_IDS = 8_640_000_000L;

  private static final int RECORDS_PER_COMMIT = 2_000;
  private static final Duration BEGINNING = Duration.ofSeconds(20);

  /// Restores, and returns the offsets that the caller has to commit for the groups.
  public RestoreClusterResponse run(Backup.Choice choice) throws IOException, InterruptedException {
    Uuid own = checkStore(choice);
    try (Backup backup = Backup.open(host, choice, own)) {
      Config broker = defaultsAfter(backup);
      RestorePlan plan = RestorePlan.of(backup, broker);
      List<RestorePlan.RestoredTopic> missing = missing(plan, backup);
      LOG.info(
          "Restoring {} topics from archive {} at {}",
          missing.size(),
          backup.id(),
          choice.address());
      boolean keepsIds = catalog.committed().archive().state().sources().isEmpty();
      List<ArchiveRecord.Source> sources = sources(backup, own);
      checkSources(plan, sources);
      commit(
          List.of(
              ArchiveRecord.builder().isRestoring(true).sources(sources).build(),
              ProducerIdsRecord.builder()
                  .brokerId(-1)
                  .brokerEpoch(-1)
                  .nextProducerId(backup.newest().producerIds().next() + SKIPPED_PRODUCER_IDS)
                  .build()));
      // Protection comes before the records that it is for.
      commit(choice.topics().isEmpty() ? access(backup) : groupSettings(plan, backup));
      for (RestorePlan.RestoredTopic topic : missing) {
        Uuid id = topic.topic().id();
        create(topic, keepsIds && !isOfAnotherTopic(id, backup) ? id : newId(id), backup);
      }
      RestoredTables tables = new RestoredTables(backup, host.entropy());
      plan.topics().forEach(topic -> tables.noteUnreadRows(topic, broker));
      commit(tables.withoutTopics(plan));
      commit(List.of(ArchiveRecord.builder().build()));
      RestorePlan created = new RestorePlan(missing, List.of());
      return RestoreClusterResponse.builder()
          .archiveId(backup.id())
          .restoredMs(backup.restoredMs())
          .topics(missing.size())
          .partitions((int) created.partitions().count())
          .bytes(created.bytes())
          .offsets(plan.offsets())
          .notes(backup.findings().lines())
          .isPartial(backup.findings().isPartial())
          .hasLosses(backup.findings().hasLosses())
          .build();
    }
  }

  /// Whether an id, or its alias in the backup, means another topic here. A mirror stores a renamed
  /// topic under its alias, so one cluster's alias can be another's stored id.
  private boolean isOfAnotherTopic(Uuid id, Backup backup) {
    Topics present = catalog.committed().topics();
    return Stream.of(id, backup.image().topics().aliases().swap(id))
        .map(present.aliases()::resolve)
        .anyMatch(stored -> !stored.equals(id) && present.isKept(stored));
  }

  /// A cluster that has restored before may have had this topic, and a broker that was down may
  /// still have a replica of it, with other records. So the topic gets a new id, whose first half
  /// tells where it comes from.
  private Uuid newId(Uuid original) {
    return new Uuid(original.mostSignificantBits(), host.entropy().nextLong());
  }

  /// The broker settings that the restored topics will get their defaults from.
  private Config defaultsAfter(Backup backup) {
    List<MetadataRecord> restored = new ArrayList<>();
    if (backup.choice().topics().isEmpty()) {
      backup
          .image()
          .config(ConfigResource.ALL_BROKERS)
          .forEach((name, value) -> restored.add(ConfigResource.ALL_BROKERS.toRecord(name, value)));
    }
    ClusterImage present = catalog.committed();
    return defaults.apply(present.applyAll(present.epoch(), restored));
  }

  /// The archives that may have objects of the restored topics, the restored one last.
  private List<ArchiveRecord.Source> sources(Backup backup, Uuid own) {
    String url = backup.choice().address().toString();
    List<ArchiveRecord.Source> sources = new ArrayList<>();
    for (ArchiveRecord.Source each : backup.image().archive().state().sources()) {
      if (!each.id().equals(own)) {
        sources.add(
            each.toBuilder()
                .isOrigin(false)
                .url(each.isOrigin() ? url : each.url())
                .supersededMs(backup.wholeMs() < 0 ? -1 : each.supersededMs())
                .build());
      }
    }
    sources.add(
        ArchiveRecord.Source.builder()
            .id(backup.id())
            .url(url)
            .supersededMs(backup.findings().hasLosses() ? -1 : backup.wholeMs())
            .restoredMs(host.clock().wallMs())
            .build());
    return sources;
  }

  /// Returns the id of this cluster's archive.
  private Uuid checkStore(Backup.Choice choice) throws IOException, InterruptedException {
    if (!settings.broker().get().isGiven(BrokerKeys.REMOTE_STORAGE_URL)) {
      throw refusal(
          "this cluster has no store. Start all its nodes with remote.storage.url, which may be that of the backup");
    }
    checkServer(choice.address());
    Deadline deadline = host.clock().deadlineIn(BEGINNING);
    while (!catalog.committed().archive().hasBegun()) {
      if (host.clock().isPast(deadline)) {
        throw refusal(
            "the store of this cluster does not work yet. 'millrace backup status' says why");
      }
      host.clock().sleep(Duration.ofMillis(100));
    }
    Uuid own = catalog.committed().archive().state().id();
    if (own.equals(choice.archive())) {
      throw refusal(
          "a cluster cannot be restored from its own backup. Use 'millrace topic undelete', or restore into a new cluster");
    }
    return own;
  }

  /// Brokers sign their requests, so neither a client nor a backup may send them elsewhere.
  private void checkServer(StoreAddress source) throws Catalog.Refused {
    StoreAddress own = settings.address().orElseThrow();
    if (!own.hasServerOf(source)) {
      throw refusal(
          "brokers restore only from the server of their own store, %s. Copy the objects of %s there"
              .formatted(own, source));
    }
  }

  private void checkSources(RestorePlan plan, List<ArchiveRecord.Source> sources)
      throws Catalog.Refused {
    Set<Uuid> used = new HashSet<>();
    plan.partitions()
        .forEach(each -> each.extents().forEach(extent -> used.add(extent.stored().archive())));
    for (ArchiveRecord.Source source : sources) {
      if (used.contains(source.id())) {
        checkServer(StoreAddress.parse(source.url()));
      }
    }
  }

  /// Returns the topics that are not there yet, and refuses a cluster that has others in their way.
  private List<RestorePlan.RestoredTopic> missing(RestorePlan plan, Backup backup)
      throws Catalog.Refused {
    ClusterImage image = catalog.committed();
    List<Topic> known = new ArrayList<>(backup.image().topics().all());
    backup.image().topics().trash().oldestFirst().forEach(each -> known.add(each.topic()));
    Set<Long> origins =
        known.stream().map(each -> each.id().mostSignificantBits()).collect(Collectors.toSet());
    for (Topic topic :
        backup.choice().topics().isEmpty() ? image.topics().all() : List.<Topic>of()) {
      if (!TopicNames.isInternal(topic.name())
          && !ownTopics.contains(topic.name())
          && !origins.contains(topic.id().mostSignificantBits())) {
        throw refusal(
            "this cluster is not empty: it has topic '%s'. Delete that, or restore single topics with --topic"
                .formatted(topic.name()));
      }
    }
    List<RestorePlan.RestoredTopic> missing = new ArrayList<>();
    for (RestorePlan.RestoredTopic each : plan.topics()) {
      String name = each.topic().name();
      Optional<Topic> present = image.topic(name);
      if (present.isEmpty()) {
        missing.add(each);
      } else if (present.get().id().hasSameOrigin(each.topic().id())) {
        requireSameEnds(each, present.get().id(), image);
        if (image.archive().of(present.get().id()).values().stream()
            .flatMap(partition -> partition.extents().stream())
            .anyMatch(PartitionArchiveRecord.Extent::isSkipped)) {
          backup
              .findings()
              .gap(
                  "Topic '%s' was restored with gaps before, and keeps them. To fill them, purge it and restore it again"
                      .formatted(name));
        }
      } else if (!ownTopics.contains(name)) {
        throw refusal("this cluster has another topic '%s'. Delete that first".formatted(name));
      }
    }
    if (missing.size() < plan.topics().size()) {
      backup
          .findings()
          .note(
              "Topics that are there already stay as they are: "
                  + (plan.topics().size() - missing.size()));
    }
    return missing;
  }

  /// Otherwise groups would get offsets of records that are not there.
  private static void requireSameEnds(RestorePlan.RestoredTopic wanted, Uuid id, ClusterImage image)
      throws Catalog.Refused {
    for (int index = 0; index < wanted.partitions().size(); index++) {
      long end = image.archive().of(id, index).restored().end();
      if (end != wanted.partitions().get(index).restored().end()) {
        throw refusal(
            "topic '%s' was restored to another point already. Remove it with 'millrace topic delete --purge', or leave it out with --topic"
                .formatted(wanted.topic().name()));
      }
    }
  }

  private static Catalog.Refused refusal(String message) {
    return new Catalog.Refused(Outcome.failed(ErrorCode.INVALID_REQUEST, message));
  }

  /// Users, ACLs, quotas, and the settings that belong to no topic or single node.
  private List<MetadataRecord> access(Backup backup) {
    ClusterImage present = catalog.committed();
    List<MetadataRecord> records = new ArrayList<>();
    Set<Acl> rules = new HashSet<>(present.accessRules().byId().values());
    for (MetadataRecord record : backup.image().clients().toRecords()) {
      if (record instanceof UserScramCredentialRecord user
          && !present.passwords().of(user.name()).isEmpty()) {
        String note =
            "User '%s' keeps the password that it has in this cluster".formatted(user.name());
        if (present
            .passwords()
            .find(user.name(), user.mechanism())
            .filter(user::equals)
            .isEmpty()) {
          backup.findings().note(note);
        }
      } else if (!(record instanceof AccessControlEntryRecord rule
          && rules.contains(backup.image().accessRules().byId().get(rule.id())))) {
        records.add(record);
      }
    }
    backup
        .image()
        .settings()
        .byResource()
        .forEach(
            (resource, values) -> {
              boolean isOfNode =
                  resource.type() == ConfigResource.Type.BROKER
                      && !resource.equals(ConfigResource.ALL_BROKERS);
              values.forEach(
                  (name, value) -> {
                    // Files may be at other paths here.
                    if (isOfNode
                        || (resource.type() == ConfigResource.Type.BROKER
                            && StoreKeys.contains(name))) {
                      backup
                          .findings()
                          .note(
                              "Setting %s of %s is left out: it belongs to the old machines"
                                  .formatted(name, resource));
                    } else if (resource.type() != ConfigResource.Type.TOPIC) {
                      records.add(resource.toRecord(name, value));
                    }
                  });
            });
    return records;
  }

  /// The settings of the groups whose offsets are restored, unless they have some here.
  private List<MetadataRecord> groupSettings(RestorePlan plan, Backup backup) {
    List<MetadataRecord> records = new ArrayList<>();
    plan.offsets().stream()
        .map(each -> new ConfigResource(ConfigResource.Type.GROUP, each.groupId()))
        .distinct()
        .filter(group -> catalog.committed().config(group).isEmpty())
        .forEach(
            group ->
                backup
                    .image()
                    .config(group)
                    .forEach((name, value) -> records.add(group.toRecord(name, value))));
    return records;
  }

  private void create(RestorePlan.RestoredTopic restored, Uuid id, Backup backup)
      throws IOException, InterruptedException {
    Topic topic = restored.topic();
    int brokers =
        (int)
            catalog.committed().brokers().values().stream()
                .filter(each -> !each.mode().isLeaving())
                .count();
    int factor = Math.min(topic.replicationFactor(), brokers);
    if (factor < topic.replicationFactor()) {
      backup
          .findings()
          .note(
              "Topic '%s' has replication factor %d instead of %d: this cluster has no more brokers"
                  .formatted(topic.name(), factor, topic.replicationFactor()));
    }
    List<MetadataRecord> extents = new ArrayList<>(List.of(Archive.recordToDrop(id)));
    List<MetadataRecord> creation =
        new ArrayList<>(List.of(topic.toRecord().toBuilder().topicId(id).build()));
    restored
        .settings()
        .forEach(
            (name, value) ->
                creation.add(ConfigResource.topic(topic.name()).toRecord(name, value)));
    Topic latest = backup.newest().topics().findKept(topic.id()).orElse(topic);
    for (int index = 0; index < topic.partitionCount(); index++) {
      extents.addAll(restored.partitions().get(index).toRecords(id, index));
      int epoch = Objects.requireNonNull(latest.partition(index)).leaderEpoch() + SKIPPED_EPOCHS;
      creation.add(
          PartitionRecord.builder()
              .replicas(Collections.nCopies(factor, 0))
              .leaderEpoch(epoch)
              .build());
    }
    renaming(backup.image().topics(), topic.id(), id).ifPresent(creation::add);
    new RestoredTables(backup, host.entropy()).of(restored, id).ifPresent(creation::add);
    // A small topic takes one request.
    if (extents.stream().mapToInt(Restore::weight).sum() > RECORDS_PER_COMMIT) {
      commit(extents);
      extents.clear();
    }
    extents.addAll(creation);
    catalog.commit(host.clock(), extents, true);
  }

  /// Clients of a renamed topic's former name must not find it by its stored id, and its log has
  /// their sequence numbers. A new id needs no alias, and is its own.
  private static Optional<TopicAliasRecord> renaming(Topics backedUp, Uuid oldId, Uuid id) {
    int epoch = backedUp.renamedEpoch(oldId);
    Uuid alias = id.equals(oldId) ? backedUp.aliases().swap(id) : id;
    return Optional.of(
            TopicAliasRecord.builder().topicId(id).alias(alias).leaderEpoch(epoch).build())
        .filter(_ -> epoch > 0);
  }

  private static int weight(MetadataRecord record) {
    return record instanceof PartitionArchiveRecord partition
        ? 1 + partition.extents().size() / 4
        : 1;
  }

  private void commit(List<? extends MetadataRecord> records)
      throws IOException, InterruptedException {
    for (int from = 0, to = 0; from < records.size(); from = to) {
      for (int weight = 0; to < records.size() && weight < RECORDS_PER_COMMIT; to++) {
        weight += weight(records.get(to));
      }
      catalog.commit(host.clock(), List.copyOf(records.subList(from, to)), true);
    }
  }
}
