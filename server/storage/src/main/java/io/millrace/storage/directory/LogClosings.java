package io.millrace.storage.directory;

import io.millrace.host.DiskFullException;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.Checkpoints;
import io.millrace.storage.file.Helpers;
import io.millrace.storage.log.LogHome;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes the logs of a directory, many at the same time, because each takes several fsyncs.
final class LogClosings {
  private static final Logger LOG = LoggerFactory.getLogger(LogClosings.class);

  private final LogHome home;
  private final Map<TopicPartition, CheckpointedLog> closed = new ConcurrentSkipListMap<>();
  private final AtomicBoolean isFullReported = new AtomicBoolean();

  private LogClosings(LogHome home) {
    this.home = home;
  }

  /// Adds the states of the logs to the last checkpoint. Returns whether all were closed cleanly.
  static boolean closeAll(LogHome home, List<PartitionLog> logs, Checkpoints.Next last)
      throws IOException {
    LogClosings closings = new LogClosings(home);
    List<Helpers.Job> jobs =
        logs.stream().<Helpers.Job>map(log -> () -> closings.close(log)).toList();
    ParallelLogJobs.run(home, "log-closing-", jobs, 1);
    closings.closed.values().forEach(last::add);
    return closings.closed.size() == logs.size();
  }

  private void close(PartitionLog log) throws IOException {
    if (home.failure().hasHappened()) {
      log.abandon();
      return;
    }
    try {
      closed.put(log.partition(), log.close());
      if (!home.reserve().logFiles().admitsOptional()) {
        reportFull(home.reserve().refusal());
      }
    } catch (DiskFullException e) {
      reportFull(e);
      log.abandon();
    }
  }

  private void reportFull(DiskFullException reason) {
    if (!isFullReported.getAndSet(true)) {
      LOG.warn("{}; the next start may take longer", reason.getMessage());
    }
  }
}
