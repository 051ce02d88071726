package io.millrace.scenarios.planted;

import io.millrace.scenarios.planted.Omission.Instead;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Bugs planted in the nodes of a cluster, to check that a simulation finds them. Most are injected
/// from outside: a disk misbehaves, a node's requests and responses are altered in transit, or the
/// metadata log misbehaves ([PlantedBugs]). The others are omitted code.
enum PlantedBug {
  // In the replication of records.
  ACKNOWLEDGES_BEFORE_REPLICATION,
  HIGH_WATERMARK_TOO_HIGH,
  NO_DIVERGENCE_CHECK,
  ISR_GROWS_EARLY,
  ACKNOWLEDGES_ERRORS,
  REPLICATED_IS_DURABLE,

  // In the controller.
  UNCLEAN_ELECTION,
  KEEPS_THE_FENCED_IN_SYNC,
  ELECTS_ANYBODY,
  EVERYBODY_IS_ELIGIBLE,
  ACKNOWLEDGES_UNWRITTEN_METADATA,
  SKIPS_METADATA,

  // In the brokers' handling of records and offsets.
  NO_DEDUPLICATION,
  SAME_PRODUCER_ID,
  MISROUTES,
  SERVES_CORRUPT_RECORDS,
  END_TOO_LOW,
  FORGETS_COMMITS,
  STALE_COMMITS,

  // In transactions.
  SHOWS_ABORTED,
  SHOWS_UNDECIDED,
  MARKER_OF_THE_OTHER_KIND,
  ABORTS_INSTEAD_OF_COMMITTING,
  COMMITS_INSTEAD_OF_ABORTING,
  CHANGES_SENT_OFFSETS,

  // In storage.
  NO_FSYNC,
  NO_DIRECTORY_FSYNC,
  IGNORES_FSYNC_ERRORS,
  IGNORES_FULL_DISKS,
  LOSES_WRITES,
  READS_WRONG_BITS,

  // Code that is left out.
  ACKNOWLEDGES_BEFORE_COMMIT(
      "io.millrace.replication.LedPartition", "awaitCommitted", Instead.ANSWERS_NO_ERROR),
  ISR_SHRINKS_UNTOLD(
      "io.millrace.replication.InSyncReplicas", "mayBeInSync", Instead.ANSWERS_FALSE),
  COMMITS_WITH_TOO_FEW_REPLICAS(
      "io.millrace.replication.LedPartition", "hasEnoughReplicas", Instead.ANSWERS_TRUE),
  FORGETS_PRODUCERS_WHEN_IT_STARTS(
      "io.millrace.storage.producer.ProducerReplay", "run", Instead.NOTHING),
  LOSES_THE_JOURNAL("io.millrace.storage.recovery.JournalReplay", "replay", Instead.NOTHING),
  REPAIRS_WITHOUT_OTHERS(
      "io.millrace.storage.repair.SegmentRepair", "copyMissing", Instead.ANSWERS_TRUE),

  // Code that is left out, in a cluster with an object store.
  COMMITS_UNFINISHED_UPLOADS("io.millrace.tiering.bucket.Parts", "await", Instead.NOTHING),
  TRUSTS_DOWNLOADS("io.millrace.tiering.extent.ExtentReader", "verify", Instead.NOTHING),
  KEEPS_SWEPT_MANIFESTS("io.millrace.tiering.backup.ManifestListing", "keepOnly", Instead.NOTHING),
  RESTORES_OPEN_TRANSACTIONS(
      "io.millrace.tiering.restore.PartitionCut", "addUndone", Instead.NOTHING),
  REUSES_RESTORED_OFFSETS(
      "io.millrace.storage.log.PartitionLog", "reserveOffsets", Instead.NOTHING),

  // Code that is left out, and that only an operator's deeds in the swarm need.
  TAKES_A_MOVED_LOG_FOR_DELETED(
      "io.millrace.storage.recovery.JournalReplay", "findOrphaned", Instead.ANSWERS_EMPTY_LIST),
  ACKNOWLEDGES_WHAT_IS_IN_MEMORY(
      "io.millrace.storage.log.PartitionLog", "hasUnwrittenTail", Instead.ANSWERS_FALSE),
  LEAVES_A_LOST_MARKER_OUT(
      "io.millrace.storage.repair.LostMarkers", "hasAnyIn", Instead.ANSWERS_FALSE),
  TAKES_A_NEW_NAME_FOR_A_RETRY(
      "io.millrace.storage.producer.Renaming$WithNewId", "isRestart", Instead.ANSWERS_FALSE);

  private final @Nullable Omission omission;

  PlantedBug() {
    this.omission = null;
  }

  PlantedBug(String className, String method, Instead instead) {
    this.omission = new Omission(className, method, instead);
  }

  /// Whether the bug shows only in a cluster with an object store.
  boolean needsStore() {
    return compareTo(COMMITS_UNFINISHED_UPLOADS) >= 0;
  }

  /// The code that is left out, if that is the bug.
  Optional<Omission> omission() {
    return Optional.ofNullable(omission);
  }

  /// The deed of the swarm's operator that brings the bug out, if it needs one.
  Optional<String> deed() {
    return switch (this) {
      case TAKES_A_MOVED_LOG_FOR_DELETED -> Optional.of("kill and move a log by hand");
      case LEAVES_A_LOST_MARKER_OUT -> Optional.of("damage several batches");
      default -> Optional.empty();
    };
  }

  boolean needsSwarm() {
    return compareTo(TAKES_A_MOVED_LOG_FOR_DELETED) >= 0;
  }
}
