package io.millrace.storage.directory;

import io.millrace.storage.file.Helpers;
import io.millrace.storage.log.LogHome;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Runs a job for each of many logs in parallel. Opening or closing a log waits for the disk
/// several times, and disks serve many requests at once.
final class ParallelLogJobs {
  private static final int MAX_HELPERS = 15;

  /// The jobs of fewer logs take less time than starting a thread for them.
  private static final int LOGS_PER_HELPER = 16;

  private ParallelLogJobs() {}

  /// Returns when all jobs have ended. Throws the first failure.
  ///
  /// @param directories how many directories do this at the same time, and share the helpers
  static void run(LogHome home, String name, List<Helpers.Job> jobs, int directories)
      throws IOException {
    AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
    Helpers helpers = new Helpers(home.host().tasks(), name, e -> failure.compareAndSet(null, e));
    int most = Math.max(1, MAX_HELPERS / directories);
    helpers.begin(jobs, Math.min(most, jobs.size() / LOGS_PER_HELPER)).finish();
    helpers.stop();
    IOException first = failure.get();
    if (first != null) {
      throw first;
    }
  }
}
