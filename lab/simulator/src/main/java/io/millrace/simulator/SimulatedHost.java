package io.millrace.simulator;

import io.millrace.host.Clock;
import io.millrace.host.Entropy;
import io.millrace.host.StoreAddress;
import io.millrace.host.Stores;
import io.millrace.host.Tasks;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Predicate;

/// A node: a machine with one process. The files on its disk outlive the process.
public final class SimulatedHost implements Node {
  private final String name;
  private final Scheduler scheduler;
  private final Trace trace;
  private final SimulatedClock clock;
  private final SimulatedEntropy entropy;
  private final SimulatedDisk disk;
  private final SimulatedNet net;
  private final Function<StoreAddress, SimulatedStore> stores;
  private final SimulatedTasks tasks = new SimulatedTasks();
  private boolean up = true;
  private boolean isPaused;
  private int incarnation;
  private int deaths;
  private Predicate<Throwable> isFatal = _ -> false;

  SimulatedHost(
      String name,
      Seed seed,
      Scheduler scheduler,
      Trace trace,
      Network network,
      Function<StoreAddress, SimulatedStore> stores) {
    this.stores = stores;
    this.name = name;
    this.scheduler = scheduler;
    this.trace = trace;
    clock = new SimulatedClock(this, scheduler, seed.random("clock of " + name).nextLong() >> 8);
    entropy = new SimulatedEntropy(seed, name);
    disk = new SimulatedDisk(this, scheduler, trace, seed);
    net = new SimulatedNet(this, scheduler, network);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public Entropy entropy() {
    return entropy;
  }

  @Override
  public Tasks tasks() {
    return tasks;
  }

  @Override
  public SimulatedDisk disk() {
    return disk;
  }

  @Override
  public SimulatedNet net() {
    return net;
  }

  @Override
  public Stores stores() {
    return address -> new StoreClient(this, stores.apply(address), scheduler);
  }

  @Override
  public boolean isUp() {
    return up;
  }

  /// Kills the process, like `kill -9`: its tasks end where they are, its sockets are closed, and
  /// its locks are released. Everything it has written is still there. Must not be called by a task
  /// of this node.
  public void kill() {
    goDown("kill");
    disk.processDied();
  }

  /// Cuts the power of the machine: like [#kill], but everything that was not forced is lost.
  public void crash() {
    goDown("crash");
    disk.crash();
  }

  /// Kills the process like [#kill] when an exception that matches `isFatal` escapes one of its
  /// tasks. All other exceptions fail the run.
  public void dieOf(Predicate<Throwable> isFatal) {
    this.isFatal = isFatal;
  }

  /// How many times the process has died because a task failed.
  public int deaths() {
    return deaths;
  }

  @Override
  public boolean endsBy(Throwable failure) {
    if (!isFatal.test(failure)) {
      return false;
    }
    int process = incarnation;
    scheduler.schedule(null, 0, "death of " + name, () -> die(process));
    return true;
  }

  private void die(int process) {
    if (up && incarnation == process) {
      deaths++;
      kill();
    }
  }

  /// Makes a node usable again after [#kill] or [#crash]. It has no tasks until the caller starts
  /// its program.
  public void restart() {
    if (up) {
      throw new IllegalStateException(name + " is up");
    }
    trace.add(scheduler.nanos(), "restart", name, 0);
    up = true;
    incarnation++;
  }

  /// The number of restarts, which distinguishes the processes of a node.
  public int incarnation() {
    return incarnation;
  }

  /// Suspends the process, like `SIGSTOP`: its tasks do not run and its timers do not fire. The
  /// kernel still accepts connections and receives bytes, until its buffers are full. Must not be
  /// called by a task of this node.
  public void pause() {
    if (!up || isPaused) {
      throw new IllegalStateException(name + (up ? " is paused already" : " is down"));
    }
    trace.add(scheduler.nanos(), "pause", name, 0);
    isPaused = true;
    scheduler.suspend(this);
  }

  /// Resumes the process after [#pause]. Timers that were due meanwhile fire at once.
  public void resume() {
    if (!isPaused) {
      throw new IllegalStateException(name + " is not paused");
    }
    trace.add(scheduler.nanos(), "resume", name, 0);
    isPaused = false;
    scheduler.resume(this);
  }

  @Override
  public boolean isPaused() {
    return isPaused;
  }

  /// Moves the wall clock forward or, if negative, back.
  public void jumpWallClock(Duration by) {
    trace.add(scheduler.nanos(), "jump", name, by.toMillis());
    clock.jumpWall(by.toMillis());
  }

  private void goDown(String how) {
    if (!up) {
      throw new IllegalStateException(name + " is down already");
    }
    trace.add(scheduler.nanos(), how, name, 0);
    up = false;
    isPaused = false;
    scheduler.abandon(this);
    net.processDied();
  }

  private final class SimulatedTasks implements Tasks {
    @Override
    public Task start(String task, Body body) {
      return scheduler.start(SimulatedHost.this, task, body);
    }

    @Override
    public Task startDedicated(String task, Body body) {
      return scheduler.start(SimulatedHost.this, task, body);
    }
  }
}
