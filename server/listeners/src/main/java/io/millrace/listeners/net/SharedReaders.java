package io.millrace.listeners.net;

import io.millrace.host.Host;
import io.millrace.host.Poller;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The [SharedReader]s of a node, which start when producers come, and the task that replaces a
/// reader whose handler waits unexpectedly.
final class SharedReaders {
  /// A turn that outlasts one or two of these delays no other connection any longer.
  private static final Duration STALL = Duration.ofMillis(25);

  /// Smaller requests cost mostly wake-ups, so they share half of the readers.
  private static final int BULKY_BYTES = 4 << 10;

  private final Host host;
  private final int maxReaders;
  private final List<SharedReader> readers = new CopyOnWriteArrayList<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final StopSignal stop;
  private final Semaphore activity = new Semaphore(0);
  private final AtomicBoolean isResting = new AtomicBoolean();
  private volatile Tasks.@Nullable Task watchdog;

  SharedReaders(Host host) {
    this.host = host;
    this.maxReaders = host.tasks().processors();
    this.stop = new StopSignal(host.clock());
  }

  /// Returns the reader with the fewest connections, which counts one more from now on.
  SharedReader choose(Poller.Source source, int requestBytes) throws IOException {
    lock.lock();
    try {
      SharedReader chosen =
          leastLoaded(
              source, requestBytes < BULKY_BYTES ? Math.ceilDiv(maxReaders, 2) : maxReaders);
      chosen.reserve();
      return chosen;
    } finally {
      lock.unlock();
    }
  }

  private SharedReader leastLoaded(Poller.Source source, int count) throws IOException {
    Optional<SharedReader> least =
        readers.stream().limit(count).min(Comparator.comparingInt(SharedReader::load));
    if (least.isPresent() && (least.get().load() == 0 || readers.size() >= count)) {
      return least.get();
    }
    readers.add(
        new SharedReader(
            host, "shared reader " + readers.size(), source.newPoller(), this::noteBusy));
    if (watchdog == null) {
      watchdog = host.tasks().startDedicated("watch of shared readers", this::watch);
    }
    return readers.getLast();
  }

  private void noteBusy() {
    if (isResting.get() && isResting.compareAndSet(true, false)) {
      activity.release();
    }
  }

  private void watch() throws InterruptedException {
    long[] seen = new long[maxReaders];
    while (!stop.await(STALL)) {
      // Set first: a turn that the loop misses then ends the rest.
      isResting.set(true);
      boolean isQuiet = true;
      for (int i = 0; i < readers.size(); i++) {
        long turn = readers.get(i).turn();
        if (turn == seen[i]) {
          readers.get(i).replace(turn);
        }
        isQuiet &= turn == seen[i];
        seen[i] = turn;
      }
      if (isQuiet || !isResting.compareAndSet(true, false)) {
        activity.acquire();
      }
    }
  }

  /// Ends the tasks. All connections must have ended.
  void stop() throws InterruptedException {
    stop.give();
    activity.release();
    for (SharedReader reader : readers) {
      reader.stop();
    }
    Tasks.Task task = watchdog;
    if (task != null) {
      task.join();
    }
  }
}
