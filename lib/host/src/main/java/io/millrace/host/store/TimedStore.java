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
import org.jspecify.annotations.Nullable;

/// Ends every call of another store after a timeout or an interrupt, wherever it is blocked: in a
/// socket, a name lookup or a hung mount. Each call runs as a task, which is cancelled and left
/// behind then.
public final class TimedStore implements Store {
  /// The maximum number of tasks that were left behind and have not ended. Beyond it calls fail at
  /// once, so that retries on a hung mount do not use up threads and memory.
  private static final int MAX_ABANDONED = 16;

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
        () -> {
          store.put(key, view);
          return true;
        });
  }

  @Override
  public ByteBuffer get(String key, long position, int length)
      throws IOException, InterruptedException {
    StoreKeys.checkRange(key, position, length);
    return call("read " + key, () -> store.get(key, position, length));
  }

  @Override
  public Page list(String prefix, String token) throws IOException, InterruptedException {
    StoreKeys.checkPrefix(prefix);
    return call("list objects", () -> store.list(prefix, token));
  }

  @Override
  public void delete(List<String> keys) throws IOException, InterruptedException {
    StoreKeys.checkKeys(keys);
    List<String> copy = List.copyOf(keys);
    call(
        "delete objects",
        () -> {
          store.delete(copy);
          return true;
        });
  }

  @Override
  public void close() throws IOException {
    isClosed = true;
    store.close();
  }

  private <T> T call(String action, Operation<T> operation)
      throws IOException, InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (isClosed) {
      throw failure(action, "the store is closed");
    }
    if (abandoned.get() >= MAX_ABANDONED) {
      throw failure(action, MAX_ABANDONED + " earlier requests still hang; " + remedy());
    }
    Call<T> call = new Call<>(operation);
    Tasks.Task task = starter.apply("store request", call::run);
    try {
      T result = call.await(clock.deadlineIn(timeout));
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

  /// Hands the outcome of an operation from its task to the caller.
  private final class Call<T> {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ended = lock.newCondition();
    private final Operation<T> operation;

    @GuardedBy("lock")
    private @Nullable Operation<T> outcome;

    @GuardedBy("lock")
    private boolean isAbandoned;

    Call(Operation<T> operation) {
      this.operation = operation;
    }

    void run() {
      try {
        T result = operation.run();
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
    @Nullable T await(Deadline deadline) throws IOException, InterruptedException {
      lock.lock();
      try {
        while (outcome == null) {
          if (!clock.await(lock, ended, deadline)) {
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
