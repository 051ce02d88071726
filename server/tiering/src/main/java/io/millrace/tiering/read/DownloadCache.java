package io.millrace.tiering.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.storage.log.Read;
import io.millrace.tiering.bucket.StoreFailure;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A bounded cache that downloads what it lacks in the background. A download does not belong to
/// the read that began it, so a read that gives up loses no progress.
///
/// A new entry is kept until it is released or has waited for a while. Otherwise many readers would
/// evict each other's downloads before any was used. If nothing can be evicted, reads wait.
final class DownloadCache<V> implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(DownloadCache.class);
  private static final Duration PROTECTION = Duration.ofSeconds(10);
  private static final Duration BACKOFF = Duration.ofSeconds(2);
  private static final int MAX_LISTENERS = 1_000;

  /// The heap of an entry without its value.
  private static final int ENTRY_BYTES = 400;

  /// A range of an object, and the heap that its content takes.
  record Item(StoredObject object, long position, int bytes) {}

  /// Downloads the values of some items, in their order.
  interface Download<V> {
    List<V> run() throws IOException, InterruptedException;
  }

  /// @param workers the number of concurrent downloads
  /// @param queued the number of downloads that may wait for a worker
  record Limits(long bytes, IntSupplier workers, int queued) {}

  /// The memory of entries that were downloaded together. Their values may share one buffer, so it
  /// is free only when the last of them is evicted.
  private static final class Memory {
    long bytes;
    int entries;
  }

  private static final class Entry<V> {
    final Memory memory;
    final Set<Runnable> listeners = new LinkedHashSet<>(2);
    @Nullable V value;
    @Nullable IOException failure;
    boolean isLoading;

    /// Until when a value is not evicted, or a failure not tried again.
    Deadline heldUntil = Deadline.NEVER;

    Entry(Memory memory) {
      this.memory = memory;
    }
  }

  private record Job<V>(List<Entry<V>> entries, Download<V> download) {}

  private final Host host;
  private final Limits limits;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final LinkedHashMap<Item, Entry<V>> entries = new LinkedHashMap<>(16, 0.75f, true);

  @GuardedBy("lock")
  private final ArrayDeque<Job<V>> queue = new ArrayDeque<>();

  @GuardedBy("lock")
  private final List<Tasks.Task> tasks = new ArrayList<>();

  /// The readers for which there was no room.
  @GuardedBy("lock")
  private final Set<Runnable> crowded = new LinkedHashSet<>();

  @GuardedBy("lock")
  private int workers;

  @GuardedBy("lock")
  private boolean isClosed;

  private final AtomicLong usedBytes = new AtomicLong();
  private volatile Deadline nextWarning;

  DownloadCache(Host host, Limits limits) {
    this.host = host;
    this.limits = limits;
    this.nextWarning = host.clock().deadlineIn(Duration.ZERO);
  }

  long usedBytes() {
    return usedBytes.get();
  }

  /// Returns a value, or begins its download. Throws an exception if the store has lost or damaged
  /// it.
  Read<V> get(Item item, Download<V> download) throws IOException {
    lock.lock();
    try {
      Entry<V> entry = entries.get(item);
      if (entry != null && entry.value != null) {
        return Read.ready(entry.value);
      } else if (entry == null) {
        entry = start(List.of(item), download, limits.bytes) ? entries.get(item) : null;
      } else if (!entry.isLoading
          && host.clock().isPast(entry.heldUntil)
          && queue.size() < limits.queued) {
        enqueue(new Job<>(List.of(entry), download));
      }
      IOException failure = entry == null ? null : entry.failure;
      if (failure != null && !(failure instanceof StoreFailure)) {
        throw new IOException(failure.getMessage(), failure);
      }
      Entry<V> awaited = entry;
      return new Read.Pending<>(
          listener -> listen(awaited, listener), failure == null ? null : failure.getMessage());
    } finally {
      lock.unlock();
    }
  }

  private void listen(@Nullable Entry<V> entry, Runnable listener) {
    boolean isDone;
    lock.lock();
    try {
      isDone = entry != null && entry.value != null;
      Set<Runnable> listeners = entry == null ? crowded : entry.listeners;
      if (!isDone && listeners.size() < MAX_LISTENERS) {
        listeners.add(listener);
      }
    } finally {
      lock.unlock();
    }
    if (isDone) {
      listener.run();
    }
  }

  /// Returns a value if it is there.
  @Nullable V find(Item item) {
    lock.lock();
    try {
      Entry<V> entry = entries.get(item);
      return entry == null ? null : entry.value;
    } finally {
      lock.unlock();
    }
  }

  /// Whether a value is there, or a download has begun.
  boolean has(Item item) {
    lock.lock();
    try {
      return entries.containsKey(item);
    } finally {
      lock.unlock();
    }
  }

  /// Starts to download items that will probably be read. They leave half of the memory and of the
  /// queue to those that are read now. Returns false if there is no room.
  boolean prefetch(List<Item> items, Download<V> download) {
    lock.lock();
    try {
      for (Item each : items) {
        if (entries.containsKey(each)) {
          return true;
        }
      }
      return queue.size() <= limits.queued / 2 && start(items, download, limits.bytes / 2);
    } finally {
      lock.unlock();
    }
  }

  /// Adds a value that is at hand, if there is room.
  void put(Item item, V value) {
    lock.lock();
    try {
      if (!entries.containsKey(item) && makeRoom(sizeOf(item))) {
        Entry<V> entry = add(item, new Memory());
        entry.value = value;
        entry.heldUntil = host.clock().deadlineIn(Duration.ZERO);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Lets a value be evicted, because its reader is done with it.
  void release(Item item) {
    lock.lock();
    try {
      Entry<V> entry = entries.get(item);
      if (entry != null && entry.value != null) {
        entry.heldUntil = host.clock().deadlineIn(Duration.ZERO);
      }
    } finally {
      lock.unlock();
    }
  }

  /// @param maxHeld what the entries that cannot be evicted may take, with the new ones
  @GuardedBy("lock")
  private boolean start(List<Item> items, Download<V> download, long maxHeld) {
    long bytes = items.stream().mapToLong(DownloadCache::sizeOf).sum();
    if (isClosed
        || queue.size() >= limits.queued
        || (maxHeld < limits.bytes && isHeldBeyond(maxHeld - bytes))
        || !makeRoom(bytes)) {
      return false;
    }
    List<Entry<V>> added = new ArrayList<>();
    Memory memory = new Memory();
    for (Item item : items) {
      added.add(add(item, memory));
    }
    enqueue(new Job<>(added, download));
    return true;
  }

  @GuardedBy("lock")
  private Entry<V> add(Item item, Memory memory) {
    Entry<V> entry = new Entry<>(memory);
    memory.bytes += sizeOf(item);
    memory.entries++;
    entries.put(item, entry);
    usedBytes.addAndGet(sizeOf(item));
    return entry;
  }

  private static long sizeOf(Item item) {
    return (long) item.bytes + ENTRY_BYTES;
  }

  @GuardedBy("lock")
  private boolean isHeldBeyond(long bytes) {
    long now = host.clock().nanos();
    return usedBytes.get() > bytes
        && entries.entrySet().stream()
                .filter(each -> !each.getValue().heldUntil.hasPassed(now))
                .mapToLong(each -> sizeOf(each.getKey()))
                .sum()
            > bytes;
  }

  /// An item that is larger than the whole cache fits into an empty one.
  @GuardedBy("lock")
  private boolean makeRoom(long bytes) {
    long now = host.clock().nanos();
    var oldest = entries.entrySet().iterator();
    while (usedBytes.get() + bytes > limits.bytes && oldest.hasNext()) {
      Map.Entry<Item, Entry<V>> each = oldest.next();
      if (each.getValue().heldUntil.hasPassed(now)) {
        Memory memory = each.getValue().memory;
        usedBytes.addAndGet(--memory.entries == 0 ? -memory.bytes : 0);
        oldest.remove();
      }
    }
    return usedBytes.get() + bytes <= limits.bytes || entries.isEmpty();
  }

  @GuardedBy("lock")
  private void enqueue(Job<V> job) {
    for (Entry<V> entry : job.entries) {
      entry.isLoading = true;
      entry.heldUntil = Deadline.NEVER;
    }
    queue.add(job);
    if (workers < limits.workers.getAsInt() && !isClosed) {
      workers++;
      tasks.removeIf(Tasks.Task::isDone);
      // Signing and checksums would hold a carrier thread that connections need.
      tasks.add(host.tasks().startDedicated("download", this::work));
    }
  }

  private void work() throws InterruptedException {
    for (Job<V> job = take(); job != null; job = take()) {
      try {
        finish(job, job.download.run(), null);
      } catch (IOException e) {
        if (host.clock().isPast(nextWarning)) {
          nextWarning = host.clock().deadlineIn(PROTECTION);
          LOG.warn("Cannot read from the store, and will try again when asked: {}", e.getMessage());
        }
        finish(job, List.of(), e);
      }
    }
  }

  private @Nullable Job<V> take() {
    lock.lock();
    try {
      workers -= queue.isEmpty() ? 1 : 0;
      return queue.poll();
    } finally {
      lock.unlock();
    }
  }

  private void finish(Job<V> job, List<V> values, @Nullable IOException failure) {
    Set<Runnable> listeners;
    lock.lock();
    try {
      listeners = new LinkedHashSet<>(crowded);
      crowded.clear();
      for (int i = 0; i < job.entries.size(); i++) {
        Entry<V> entry = job.entries.get(i);
        entry.value = failure == null ? values.get(i) : null;
        // One damaged block fails those that were downloaded with it, but they may be intact.
        entry.failure = job.entries.size() == 1 || failure instanceof StoreFailure ? failure : null;
        entry.isLoading = false;
        Duration backoff = job.entries.size() == 1 ? BACKOFF : Duration.ZERO;
        entry.heldUntil = host.clock().deadlineIn(failure == null ? PROTECTION : backoff);
        listeners.addAll(entry.listeners);
        entry.listeners.clear();
      }
    } finally {
      lock.unlock();
    }
    listeners.forEach(Runnable::run);
  }

  /// Cancels the downloads.
  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      queue.clear();
      tasks.forEach(Tasks.Task::cancel);
    } finally {
      lock.unlock();
    }
  }
}
