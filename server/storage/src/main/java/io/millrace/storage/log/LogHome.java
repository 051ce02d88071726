package io.millrace.storage.log;

import io.millrace.host.Host;
import io.millrace.storage.checkpoint.Checkpoints;
import io.millrace.storage.file.DurableNames;
import io.millrace.storage.flush.Flusher;
import io.millrace.storage.health.DamageReports;
import io.millrace.storage.health.DirectoryFailure;
import io.millrace.storage.health.DirectoryHealth;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.producer.ProducerBudget;
import io.millrace.storage.segment.Deletions;
import io.millrace.storage.segment.SegmentBudget;

/// The services of a directory that a log uses. All logs of the directory share it.
///
/// @param deletions removes renamed files after a delay
/// @param flusher makes appended records durable
/// @param checkpoints tell recovery how far each log is durable
/// @param budgets bound the state of all logs of the node
/// @param truncated keeps the records that followers truncate
public record LogHome(
    Host host,
    ReadGates gates,
    DirectoryHealth health,
    Deletions deletions,
    Flusher flusher,
    Checkpoints checkpoints,
    LogDirectoryOptions.Budgets budgets,
    TruncatedRecords truncated) {
  /// Makes the names of the logs' directories durable.
  public DurableNames names() {
    return flusher.names();
  }

  public ProducerBudget producers() {
    return budgets.producers();
  }

  public SegmentBudget segments() {
    return budgets.segments();
  }

  /// A failed write or fsync of one log takes all logs offline.
  public DirectoryFailure failure() {
    return health.failure();
  }

  /// Rejects records while the disk is short of space.
  public DiskReserve reserve() {
    return health.reserve();
  }

  /// The reports of damaged data.
  public DamageReports damages() {
    return health.damages();
  }
}
