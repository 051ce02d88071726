package io.millrace.host.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Store;
import io.millrace.host.StoreAddress;
import io.millrace.host.StoreKeys;
import io.millrace.host.Tasks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Ends every call of another store after a timeout without progress, or an interrupt, wherever it
/// is blocked: in a socket, a name lookup or a hung mount. Each call runs as a task, which is
/// cancelled and left behind then.
public final class TimedStore implements Store {
  /// The maximum number of tasks that were left behind and have not ended. Beyond it calls fail at
  /// once, so that retries on a hung mount do not use up threads and memory.
  private static final int MAX_ABANDONED = 16;

  /// A call that moves this much begins its timeout again. A server that drips still times out.
  private static final int PROGRESS_BYTES = 64 << 10;

  private final Store store;
  private final StoreAddress address;
  private final Duration timeout;
  private final Clock clock;
  private final BiFunction<String, Tasks.Body, Tasks.Task> starter;
  private final AtomicInteger abandoned = new AtomicInteger();
  private volatile boolean isClosed;

  /// @param starter [Tasks#start] or [Tasks#startDedicated]
  public TimedStore(
      Store store,
      StoreAddress address,
      Duration timeout,
      Clock clock,
      BiFunction<String, Tasks.Body, Tasks.Task> starter) {
    this.store = store;
    this.address = address;
    this.timeout = timeout;
    this.clock = clock;
    this.starter = starter;
  }

  @Override
  public void put(String key, ByteBuffer content) throws IOException, InterruptedException {
    StoreKeys.checkKey(key);
    ByteBuffer view = content.duplicate();
    call(
        "write " + key,
        progress -> {
          store.put(key, view, progress);
          return true;
        });
  }

  @Override
  public ByteBuffer get(String key, long position, int length)
      throws IOException, InterruptedException {
    StoreKeys.checkRange(key, position, length);
    return call("read " + key, progress -> store.get(key, position, length, progress));
  }

  @Override
  public Page list(String prefix, String token) throws IOException, InterruptedException {
    StoreKeys.checkPrefix(prefix);
    return call("list objects", progress -> store.list(prefix, token));
  }

  @Override
  public void delete(List<String> keys) throws IOException, InterruptedException {
    StoreKeys.checkKeys(keys);
    List<String> copy = List.copyOf(keys);
    call(
        "delete objects",
        progress -> {
          store.delete(copy);
          return true;
        });
  }

  @Override
  public Duration timeout() {
    return timeout;
  }

  @Override
  public void close() throws IOException {
    isClosed = true;
    store.close();
  }

  private <T> T call(String action, Request<T> request) throws IOException, InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (isClosed) {
      throw failure(action, "the store is closed");
    }
    if (abandoned.get() >= MAX_ABANDONED) {
      throw failure(action, MAX_ABANDONED + " earlier requests still hang; " + remedy());
    }
    Call<T> call = new Call<>(request);
    Tasks.Task task = starter.apply("store request", call::run);
    try {
      T result = call.await();
      if (result == null) {
        throw failure(action, "timed out after " + timeout.toMillis() + " ms; " + remedy());
      }
      return result;
    } finally {
      if (call.abandonIfRunning()) {
        task.cancel();
      }
    }
  }

  private String remedy() {
    return address.isDirectory()
        ? "check the disk or the mount"
        : "check the server and the network to it";
  }

  private IOException failure(String action, String reason) {
    return new IOException("cannot " + action + " in " + address + ": " + reason);
  }

  @FunctionalInterface
  private interface Operation<T> {
    T run() throws IOException, InterruptedException;
  }

  @FunctionalInterface
  private interface Request<T> {
    T send(IntConsumer progress) throws IOException, InterruptedException;
  }

  /// Hands the outcome of a request from its task to the caller.
  private final class Call<T> {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ended = lock.newCondition();
    private final Request<T> request;
    private volatile Deadline deadline = clock.deadlineIn(timeout);

    /// The bytes since the deadline was set. Used by the request's task.
    private int moved;

    @GuardedBy("lock")
    private @Nullable Operation<T> outcome;

    @GuardedBy("lock")
    private boolean isAbandoned;

    Call(Request<T> request) {
      this.request = request;
    }

    private void noteProgress(int bytes) {
      moved += bytes;
      if (moved >= PROGRESS_BYTES) {
        moved = 0;
        deadline = clock.deadlineIn(timeout);
      }
    }

    void run() {
      try {
        T result = request.send(this::noteProgress);
        end(() -> result);
      } catch (IOException | InterruptedException | RuntimeException | Error e) {
        end(
            () -> {
              throw e;
            });
      }
    }

    private void end(Operation<T> outcome) {
      lock.lock();
      try {
        this.outcome = outcome;
        ended.signalAll();
        if (isAbandoned) {
          abandoned.decrementAndGet();
        }
      } finally {
        lock.unlock();
      }
    }

    /// Returns or throws what the operation did. Returns null if the deadline passes first.
    @Nullable T await() throws IOException, InterruptedException {
      lock.lock();
      try {
        while (outcome == null) {
          if (!clock.await(lock, ended, deadline) && clock.isPast(deadline)) {
            break;
          }
        }
        return outcome == null ? null : outcome.run();
      } finally {
        lock.unlock();
      }
    }

    boolean abandonIfRunning() {
      lock.lock();
      try {
        isAbandoned = outcome == null;
        if (isAbandoned) {
          abandoned.incrementAndGet();
        }
        return isAbandoned;
      } finally {
        lock.unlock();
      }
    }
  }
}
