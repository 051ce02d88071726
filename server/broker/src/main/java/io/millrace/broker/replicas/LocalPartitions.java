package io.millrace.broker.replicas;

import io.millrace.host.DiskFullException;
import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.replication.PartitionRegistration;
import io.millrace.replication.Replica;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.directory.LogOpenings;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.health.LogDirectoryFailedException;
import io.millrace.storage.health.LogDirectoryFullException;
import io.millrace.storage.health.LogDirectoryHangsException;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.RemoteLog;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the metadata to the replicas on this broker: opens their logs, has [ReplicaRoles] make
/// them leaders or followers, changes their settings, and deletes the replicas that were moved
/// away.
///
/// The log of a replica is opened for its first role and stays open through all later ones. Used by
/// the task that announces images.
public final class LocalPartitions implements ImageListener {
  private static final Logger LOG = LoggerFactory.getLogger(LocalPartitions.class);

  private final ReplicaRoles roles;
  private final int brokerId;
  private final Storage storage;
  private final BrokerSettings settings;
  private final DeletedReplicas deleted;
  private final TreeMap<TopicPartition, Replica> hosted = new TreeMap<>();
  private boolean hasTidied;

  private boolean isCompacting;

  /// Replicas whose logs cannot be opened. They are not retried before a restart as long as other
  /// replicas have all committed records.
  private final Set<TopicPartition> unreadable = new HashSet<>();

  /// Other replicas whose logs could not be opened, because the disk is full or hangs, or because
  /// it has errors and no other replica has all committed records; leaders that wait for the object
  /// store; and namesakes of logs that are being deleted. They are retried with the next image.
  private final Set<TopicPartition> unopened = new TreeSet<>();

  /// Those of [#unopened] whose failure was logged. The others have only waited, as for a download.
  private final Set<TopicPartition> loggedFailures = new HashSet<>();

  /// Those of [#unopened] that the disk reserve has refused, and whether to retry them.
  private final Map<TopicPartition, BooleanSupplier> awaitingSpace = new HashMap<>();

  /// Replicas that may have a log in two directories, after a move that has failed. They get no
  /// role until the metadata names the one in use, because a start would take the other.
  private final Set<TopicPartition> unsettled = new HashSet<>();

  /// The topic ids of logs that were found here, although the metadata has them on other brokers.
  private final Map<TopicPartition, Uuid> leftOver = new TreeMap<>();

  private volatile boolean hasWorkToRetry;
  private volatile ClusterImage image = ClusterImage.EMPTY;

  /// The storage of replicas.
  ///
  /// @param assignments notifies the controller of replicas that are not where the metadata says
  /// @param moves replicas that are being moved to another directory
  /// @param hooks prepare a log for its role
  public record Storage(
      LogDirectories directories,
      DirectoryAssignments assignments,
      ReplicaMoves moves,
      List<ReplicaHook> hooks) {}

  public LocalPartitions(ReplicaRoles roles, Storage storage, BrokerSettings settings) {
    this.roles = roles;
    this.brokerId = roles.brokerId();
    this.storage = storage;
    this.settings = settings;
    this.deleted =
        new DeletedReplicas(
            brokerId,
            storage.directories(),
            settings.started().get(BrokerKeys.ACCEPT_OLDER_METADATA));
    storage.directories().opened().forEach(LogDirectory::requireReplicas);
  }

  /// Once this broker serves, the logs of all its partitions with a leader are open. All other logs
  /// are strays. This task looks for them, because it also opens logs and swaps moved ones.
  @Override
  public void onImage(ImageDelta delta) {
    image = delta.after();
    follow(delta);
    for (TopicPartition name : List.copyOf(unopened)) {
      if (awaitingSpace.getOrDefault(name, () -> true).getAsBoolean()) {
        delta
            .after()
            .topic(name.topic())
            .ifPresent(topic -> placeAgain(name, topic, delta.after()));
      }
    }
    hasWorkToRetry = !unopened.isEmpty();
    // Until the controller has accepted the registration, the metadata may be older than the logs.
    if (!storage.assignments().isRegistered()) {
      return;
    }
    settleLeftOvers();
    boolean isTidyingDue =
        !hasTidied && delta.after().broker(brokerId).filter(Broker::isActive).isPresent();
    if (isTidyingDue && storage.directories().hasPendingJobs()) {
      hasWorkToRetry = true; // The next attempt needs an image too.
    } else if (isTidyingDue) {
      hasTidied = true;
      try {
        storage
            .directories()
            .forgetMissing(
                name -> image.partition(name).filter(each -> !each.isOn(brokerId)).isPresent());
        storage.directories().setAsideStrays(name -> isKnown(delta.after(), name));
        storage.directories().forgetOfflineDisks();
      } catch (IOException e) {
        LOG.error("Cannot set aside stray logs: {}", e.getMessage());
      }
    }
    if (hasTidied) {
      storage.directories().settleRollbacks(this::haveAllRoles);
    }
  }

  /// Deletes the logs of replicas that have moved away while this broker was down. In metadata from
  /// a backup they may not have arrived yet, and these may be the only copies.
  private void settleLeftOvers() {
    if (leftOver.isEmpty()) {
      return;
    }
    leftOver
        .entrySet()
        .removeIf(
            each ->
                image.partition(each.getKey()).filter(now -> now.isOn(brokerId)).isPresent()
                    || !isLeftOver(each.getKey(), each.getValue()));
    if (!settings.started().get(BrokerKeys.ACCEPT_OLDER_METADATA)) {
      leftOver.keySet().forEach(this::giveUp);
      storage.directories().runJobs();
    } else if (!leftOver.isEmpty()) {
      LOG.warn(
          "The metadata has {} on other brokers, which may lack their records. Their logs are kept here as -stray: see docs/cluster.md#recover-from-lost-controller-volumes",
          leftOver.keySet());
      try {
        storage.directories().setAsideStrays(name -> !leftOver.containsKey(name));
      } catch (IOException e) {
        LOG.error("Cannot set aside stray logs: {}", e.getMessage());
      }
    }
    leftOver.clear();
  }

  /// Whether every replica of this broker leads or follows.
  private boolean haveAllRoles() {
    return image.topics().all().stream()
        .allMatch(
            topic ->
                topic.partitions().entrySet().stream()
                    .filter(each -> each.getValue().isOn(brokerId))
                    .allMatch(
                        each -> roles.hasRole(new TopicPartition(topic.name(), each.getKey()))));
  }

  /// Whether there is work that the next image would retry.
  public boolean hasWorkToRetry() {
    return hasWorkToRetry;
  }

  private static boolean isKnown(ClusterImage image, TopicPartition name) {
    return name.equals(LocalMetadataLog.PARTITION) || image.partition(name).isPresent();
  }

  private void follow(ImageDelta delta) {
    if (!isCompacting) {
      isCompacting = true;
      compact(settings.effective(delta.after()));
      limitRates(settings.effective(delta.after()));
    }
    for (Topic topic : delta.deletedTopics()) {
      topic
          .partitions()
          .forEach(
              (index, placement) -> {
                TopicPartition name = new TopicPartition(topic.name(), index);
                storage.moves().forget(name);
                if (placement.isOn(brokerId) && delta.after().topics().isKept(topic.id())) {
                  release(name);
                  deleted.keep(name, topic.id());
                } else if (placement.isOn(brokerId)) {
                  delete(name);
                }
              });
      storage.directories().removeTruncatedRecords(topic.name(), index -> !isHere(topic, index));
    }
    deleted.follow(delta, storage.assignments().isRegistered());
    storage.directories().runJobs();
    openTogether(delta);
    for (String name : delta.changedTopics()) {
      delta.after().topic(name).ifPresent(topic -> place(topic, delta));
    }
    storage.directories().runJobs();
    boolean allTopics = false;
    for (ConfigResource resource : delta.changedConfigs()) {
      switch (resource.type()) {
        case TOPIC ->
            delta
                .after()
                .topic(resource.name())
                .ifPresent(topic -> reconfigure(topic, delta.after()));
        case BROKER -> allTopics = true;
        case BROKER_LOGGER, CLIENT_METRICS, GROUP -> {}
      }
    }
    if (allTopics) {
      Config own = settings.effective(delta.after());
      limitRates(own);
      storage
          .moves()
          .throttle()
          .limitTo(own.get(BrokerKeys.REPLICA_ALTER_LOG_DIRS_IO_MAX_BYTES_PER_SECOND));
      compact(own);
      delta.after().topics().all().forEach(topic -> reconfigure(topic, delta.after()));
    }
    if (!delta.changedBrokers().isEmpty()) {
      roles.reconnectToRestarted(delta);
      roles.reviewFollowers();
    }
  }

  private void limitRates(Config own) {
    roles.limitRates(
        own.get(BrokerKeys.LEADER_REPLICATION_THROTTLED_RATE),
        own.get(BrokerKeys.FOLLOWER_REPLICATION_THROTTLED_RATE),
        own.get(BrokerKeys.BALANCER_THROTTLED_RATE));
  }

  private void compact(Config own) {
    storage.directories().compactWith(TopicLogs.compaction(own));
  }

  /// Opens the logs that [#place] is about to need.
  private void openTogether(ImageDelta delta) {
    LogOpenings openings = new LogOpenings();
    try {
      for (String name : delta.changedTopics()) {
        Optional<Topic> topic = delta.after().topic(name);
        if (topic.isPresent()) {
          addNewLogs(topic.get(), delta, openings);
        }
      }
      Map<String, Config> configs = new HashMap<>();
      for (PartitionLog log : openings.run()) {
        host(
            log,
            configs.computeIfAbsent(
                log.partition().topic(), name -> settings.topic(delta.after(), name)));
      }
    } catch (IOException e) {
      LOG.debug("Logs are opened one by one", e);
    }
  }

  private void addNewLogs(Topic topic, ImageDelta delta, LogOpenings openings) throws IOException {
    Topic before = earlier(topic, delta).orElse(null);
    LogConfig config = null;
    for (Map.Entry<Integer, Partition> each : topic.partitions().entrySet()) {
      Partition placement = each.getValue();
      if (!placement.isOn(brokerId)
          || !placement.hasLeader()
          || (before != null && placement.equals(before.partition(each.getKey())))) {
        continue;
      }
      TopicPartition name = new TopicPartition(topic.name(), each.getKey());
      if (!hosted.containsKey(name)
          && !unreadable.contains(name)
          && !unopened.contains(name)
          && !storage.directories().isRemoving(name)
          && storage.directories().homeOf(name, topic.id(), placement.directory(brokerId))
              instanceof LogDirectories.Home.Here here) {
        if (config == null) {
          config = TopicLogs.logConfig(settings.topic(delta.after(), topic.name()));
        }
        openings.add(here.directory(), name, topic.id(), config, useOf(name, placement));
      }
    }
  }

  /// Even an empty log takes space, so its creation heeds the limit of its records.
  private DiskReserve.Use useOf(TopicPartition name, Partition placement) {
    if (placement.copies().contains(brokerId)) {
      return DiskReserve.Use.MOVED;
    }
    return TopicNames.isInternal(name.topic()) ? DiskReserve.Use.ESSENTIAL : DiskReserve.Use.COPIED;
  }

  /// The topic in the previous image, unless it had another name there.
  private static Optional<Topic> earlier(Topic topic, ImageDelta delta) {
    return delta.before().topic(topic.name()).filter(known -> known.id().equals(topic.id()));
  }

  /// Gives the changed partitions of a topic their new roles.
  private void place(Topic topic, ImageDelta delta) {
    Config config = settings.topic(delta.after(), topic.name());
    Optional<Topic> before = earlier(topic, delta);
    topic
        .partitions()
        .forEach(
            (index, placement) -> {
              var earlier = before.map(known -> known.partition(index)).orElse(null);
              if (placement.equals(earlier)) {
                return;
              }
              TopicPartition name = new TopicPartition(topic.name(), index);
              if (placement.isOn(brokerId)) {
                place(name, topic, placement, config);
              } else if (hosted.containsKey(name) || (earlier != null && earlier.isOn(brokerId))) {
                giveUp(name);
              } else if (earlier == null && isLeftOver(name, topic.id())) {
                leftOver.put(name, topic.id());
              }
            });
  }

  private void placeAgain(TopicPartition name, Topic topic, ClusterImage image) {
    Partition placement = topic.partition(name.partition());
    if (placement != null && placement.isOn(brokerId)) {
      place(name, topic, placement, settings.topic(image, topic.name()));
    }
  }

  /// Whether this broker has the log of a replica that was moved away while it was down.
  private boolean isLeftOver(TopicPartition name, Uuid topicId) {
    try {
      return storage.directories().has(name, topicId);
    } catch (IOException e) {
      LOG.warn("Cannot tell whether there is a log of {} here: {}", name, e.getMessage());
      return false;
    }
  }

  private void place(TopicPartition name, Topic topic, Partition placement, Config config) {
    awaitingSpace.remove(name);
    if (!unopened.remove(name)) {
      loggedFailures.remove(name);
    }
    PartitionRegistration registration =
        new PartitionRegistration(
            placement.leader(),
            placement.leaderEpoch(),
            placement.partitionEpoch(),
            placement.replicas(),
            placement.isr(),
            placement.uncleanEpoch(),
            placement.copies());
    try {
      Optional<LogDirectory> home = home(name, topic, placement);
      boolean isBack =
          home.map(each -> each.directoryId().asUnusable())
              .filter(placement.directory(brokerId)::equals)
              .isPresent();
      if (home.isEmpty() || !(placement.hasLeader() || isBack)) {
        roles.end(name);
        return;
      }
      Replica replica = host(name, topic.id(), home.get(), config, useOf(name, placement));
      replica.setMirrored(
          image.mirrors().isMirrored(topic.id()),
          image
              .mirrors()
              .partition(topic.id(), name.partition())
              .map(each -> each.lostFrom())
              .orElse(-1L));
      replica.setBalancing(
          placement.placement().isThrottled() && placement.adding().contains(brokerId));
      if (isBack) {
        storage.assignments().assign(topic.id(), name, home.get().directoryId());
      }
      if (!placement.hasLeader() || !tryPrepareForRole(name, replica, placement)) {
        roles.end(name);
      } else if (placement.leader() == brokerId
          && !roles.keepsLeading(name, registration)
          && !tryPrepareLeader(name, replica, placement)) {
        unopened.add(name);
      } else if (placement.leader() == brokerId) {
        roles.lead(name, replica, registration, config.get(BrokerKeys.MIN_INSYNC_REPLICAS));
      } else {
        roles.follow(name, replica, registration);
      }
    } catch (LogDirectoryFailedException e) {
      LOG.debug("{} is offline with its directory", name, e);
    } catch (DiskFullException e) {
      unopened.add(name);
      if (loggedFailures.add(name)) {
        LOG.error("{} is offline until there is space for it: {}", name, e.getMessage());
      }
      reportUnopened(name, topic.id(), placement);
    } catch (LogDirectoryHangsException e) {
      unopened.add(name);
      if (loggedFailures.add(name)) {
        LOG.error("{} is offline for now: {}", name, e.getMessage());
      }
      // The heartbeat reports the disk. The replica has lost nothing.
    } catch (IOException e) {
      (isOneOfSeveral(placement) ? unreadable : unopened).add(name);
      if (loggedFailures.add(name)) {
        LOG.error("Cannot open the log of {}: {}", name, e.getMessage(), e);
      }
      reportUnopened(name, topic.id(), placement);
    }
  }

  /// Returns whether the hooks let a replica lead.
  private boolean tryPrepareLeader(TopicPartition name, Replica replica, Partition placement)
      throws IOException {

    roles.end(name);
    for (ReplicaHook hook : storage.hooks()) {
      if (!hook.tryPrepareLeader(replica, placement)) {
        return false;
      }
    }
    return true;
  }

  /// Reports to the controller that the log of a replica cannot be opened, so that another replica
  /// can lead. If others have all committed records, one takes over at once. If not, the controller
  /// waits for this replica, or for an operator to request an unclean election.
  private void reportUnopened(TopicPartition name, Uuid topicId, Partition placement) {
    Uuid assigned = placement.directory(brokerId);
    if (isOneOfSeveral(placement)) {
      storage.assignments().assign(topicId, name, LogDirectories.LOST);
    } else if (isOnlyComplete(placement)
        && placement.replicas().size() > 1
        && !hosted.containsKey(name)
        && storage.directories().onlineIds().contains(assigned)) {
      storage.assignments().assign(topicId, name, assigned.asUnusable());
    }
  }

  /// Whether this replica and another one both count as having all committed records.
  private boolean isOneOfSeveral(Partition placement) {
    return placement.isComplete(brokerId) && placement.isCompleteWithout(brokerId);
  }

  /// Whether no replica but this one counts as having all committed records.
  private boolean isOnlyComplete(Partition placement) {
    return placement.isComplete(brokerId) && !placement.isCompleteWithout(brokerId);
  }

  /// Whether a replica may lead or follow. A log that has lost acknowledged records must not do so
  /// while other replicas have them: the controller must learn of the loss first. If no other
  /// replica has them, this log is accepted as it is.
  private boolean tryPrepareForRole(TopicPartition name, Replica replica, Partition placement)
      throws IOException {
    PartitionLog log = replica.log();
    RemoteLog remote = log.remote();
    if (remote != null
        && log.damage().isOnlyAtBeginning()
        && remote.endOffset() >= log.logStartOffset()) {
      // Local retention on a full disk leaves no trace of what it has deleted.
      log.damage().accept();
    }
    if (!log.damage().isUnresolved()) {
      return true;
    }
    if (isOneOfSeveral(placement)) {
      if (!placement.directory(brokerId).equals(LogDirectories.LOST)) {
        storage.assignments().assign(log.topicId(), name, LogDirectories.LOST);
      }
      return false;
    }
    // Otherwise its current role could still append records after the truncation point.
    roles.end(name);
    boolean isEmpty = log.logStartOffset() == log.logEndOffset();
    if ((isEmpty || log.damage().isAtBeginning()) && placement.leader() != brokerId) {
      // The log starts too late. A follower also needs the earlier records.
      if (!isEmpty) {
        keepSegmentsAfter(log, -1);
      }
      replica.resetTo(0);
    } else if (placement.leader() != brokerId) {
      long lostFrom = log.damage().lostFrom();
      keepSegmentsAfter(log, lostFrom);
      replica.truncateTo(lostFrom);
    } else {
      retainLostOffsets(log);
    }
    log.damage().accept();
    return true;
  }

  /// The leader may have undetected damage at these offsets.
  private static void keepSegmentsAfter(PartitionLog log, long offset) throws IOException {
    log.reshaping()
        .keepFromIfRoom(offset)
        .ifPresent(
            kept ->
                LOG.warn(
                    "{} is copied again from offset {} on. Its later segments are kept in {}, in case the leader lacks some of their records",
                    log.partition(),
                    Math.max(0, offset),
                    kept));
  }

  /// The directory of a replica. Empty if the directory cannot be used, or not yet.
  private Optional<LogDirectory> home(TopicPartition name, Topic topic, Partition placement)
      throws IOException {
    Uuid assigned = placement.directory(brokerId);
    Replica replica = hosted.get(name);
    if (replica != null && replica.log().isOffline() && !storage.moves().isEnding(name)) {
      roles.end(name);
      if (!storage.directories().isOffline(assigned)) {
        // The replica was being moved there when its old directory failed. The complete log is in
        // the old directory, which may come back.
        Uuid failed = storage.directories().directoryOf(replica.log()).directoryId();
        storage.assignments().assign(topic.id(), name, failed);
      }
      return Optional.empty();
    }
    if (replica != null) {
      return home(name, replica, assigned);
    }
    if (unreadable.contains(name) && !isOnlyComplete(placement)) {
      return Optional.empty();
    }
    if (storage.directories().isRemoving(name)) {
      // To wait for the deletion of a large topic here would hold up all other partitions.
      unopened.add(name);
      return Optional.empty();
    }
    return switch (storage.directories().homeOf(name, topic.id(), assigned)) {
      case LogDirectories.Home.Here here -> Optional.of(here.directory());
      case LogDirectories.Home.Elsewhere elsewhere -> {
        storage.assignments().correct(topic.id(), name, assigned, elsewhere.directoryId());
        yield Optional.empty();
      }
      case LogDirectories.Home.Offline _ -> Optional.empty();
    };
  }

  /// The directory of a replica that is in use. If the metadata names another and the replica was
  /// moved there, this swaps the logs.
  private Optional<LogDirectory> home(TopicPartition name, Replica replica, Uuid assigned)
      throws LogDirectoryHangsException {
    PartitionLog log = replica.log();
    if (storage.moves().isEnding(name) || storage.moves().tryEnd(log, assigned)) {
      roles.end(name);
      Optional<PartitionLog> moved = storage.moves().finish(name, () -> unsettled.add(name));
      if (moved.isPresent()) {
        // The settings may have changed while the disk hung.
        moved.get().updateConfig(log.config());
        log = moved.get();
        attach(log);
        hosted.put(name, replica.movedTo(log));
      }
    }
    LogDirectory home = storage.directories().directoryOf(log);
    if (assigned.equals(home.directoryId())) {
      unsettled.remove(name);
    } else if (storage.directories().failedIds().contains(assigned) && !home.isFailed()) {
      // The direct way back from an offline directory would count as the loss of the records.
      storage.assignments().assign(log.topicId(), name, home.directoryId().asUnusable());
    } else {
      storage.assignments().assign(log.topicId(), name, home.directoryId());
    }
    return unsettled.contains(name) ? Optional.empty() : Optional.of(home);
  }

  private Replica host(
      TopicPartition name, Uuid topicId, LogDirectory home, Config config, DiskReserve.Use use)
      throws IOException {
    Replica known = hosted.get(name);
    if (known != null) {
      return known;
    }
    try {
      return host(LogOpenings.open(home, name, topicId, TopicLogs.logConfig(config), use), config);
    } catch (LogDirectoryFullException e) {
      // Thousands may wait, and the first has logged the reason.
      if (!awaitingSpace.isEmpty()) {
        loggedFailures.add(name);
      }
      awaitingSpace.put(name, () -> !home.responds() || home.home().reserve().admits(use));
      throw e;
    }
  }

  private Replica host(PartitionLog log, Config config) {
    TopicPartition name = log.partition();
    attach(log);
    if (image.partition(name).filter(this::isOnlyComplete).isPresent()) {
      retainLostOffsets(log);
    }
    Replica replica = new Replica(log);
    replica.throttle(throttled(config, name.partition()));
    hosted.put(name, replica);
    return replica;
  }

  /// A mirror skips no offsets, because it gets the records again.
  private void retainLostOffsets(PartitionLog log) {
    if (!image.mirrors().isMirrored(log.topicId())) {
      log.retainLostOffsets();
    }
  }

  private void attach(PartitionLog log) {
    storage.hooks().forEach(hook -> hook.attach(log));
  }

  /// The replicas that Kafka's reassignment tool throttles: the sources as leaders, the targets as
  /// followers.
  private Replica.Throttled throttled(Config config, int partition) {
    return new Replica.Throttled(
        isListed(config.get(TopicKeys.LEADER_REPLICATION_THROTTLED_REPLICAS), partition),
        isListed(config.get(TopicKeys.FOLLOWER_REPLICATION_THROTTLED_REPLICAS), partition));
  }

  private boolean isListed(List<String> replicas, int partition) {
    return replicas.contains("*") || replicas.contains(partition + ":" + brokerId);
  }

  private void release(TopicPartition name) {
    roles.end(name);
    hosted.remove(name);
    unreadable.remove(name);
    unsettled.remove(name);
    unopened.remove(name);
    awaitingSpace.remove(name);
    loggedFailures.remove(name);
    storage.moves().forget(name);
  }

  /// The caller runs the directories' jobs.
  private void delete(TopicPartition name) {
    release(name);
    storage.directories().addDeletion(name);
  }

  private boolean isHere(Topic topic, int index) {
    Partition placement = topic.partition(index);
    return placement != null && placement.isOn(brokerId);
  }

  /// Like [#delete], for a replica that was moved to another broker.
  private void giveUp(TopicPartition name) {
    Replica replica = hosted.get(name);
    release(name);
    boolean keepsEnd = replica != null && replica.hasAcknowledgedUncommitted();
    storage.directories().addDeparture(name, keepsEnd);
  }

  private void reconfigure(Topic topic, ClusterImage image) {
    Config config = settings.topic(image, topic.name());
    topic
        .partitions()
        .forEach(
            (index, _) -> {
              TopicPartition name = new TopicPartition(topic.name(), index);
              Replica replica = hosted.get(name);
              if (replica != null) {
                replica.log().updateConfig(TopicLogs.logConfig(config));
                replica.throttle(throttled(config, index));
              }
              roles.updateMinInsyncReplicas(name, config.get(BrokerKeys.MIN_INSYNC_REPLICAS));
            });
  }
}
