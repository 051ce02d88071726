package io.millrace.storage.directory;

import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.file.Helpers;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens many logs at the same time. After a restart of the machine each of them waits for the disk
/// several times, and disks serve many requests at once.
public final class LogOpenings {
  private static final Logger LOG = LoggerFactory.getLogger(LogOpenings.class);
  private static final int MAX_HELPERS = 15;

  /// Opening fewer logs takes less time than starting a thread for them.
  private static final int LOGS_PER_HELPER = 16;

  private final List<Helpers.Job> jobs = new ArrayList<>();
  private final Map<TopicPartition, PartitionLog> opened = new ConcurrentSkipListMap<>();
  private @Nullable Tasks tasks;

  /// Adds a log for [#run]. See [LogDirectory#openLog].
  public void add(
      LogDirectory directory, TopicPartition partition, Uuid topicId, LogConfig config) {
    tasks = directory.home().host().tasks();
    jobs.add(() -> opened.put(partition, directory.openLog(partition, topicId, config)));
  }

  /// Returns the opened logs in partition order. The caller opens the remaining ones one by one,
  /// and so sees their errors. If there are only a few logs, all are left to the caller.
  public Collection<PartitionLog> run() throws IOException {
    int count = Math.min(MAX_HELPERS, jobs.size() / LOGS_PER_HELPER);
    if (tasks != null && count > 0) {
      Helpers helpers = new Helpers(tasks, "log-opening-", e -> LOG.debug("a log did not open", e));
      helpers.begin(jobs, count).finish();
      helpers.stop();
    }
    return opened.values();
  }
}
