package io.millrace.cli.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.observe.ClientListener;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// Prints the client events that nothing else reports. Failures that end the command are excluded.
public final class Notices implements ClientListener {
  /// An unavailable broker fails many requests, and one line covers them all.
  private static final Duration REPETITION = Duration.ofMinutes(1);

  private final Consumer<String> out;
  private final boolean tellsOfRetries;
  private final ReentrantLock lock = new ReentrantLock();

  /// False until the cluster has answered: a wrong address is reported by the command.
  private volatile boolean isEnabled;

  @GuardedBy("lock")
  private boolean isRetrying;

  @GuardedBy("lock")
  private long toldNanos;

  /// @param tellsOfRetries false for scripts, which get one line if a command gives up
  public Notices(Consumer<String> out, boolean tellsOfRetries) {
    this.out = out;
    this.tellsOfRetries = tellsOfRetries;
  }

  public void enable() {
    isEnabled = true;
  }

  @Override
  public void onEvent(ClientEvent event) {
    if (!isEnabled || event.level() == System.Logger.Level.DEBUG) {
      return;
    }
    boolean isTold =
        switch (event.kind()) {
          // A reader never gives up, so a script would wait without a word.
          case RETRYING ->
              (tellsOfRetries || event.subject().startsWith("fetching ")) && isNews(true);
          case RECOVERED -> tellsOfRetries && isNews(false);
          case RECORDS_SKIPPED, OFFSET_REWOUND, LOCK_LOST, ACKNOWLEDGEMENT_FAILED -> true;
          // Without a cause it is about corrupt records of a queue, which no handler has seen.
          case HANDLER_FAILED -> event.cause() == null;
          case COMMIT_FAILED, PARTITIONS_LOST -> tellsOfRetries;
          default -> false;
        };
    if (isTold) {
      out.accept(event.message());
    }
  }

  private boolean isNews(boolean retries) {
    lock.lock();
    try {
      long now = System.nanoTime();
      boolean isNews = retries != isRetrying || (retries && now - toldNanos > REPETITION.toNanos());
      if (isNews) {
        isRetrying = retries;
        toldNanos = now;
      }
      return isNews;
    } finally {
      lock.unlock();
    }
  }
}
