package io.millrace.simulator;

import io.millrace.host.Store;
import io.millrace.host.StoreKeys;
import io.millrace.simulator.SimulatedStore.Request;
import io.millrace.simulator.StoreFaults.Fault;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// The calls of one process to a [SimulatedStore].
///
/// A request is sent, travels, takes effect and is answered. If the caller is interrupted or killed
/// while it sends, the request has no effect. After that it takes effect without the caller.
final class StoreClient implements Store {
  private static final long MAX_LATE_NANOS = Duration.ofMinutes(2).toNanos();

  private final SimulatedHost host;
  private final SimulatedStore store;
  private final Scheduler scheduler;
  private final int process;
  private boolean isClosed;

  StoreClient(SimulatedHost host, SimulatedStore store, Scheduler scheduler) {
    this.host = host;
    this.store = store;
    this.scheduler = scheduler;
    this.process = host.incarnation();
  }

  @Override
  public void put(String key, ByteBuffer content) throws IOException, InterruptedException {
    StoreKeys.checkKey(key);
    store.checkNoFolder(key);
    byte[] bytes = new byte[content.remaining()];
    content.get(content.position(), bytes);
    new Call(Request.PUT, "write " + key).change(bytes.length, () -> store.put(key, bytes));
  }

  @Override
  public void delete(List<String> keys) throws IOException, InterruptedException {
    StoreKeys.checkKeys(keys);
    if (!keys.isEmpty()) {
      List<String> copy = List.copyOf(keys);
      new Call(Request.DELETE, "delete objects").change(0, () -> copy.forEach(store::remove));
    }
  }

  @Override
  public ByteBuffer get(String key, long position, int length)
      throws IOException, InterruptedException {
    StoreKeys.checkRange(key, position, length);
    Call call = new Call(Request.GET, "read " + key);
    call.send(0);
    byte[] bytes = store.get(key, position, length, call.has(Fault.CORRUPT_RESPONSE));
    call.receive(store.transferNanos(bytes == null ? 0 : bytes.length));
    if (bytes == null) {
      throw new NoSuchFileException(key, null, "no such object in " + store.address());
    }
    return ByteBuffer.wrap(bytes);
  }

  @Override
  public Page list(String prefix, String token) throws IOException, InterruptedException {
    StoreKeys.checkPrefix(prefix);
    Call call = new Call(Request.LIST, "list objects");
    call.send(0);
    Page page = store.list(prefix, token, call.has(Fault.ODD_PAGES));
    call.receive(store.transferNanos(0));
    return page;
  }

  @Override
  public void close() {
    isClosed = true;
  }

  /// One request and its faults.
  private final class Call {
    private final String action;
    private final Set<Fault> faults;
    private final long deadlineNanos = scheduler.nanos() + SimulatedStore.TIMEOUT.toNanos();

    Call(Request request, String action) throws IOException, InterruptedException {
      this.action = action;
      Scheduler.requireTask();
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      if (isClosed || !host.isUp() || host.incarnation() != process) {
        throw failure("the store is closed");
      }
      store.begin(request, host.name());
      faults = store.faults().draw(host.name(), request);
    }

    boolean has(Fault fault) {
      return faults.contains(fault);
    }

    void change(long bytes, Runnable effect) throws IOException, InterruptedException {
      send(bytes);
      long responseNanos = store.transferNanos(0);
      long effectNanos =
          has(Fault.LATE_WRITE)
              ? responseNanos + 1 + store.random().nextLong(MAX_LATE_NANOS >> lateness())
              : responseNanos / 2;
      scheduler.schedule(null, effectNanos, action, effect);
      receive(responseNanos);
    }

    /// Spreads the delays of late writes from about 100 ms to the maximum.
    private int lateness() {
      return store.random().nextInt(11);
    }

    void send(long bytes) throws IOException, InterruptedException {
      shareUplink(has(Fault.DOWN) ? 0 : bytes);
      pass(store.transferNanos(has(Fault.DOWN) ? 0 : bytes));
      if (has(Fault.DOWN)) {
        throw failure("the connection was refused; check the endpoint and that the server runs");
      }
      if (has(Fault.DENY)) {
        throw failure("access is denied (403 AccessDenied); grant the permission");
      }
      if (has(Fault.THROTTLE)) {
        throw failure("the store is throttling requests (503 SlowDown); retry later");
      }
      if (has(Fault.HANG) && store.random().nextBoolean()) {
        pass(Long.MAX_VALUE);
      }
    }

    private void shareUplink(long bytes) throws IOException, InterruptedException {
      store.countUploads(1);
      try {
        for (long left = bytes;
            left > 0 && store.uplinkShare() > 0;
            left -= store.uplinkShare() / 10) {
          pass(Math.min(100_000_000, left * 1_000_000_000 / store.uplinkShare()));
        }
      } finally {
        store.countUploads(-1);
      }
    }

    void receive(long nanos) throws IOException, InterruptedException {
      pass(has(Fault.HANG) ? Long.MAX_VALUE : nanos);
      if (has(Fault.LOST_RESPONSE) || has(Fault.LATE_WRITE)) {
        throw failure("the connection was reset; check the server and the network to it");
      }
    }

    /// Lets time pass, and fails if the timeout comes first.
    private void pass(long nanos) throws IOException, InterruptedException {
      long left = deadlineNanos - scheduler.nanos();
      scheduler.sleep(host, Math.min(nanos, left));
      if (nanos > left) {
        throw failure(
            "timed out after %d ms; check the server and the network to it"
                .formatted(SimulatedStore.TIMEOUT.toMillis()));
      }
    }

    private IOException failure(String reason) {
      return new IOException("cannot " + action + " in " + store.address() + ": " + reason);
    }
  }
}
