package io.millrace.cluster.membership;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.config.BrokerConfig;
import io.millrace.config.QuorumConfig;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.DiskUse;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.Impairment;
import io.millrace.metadata.SharedSettings;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.controller.node.StorageProof;
import io.millrace.protocol.Uuid;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.health.DirectoryState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the state of this broker's log directories to the controller, and acts on its responses.
public final class BrokerDisks {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerDisks.class);

  /// The maximum number of topics by which a controller recognises an unregistered broker.
  private static final int MAX_HELD_TOPICS = 64;

  /// How long the node may fail to apply metadata changes while a disk hangs.
  private static final Duration STUCK_LIMIT = Duration.ofSeconds(2);

  private final LogDirectories directories;
  private final BrokerConfig config;
  private final ClusterMetadata metadata;
  private final Clock clock;
  private final DiskUseReports use;

  /// A single node with one directory keeps its metadata there, so the directory cannot be the
  /// older one. Its stamp only shows metadata that were restored alone, and is not recorded.
  private final boolean usesStamps;

  private volatile boolean isRegistered;
  private volatile long registeredEpoch = -1;

  // Used only by the task of BrokerLifecycle.
  private boolean isTrusted;

  /// Whether the stamps of the directories are withheld, since they come from other metadata.
  private boolean isUnstamped;

  private long offsetInForce;
  private Deadline stuckAt = Deadline.NEVER;

  public BrokerDisks(
      LogDirectories directories, BrokerConfig config, ClusterMetadata metadata, Clock clock) {
    this.directories = directories;
    this.config = config;
    this.metadata = metadata;
    this.clock = clock;
    this.use = new DiskUseReports(directories, clock);
    this.usesStamps =
        config.quorum().membership() != QuorumConfig.Membership.ALONE
            || config.storage().directories().size() > 1
            || directories.all().size() > 1;
  }

  LogDirectories directories() {
    return directories;
  }

  /// The stamp for a directory that is written to; negative until the controller has checked the
  /// old stamps.
  public long nextStamp() {
    return isRegistered ? metadata.committed().offset() : DirectoryStatus.NO_STAMP;
  }

  /// The stamp that the metadata has for a directory; negative before this broker is registered.
  public long recordedStamp(Uuid directory) {
    ClusterImage image = metadata.committed();
    boolean isCurrent =
        image
            .broker(config.node().id())
            .filter(each -> each.epoch() == registeredEpoch)
            .isPresent();
    return usesStamps && isRegistered && isCurrent
        ? image.nodes().storageOf(config.node().id()).stamp(directory)
        : DirectoryStatus.NO_STAMP;
  }

  private Map<Uuid, Long> recordedStamps() {
    Map<Uuid, Long> stamps = new TreeMap<>();
    directories.online().forEach(each -> stamps.put(each.directoryId(), each.recordedStamp()));
    return stamps;
  }

  private int highestLeaderEpoch() {
    return directories.online().stream()
        .mapToInt(LogDirectory::highestLeaderEpoch)
        .reduce(0, Math::max);
  }

  StorageProof proof() {
    isRegistered = false;
    boolean isKnown = metadata.committed().broker(config.node().id()).isPresent();
    return new StorageProof(
        new BrokerStorage(
            config.node().budgets().partitions(),
            report(),
            SharedSettings.declaredIn(config.settings())),
        directories.cleanShutdownEpoch(),
        isTrusted || (isKnown && !usesStamps)
            ? List.of()
            : List.copyOf(directories.topicIds(MAX_HELD_TOPICS)),
        isTrusted || isUnstamped || !usesStamps ? Map.of() : recordedStamps(),
        isTrusted ? highestLeaderEpoch() : -1);
  }

  /// Stamps the directories, so that every copy from before this registration is recognised.
  ///
  /// @param wentBack the directories that the controller has found in an older state
  void noteRegistered(long brokerEpoch, String wentBack) {
    for (LogDirectory directory : directories.online()) {
      if (wentBack.contains(directory.directoryId().toString())) {
        directories.noteRolledBack(directory);
        LOG.error(
            "Log directory {} is older than the cluster last saw it: it comes from a backup or a"
                + " snapshot, or its disk has lost writes. Its replicas copy what they lack before"
                + " they may lead. A partition of which no other replica has all records stays"
                + " offline until one is back, or until 'kafka-leader-election.sh --election-type"
                + " unclean' gives the records up. A partition with no other replica has lost them",
            directory.path());
      }
    }
    boolean beginsAnew = isTrusted || isUnstamped;
    if (usesStamps || beginsAnew) {
      directories.stamp(
          old -> beginsAnew ? brokerEpoch : Math.max(old, brokerEpoch),
          old -> beginsAnew ? DirectoryStatus.NO_STAMP : old);
    } else if (recordedStamps().values().stream().anyMatch(stamp -> stamp >= 0)) {
      // The node has had a second directory. The metadata has just forgotten its stamps.
      directories.stamp(old -> old, _ -> DirectoryStatus.NO_STAMP);
    }
    isTrusted = false;
    isUnstamped = false;
    registeredEpoch = brokerEpoch;
    isRegistered = true;
  }

  /// Keeps the settings of older metadata from deleting records. It does not depend on the
  /// controller's finding: a broker that was down since the backup has no later stamp.
  public void suspendRetentionIfAsked() {
    if (config.settings().get(BrokerKeys.ACCEPT_OLDER_METADATA)) {
      LOG.warn(
          "accept.older.metadata is set, so settings may be those of a backup. Retention, compaction and the expiry of deleted topics are suspended: check retention.ms, retention.bytes and cleanup.policy of all topics, then restart without accept.older.metadata");
      directories.all().forEach(LogDirectory::suspendRetention);
    }
  }

  /// Handles the controller's finding that its metadata is older than the data of this broker.
  /// Returns false unless the broker has no data, or the operator has allowed it to continue.
  boolean acceptOlderMetadata() {
    if (!config.settings().get(BrokerKeys.ACCEPT_OLDER_METADATA)) {
      return tryDropStamps();
    }
    LOG.warn(
        "The metadata are older than the data of this broker, which continues with them (accept.older.metadata). Partitions that they lack are set aside as -stray");
    isTrusted = true;
    return true;
  }

  /// A broker without logs cannot tell controllers that have started empty from the real ones, and
  /// may have stamps from them. It has nothing to lose, so it registers like an old copy of itself:
  /// its replicas catch up before they lead. It does not do that for metadata that look empty.
  private boolean tryDropStamps() {
    ClusterImage image = metadata.committed();
    boolean looksEmpty =
        image.broker(config.node().id()).isEmpty() && image.topics().all().isEmpty();
    if (isUnstamped || looksEmpty || !directories.holdNothing()) {
      return false;
    }
    LOG.warn(
        "This broker has seen other metadata than these. It holds no partition, and joins all the same");
    isUnstamped = true;
    return true;
  }

  /// Stamps the directories after a change of settings, users or ACLs. An idle broker would
  /// otherwise accept a backup from before the change, and delete records by its retention.
  @SuppressWarnings("ReferenceEquality") // images share the parts that have not changed
  void noteImage(ImageDelta delta) {
    if (isRegistered
        && (!delta.changedConfigs().isEmpty()
            || delta.before().clients() != delta.after().clients())) {
      directories.stampSoon();
    }
  }

  /// Returns the error that ends a running broker whose metadata have gone back. The stamp makes
  /// its next start refuse them too, while their log is shorter.
  ///
  /// @param seenOffset the last one of the newer metadata
  IOException refuseOlderMetadata(long seenOffset) {
    if (directories.all().stream().noneMatch(each -> each.state().hangs())) {
      directories.stamp(old -> Math.max(old, seenOffset), old -> old);
    }
    return new IOException(olderMetadata());
  }

  /// The message for the operator when the metadata is older than the data.
  String olderMetadata() {
    return "the metadata of the cluster are older than the data of broker %d in %s, or know nothing of them: the controllers have started with empty directories or from a backup. Nothing was changed here. Give the controllers their volumes back. If those are lost for good, start this broker once with --set accept.older.metadata=true"
        .formatted(config.node().id(), config.storage().directories().getFirst());
  }

  /// The use of the disks, if the next heartbeat should report it.
  Optional<DiskUse> nextUse() {
    return use.next();
  }

  /// The stamps and impairments of the directories that are online.
  List<DirectoryStatus> report() {
    boolean isStuck = isStuck();
    List<DirectoryStatus> report = new ArrayList<>();
    for (LogDirectory directory : directories.online()) {
      long own = isUnstamped ? DirectoryStatus.NO_STAMP : directory.stamp();
      long stamp =
          usesStamps || (!isRegistered && own > metadata.committed().offset())
              ? own
              : DirectoryStatus.TRUSTED;
      report.add(
          new DirectoryStatus(
              directory.directoryId(),
              isTrusted ? DirectoryStatus.TRUSTED : stamp,
              impairment(directory.state(), isStuck)));
    }
    return report;
  }

  private static Impairment impairment(DirectoryState state, boolean isStuck) {
    if (isStuck && !state.hangs()) {
      return Impairment.NO_WRITES;
    }
    return switch (state) {
      case HEALTHY -> Impairment.NONE;
      case LOW_ON_SPACE -> Impairment.NO_PRODUCERS;
      case NEARLY_FULL -> Impairment.NO_COPIES;
      case FULL -> Impairment.NO_WRITES;
      case FSYNC_HANGS, IO_HANGS -> Impairment.HANGS;
    };
  }

  /// Whether a hung disk also blocks the replicas on other disks. Fetchers and the task that
  /// applies the metadata serve all disks, and may be stuck in a call to the hung one.
  private boolean isStuck() {
    List<DirectoryState> states = directories.all().stream().map(LogDirectory::state).toList();
    long inForce = metadata.inForce().offset();
    boolean mayBeStuck =
        states.stream().anyMatch(DirectoryState::hangs)
            && inForce == offsetInForce
            && inForce < metadata.committed().offset();
    offsetInForce = inForce;
    stuckAt = mayBeStuck ? stuckAt.earlier(clock.deadlineIn(STUCK_LIMIT)) : Deadline.NEVER;
    return states.contains(DirectoryState.IO_HANGS) || clock.isPast(stuckAt) || hasStaleMetadata();
  }

  /// Whether this node misses metadata changes because the disk of its metadata log hangs.
  public boolean hasStaleMetadata() {
    QuorumConfig.Membership membership = config.quorum().membership();
    return (membership == QuorumConfig.Membership.VOTER
            || membership == QuorumConfig.Membership.CANDIDATE)
        && directories.metadata().state().hangs();
  }
}
