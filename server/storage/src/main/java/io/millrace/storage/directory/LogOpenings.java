package io.millrace.storage.directory;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.file.Helpers;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.health.LogDirectoryHangsException;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens logs as [DirectoryJobs], many at the same time ([ParallelLogJobs]).
public final class LogOpenings {
  private static final Logger LOG = LoggerFactory.getLogger(LogOpenings.class);

  private record Opening(
      TopicPartition partition, Uuid topicId, LogConfig config, DiskReserve.Use use) {}

  private final Map<LogDirectory, List<Opening>> jobs = new LinkedHashMap<>();
  private final Map<TopicPartition, PartitionLog> opened = new ConcurrentSkipListMap<>();
  private final Map<TopicPartition, IOException> failures = new ConcurrentHashMap<>();

  /// Opens one log, or returns it if an earlier call has given up waiting for it. Throws
  /// [LogDirectoryHangsException] if the disk hangs; the log may then be opened later.
  public static PartitionLog open(
      LogDirectory directory,
      TopicPartition partition,
      Uuid topicId,
      LogConfig config,
      DiskReserve.Use use)
      throws IOException {
    LogOpenings one = new LogOpenings();
    // A replica that is retried with every image would add a job each time.
    if (directory.responds() || !directory.jobs().arePending()) {
      one.add(directory, partition, topicId, config, use);
      var _ = one.openAll();
    }
    PartitionLog log = one.opened.get(partition);
    if (log != null) {
      return log;
    }
    directory.home().failure().throwIfHappened();
    IOException failure = one.failures.get(partition);
    throw failure != null
        ? failure
        : new LogDirectoryHangsException("the disk of " + directory.path() + " does not respond");
  }

  /// Adds a log for [#run]. See [LogDirectory#openLog].
  public void add(
      LogDirectory directory,
      TopicPartition partition,
      Uuid topicId,
      LogConfig config,
      DiskReserve.Use use) {
    jobs.computeIfAbsent(directory, _ -> new ArrayList<>())
        .add(new Opening(partition, topicId, config, use));
  }

  private void openNow(
      LogDirectory directory,
      TopicPartition partition,
      Uuid topicId,
      LogConfig config,
      DiskReserve.Use use) {
    try {
      PartitionLog late = directory.log(partition).orElse(null);
      if (late != null && late.topicId().equals(topicId)) {
        late.updateConfig(config);
        opened.put(partition, late);
      } else {
        opened.put(partition, directory.openLog(partition, topicId, config, use));
      }
    } catch (IOException e) {
      LOG.debug("The log of {} did not open", partition, e);
      failures.put(partition, e);
    }
  }

  /// Returns the opened logs in partition order. The caller opens the remaining ones one by one,
  /// and so sees their errors.
  public List<PartitionLog> run() {
    List<PartitionLog> logs = openAll();
    failures.entrySet().stream()
        .min(Map.Entry.comparingByKey())
        .ifPresent(
            first ->
                LOG.warn(
                    "{} logs did not open at the first attempt, such as {}: {}",
                    failures.size(),
                    first.getKey(),
                    first.getValue().toString()));
    return logs;
  }

  private List<PartitionLog> openAll() {
    Map<DirectoryJobs, Long> tickets = new LinkedHashMap<>();
    jobs.forEach((directory, some) -> tickets.put(directory.jobs(), order(directory, some)));
    tickets.keySet().forEach(DirectoryJobs::start);
    tickets.forEach(DirectoryJobs::await);
    return List.copyOf(opened.values());
  }

  private long order(LogDirectory directory, List<Opening> some) {
    List<Helpers.Job> work =
        some.stream()
            .<Helpers.Job>map(
                each ->
                    () -> openNow(directory, each.partition, each.topicId, each.config, each.use))
            .toList();
    return directory
        .jobs()
        .addUrgent(
            some.stream().map(Opening::partition).toList(),
            some.stream().map(Opening::topicId).distinct().toList(),
            () -> runTogether(directory, work));
  }

  private void runTogether(LogDirectory directory, List<Helpers.Job> some) {
    try {
      ParallelLogJobs.run(directory.home(), "log-opening-", some, jobs.size());
    } catch (IOException e) {
      LOG.debug("Interrupted while logs were opened", e);
    }
  }
}
