package io.millrace.storage.producer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bounds the producer state of all logs of a node (`producer.state.max.bytes`). An entry is one
/// producer in one partition. At the limit, the entries that have been idle longest are evicted,
/// across all logs, as they would be after `producer.id.expiration.ms`. Producers in a transaction
/// stay.
///
/// Logs only count the entries that they add. When the sum may exceed the limit, the task that
/// added last counts exactly and evicts an eighth. So the amortised cost per new entry is constant.
public final class ProducerBudget {
  /// The heap that an entry takes.
  static final int ENTRY_BYTES = 280;

  private static final Logger LOG = LoggerFactory.getLogger(ProducerBudget.class);
  private static final long REMINDER_MS = 60_000;

  /// The producer state of one log.
  public interface Holder {
    int entries();

    /// Does nothing if the lock of the log is taken.
    void tryChange(Consumer<ProducerStates> change);
  }

  private final long maxBytes;
  private final int maxEntries;
  private final List<Supplier<List<Holder>>> directories = new CopyOnWriteArrayList<>();

  /// The entries at the last sweep, and those added since.
  private final AtomicLong upperBound = new AtomicLong();

  private final AtomicLong forgotten = new AtomicLong();
  private final ReentrantLock sweeping = new ReentrantLock();

  /// The upper bound at which to sweep next.
  private volatile long sweepAt;

  @GuardedBy("sweeping")
  private long warnedMs = -REMINDER_MS;

  public ProducerBudget(long maxBytes) {
    this.maxBytes = maxBytes;
    this.maxEntries = Math.clamp(maxBytes / ENTRY_BYTES, 16, Integer.MAX_VALUE / 2);
    this.sweepAt = maxEntries;
  }

  /// The maximum number of entries across all logs.
  public int maxEntries() {
    return maxEntries;
  }

  /// The number of entries evicted before they expired.
  public long forgotten() {
    return forgotten.get();
  }

  public void addDirectory(Supplier<List<Holder>> logs) {
    directories.add(logs);
  }

  /// May be called under the lock of a log.
  public void noteAdded(int entries) {
    upperBound.addAndGet(entries);
  }

  /// Evicts entries if there are too many. The caller must not hold any log's lock.
  public void enforce(Clock clock) {
    if (upperBound.get() <= sweepAt) {
      return;
    }
    sweeping.lock();
    try {
      if (upperBound.get() > sweepAt) {
        sweep(clock.wallMs());
      }
    } finally {
      sweeping.unlock();
    }
  }

  /// Skips logs whose lock is held: their disk may hang.
  @GuardedBy("sweeping")
  private void sweep(long nowMs) {
    long counted = upperBound.get();
    List<Holder> logs = new ArrayList<>();
    directories.forEach(directory -> logs.addAll(directory.get()));
    LongStream.Builder times = LongStream.builder();
    long entries = 0;
    for (Holder log : logs) {
      entries += log.entries();
      log.tryChange(producers -> producers.forEachForgettable(times));
    }
    long[] sorted = times.build().sorted().toArray();
    int excess = (int) Math.min(sorted.length, entries - (maxEntries - maxEntries / 8));
    if (excess > 0) {
      Cutoff cutoff = new Cutoff(sorted, excess);
      for (Holder log : logs) {
        log.tryChange(producers -> producers.forgetIf(cutoff::takes));
      }
      entries -= cutoff.taken;
      forgotten.addAndGet(cutoff.taken);
      warn(nowMs, cutoff);
    }
    upperBound.addAndGet(entries - counted);
    // Open transactions may keep the state above the limit. Avoid sweeping on every append then.
    sweepAt = Math.max(maxEntries, entries + maxEntries / 16);
  }

  /// Selects the entries older than a time, and an even share of those at exactly that time. All
  /// entries loaded at startup have nearly the same time.
  private static final class Cutoff {
    private final long timeMs;
    private final int ties;
    private final int tiesToTake;
    private long credit;
    private int taken;

    Cutoff(long[] sorted, int count) {
      timeMs = sorted[count - 1];
      int first = count - 1;
      int end = count;
      while (first > 0 && sorted[first - 1] == timeMs) {
        first--;
      }
      while (end < sorted.length && sorted[end] == timeMs) {
        end++;
      }
      ties = end - first;
      tiesToTake = count - first;
    }

    boolean takes(long seenMs) {
      if (seenMs == timeMs) {
        credit += tiesToTake;
        if (credit < ties) {
          return false;
        }
        credit -= ties;
      } else if (seenMs > timeMs) {
        return false;
      }
      taken++;
      return true;
    }
  }

  @GuardedBy("sweeping")
  private void warn(long nowMs, Cutoff cutoff) {
    if (Math.abs(nowMs - warnedMs) < REMINDER_MS) {
      return;
    }
    warnedMs = nowMs;
    LOG.warn(
        "The state of idempotent producers has reached its limit of {} bytes"
            + " (producer.state.max.bytes). Evicting producers that have been idle in a"
            + " partition for {} s or longer; a batch that one of them retries may be stored twice."
            + " Reuse producers in the applications, or raise the limit or the heap",
        maxBytes,
        Math.max(0, nowMs - cutoff.timeMs) / 1000);
  }
}
