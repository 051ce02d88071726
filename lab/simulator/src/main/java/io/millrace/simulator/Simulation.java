package io.millrace.simulator;

import io.millrace.host.StoreAddress;
import io.millrace.host.Tasks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// A simulated world determined by one seed: nodes with their files, the network between them, and
/// time. The same seed and the same program give the same run, event by event, on every machine.
///
/// A simulation belongs to one platform thread at a time, which sets it up and calls `run`. All
/// tasks run on this thread, one at a time, so neither this class nor code that uses it needs locks
/// against other threads.
///
/// Needs the JVM flag `--add-opens java.base/java.lang=ALL-UNNAMED`. Tasks that are left over when
/// a simulation is closed are never resumed; with `-Djdk.trackAllThreads=false` the JVM forgets
/// them too.
public final class Simulation implements AutoCloseable {
  private final Seed seed;
  private final Trace trace = new Trace();
  private final Scheduler scheduler;
  private final Network network;
  private final NetworkFaults networkFaults;
  private final Map<String, SimulatedHost> hosts = new TreeMap<>();
  private final Map<String, SimulatedStore> stores = new TreeMap<>();

  public Simulation(long seed) {
    this.seed = new Seed(seed);
    scheduler = new Scheduler(this.seed, trace);
    network = new Network(this.seed, scheduler, trace);
    networkFaults = new NetworkFaults(network);
  }

  public long seed() {
    return seed.value();
  }

  /// The node with this name, which is also its host name in the network. The first call creates
  /// it.
  public SimulatedHost host(String name) {
    return hosts.computeIfAbsent(
        name, missing -> new SimulatedHost(missing, seed, scheduler, trace, network, this::store));
  }

  /// The object store at this address, which all hosts share. The first call creates it, empty.
  public SimulatedStore store(StoreAddress address) {
    return stores.computeIfAbsent(
        address.toString(), _ -> new SimulatedStore(address, seed, scheduler, trace));
  }

  /// The faults of the network.
  public NetworkFaults network() {
    return networkFaults;
  }

  /// Limits the steps of each call of a `run` method, which fails after that. The default is 10
  /// million.
  public Simulation limitSteps(long limit) {
    scheduler.limitSteps(limit);
    return this;
  }

  /// Runs until `condition` holds. It is evaluated between steps and must not wait. Fails with a
  /// list of the waiting tasks if nothing can happen any more before that.
  public void runUntil(BooleanSupplier condition) {
    runUntil(condition, Long.MAX_VALUE);
  }

  /// Runs until `condition` holds. Fails with a list of the waiting tasks if that takes longer than
  /// `limit` of simulated time, or if nothing can happen any more.
  public void runUntil(BooleanSupplier condition, Duration limit) {
    runUntil(condition, scheduler.nanos() + limit.toNanos());
  }

  private void runUntil(BooleanSupplier condition, long limitNanos) {
    if (!scheduler.run(condition, limitNanos)) {
      throw scheduler.failed("stuck, nothing can happen any more.\n" + scheduler.describe());
    }
    if (!condition.getAsBoolean()) {
      throw scheduler.failed("the awaited condition was not met.\n" + scheduler.describe());
    }
  }

  /// Runs until nothing can happen any more. There may still be tasks that wait.
  public void runUntilIdle() {
    if (scheduler.run(() -> false, Long.MAX_VALUE)) {
      throw new AssertionError("a run without an end has ended");
    }
  }

  /// Runs until `duration` of simulated time has passed.
  public void runFor(Duration duration) {
    long end = scheduler.nanos() + duration.toNanos();
    if (!scheduler.run(() -> false, end)) {
      scheduler.moveTo(end);
    }
  }

  /// Runs `body` as a task of `host` until it has ended.
  public void run(SimulatedHost host, String name, Tasks.Body body) {
    Tasks.Task task = host.tasks().start(name, body);
    runUntil(task::isDone);
  }

  /// The simulated time since the start, in nanoseconds.
  public long nanos() {
    return scheduler.nanos();
  }

  /// The number of steps so far.
  public long steps() {
    return scheduler.steps();
  }

  /// A hash of everything that has happened: which task ran when, every timer, and all data that
  /// passed through disk and network.
  public long traceHash() {
    return trace.hash();
  }

  /// The number of events in the trace.
  public long traceLength() {
    return trace.count();
  }

  /// The last events of the trace as text, for diagnosis.
  public List<String> recentEvents() {
    return trace.recent();
  }

  /// The tasks that have not ended and where they are, for diagnosis.
  public String describeTasks() {
    return scheduler.describe();
  }

  @Override
  public void close() {
    scheduler.close();
  }
}
