package io.millrace.storage;

import io.millrace.host.Host;

/// The services of a directory that a log uses. All logs of the directory share it.
///
/// @param names makes the names of the logs' directories durable
/// @param deletions removes renamed files after a while
/// @param flusher makes appended records durable
/// @param checkpoints say after a restart how far each log is durable
/// @param budgets bound the state of all logs of the node
/// @param truncated keeps what followers cut off
record LogHome(
    Host host,
    DirectoryHealth health,
    DurableNames names,
    Deletions deletions,
    Flusher flusher,
    Checkpoints checkpoints,
    LogDirectoryOptions.Budgets budgets,
    TruncatedRecords truncated) {
  ProducerBudget producers() {
    return budgets.producers();
  }

  SegmentBudget segments() {
    return budgets.segments();
  }

  /// A failed write or fsync of one log takes all logs offline.
  DirectoryFailure failure() {
    return health.failure();
  }

  /// Refuses records while the disk has little room.
  DiskReserve reserve() {
    return health.reserve();
  }

  /// What could not be read as it was written.
  DamageReports damages() {
    return health.damages();
  }
}
