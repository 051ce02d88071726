package io.millrace.storage;

import io.millrace.host.Host;

/// The services of a directory that a log uses. All logs of the directory share it.
///
/// @param failure a failed write or fsync of one log takes all logs offline
/// @param names makes the names of the logs' directories durable
/// @param deletions removes renamed files after a while
/// @param flusher makes appended records durable
/// @param checkpoints say after a restart how far each log is durable
/// @param reserve refuses records while the disk has little room
/// @param damages what could not be read as it was written
record LogHome(
    Host host,
    DirectoryFailure failure,
    DurableNames names,
    Deletions deletions,
    Flusher flusher,
    Checkpoints checkpoints,
    DiskReserve reserve,
    DamageReports damages) {}
