package io.millrace.simulator;

import io.millrace.host.Tasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Decides what happens next. Tasks run one at a time on the thread that calls [#run], each until
/// it blocks. The seed decides which one is next. Time stands still while a task can run, and then
/// moves to the next timer.
final class Scheduler {
  /// How many stack frames of a task a report shows.
  private static final int SHOWN_FRAMES = 6;

  /// The JDK thread that resumes virtual threads that have waited for a monitor.
  private static final String UNBLOCKER = "VirtualThread-unblocker";

  /// A monitor that is held longer than this has an owner that blocks while holding it.
  private static final Duration LONGEST_BLOCKING = Duration.ofSeconds(30);

  private static final int MAX_CLOCK_READS_IN_A_STEP = 10_000_000;

  private final Seed seed;
  private final Trace trace;
  private final SplittableRandom order;
  private final SplittableRandom yields;
  private final List<Ready> ready = new ArrayList<>();
  private final TreeSet<Timer> timers = new TreeSet<>();

  /// The tasks and timers of paused nodes, which would be in the two collections above otherwise.
  private final List<Ready> suspended = new ArrayList<>();

  private final TreeSet<Timer> overdue = new TreeSet<>();
  private final Set<SimulatedTask> live = new LinkedHashSet<>();

  /// The error to report if an outside thread has interfered. Other threads use only this field and
  /// the next.
  private final AtomicReference<@Nullable String> intrusion = new AtomicReference<>();

  /// Resumes the running task once it has acquired the monitor that it waited for.
  private final LinkedBlockingQueue<Runnable> unblocked = new LinkedBlockingQueue<>();

  private Thread owner = Thread.currentThread();
  private boolean running;
  private boolean inTask;

  /// The task that was resumed last, and whether it is already runnable again.
  private @Nullable SimulatedTask current;

  private boolean isReadyAgain;

  private @Nullable SimulationFailure failure;
  private long nanos;
  private long steps;
  private long stepLimit = 10_000_000;
  private long nextTaskId;
  private long nextTimer;
  private int clockReads;

  /// A runnable task and its continuation.
  private record Ready(SimulatedTask task, Runnable continuation) {}

  Scheduler(Seed seed, Trace trace) {
    this.seed = seed;
    this.trace = trace;
    this.order = seed.random("scheduler");
    this.yields = seed.random("yields");
  }

  /// Fails if the caller is not a task. Any other thread would wait forever, because nothing
  /// happens while it waits.
  static void requireTask() {
    if (!Thread.currentThread().isVirtual()) {
      throw new IllegalStateException(
          "only tasks of a simulated host can wait: start a task, or run the simulation");
    }
  }

  long nanos() {
    return nanos;
  }

  /// Time stands still while a task runs, so a loop that waits for it without blocking never ends.
  long readClock() {
    if (inTask && ++clockReads == MAX_CLOCK_READS_IN_A_STEP) {
      taskFailed(
          Objects.requireNonNull(current), new IllegalStateException("it loops without waiting"));
      // The loop might catch an exception.
      while (true) {
        Thread.interrupted();
        LockSupport.park(this);
      }
    }
    return nanos;
  }

  /// Moves time forward without any event.
  void moveTo(long laterNanos) {
    nanos = Math.max(nanos, laterNanos);
  }

  long steps() {
    return steps;
  }

  void limitSteps(long limit) {
    stepLimit = limit;
  }

  /// Runs until `enough` holds, or until the next event would be after `limitNanos`, to which time
  /// is set then. Returns false if nothing can happen any more.
  boolean run(BooleanSupplier enough, long limitNanos) {
    if (running) {
      throw new IllegalStateException("the simulation is running: a task cannot run it");
    }
    if (Thread.currentThread().isVirtual()) {
      throw new IllegalStateException("run a simulation on a platform thread");
    }
    owner = Thread.currentThread();
    running = true;
    try {
      long lastStep = steps + stepLimit;
      while (true) {
        throwIfFailed();
        if (enough.getAsBoolean()) {
          return true;
        }
        if (!ready.isEmpty()) {
          continueOne();
        } else if (timers.isEmpty()) {
          return false;
        } else if (timers.first().atNanos() > limitNanos) {
          nanos = limitNanos;
          return true;
        } else {
          fireNext();
        }
        if (++steps >= lastStep) {
          throw failed("did not finish within " + stepLimit + " steps.\n" + describe());
        }
      }
    } finally {
      running = false;
    }
  }

  private void continueOne() {
    int index = order.nextInt(ready.size());
    Ready next = ready.get(index);
    Ready last = ready.removeLast();
    if (index < ready.size()) {
      ready.set(index, last);
    }
    trace.add(nanos, "run", next.task.fullName(), next.task.id());
    inTask = true;
    current = next.task;
    clockReads = 0;
    @Nullable Runnable continuation = next.continuation;
    while (continuation != null) {
      isReadyAgain = false;
      continuation.run();
      continuation = isBlocked(next.task) ? awaitMonitor(next.task) : null;
    }
    inTask = false;
  }

  /// Whether a task is blocked on a monitor, as opposed to a wait that the host manages.
  private boolean isBlocked(SimulatedTask task) {
    return switch (task.thread().getState()) {
      case BLOCKED -> true;
      // `Object.wait` has no blocker. The JDK waits so for a collection to free direct buffers.
      case WAITING -> LockSupport.getBlocker(task.thread()) == null;
      case RUNNABLE -> !isReadyAgain; // it just acquired the monitor
      default -> false;
    };
  }

  /// Waits until the task has acquired its monitor, and resumes it as if the monitor had been free.
  /// JDK threads briefly hold internal monitors, for example to clean up direct buffers after a
  /// garbage collection.
  private Runnable awaitMonitor(SimulatedTask task) {
    try {
      Runnable continuation = unblocked.poll(LONGEST_BLOCKING.toSeconds(), TimeUnit.SECONDS);
      if (continuation != null) {
        return continuation;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw failed(
        "task %s waits for a monitor whose owner waits inside it: use ReentrantLock.\n%s"
            .formatted(task.fullName(), describe()));
  }

  private void fireNext() {
    Timer timer = timers.removeFirst();
    nanos = Math.max(nanos, timer.atNanos());
    if (timer.isPaused()) {
      overdue.add(timer);
      return;
    }
    trace.add(nanos, "timer", timer.name(), 0);
    timer.fire();
  }

  private void throwIfFailed() {
    String intruder = intrusion.get();
    if (intruder != null) {
      throw failed(intruder);
    }
    if (failure != null) {
      throw failure;
    }
  }

  SimulationFailure failed(String what) {
    return new SimulationFailure(prefix() + what);
  }

  private String prefix() {
    return String.format(
        Locale.ROOT,
        "The simulation with seed %d, after %d steps and %.6f simulated seconds: ",
        seed.value(),
        steps,
        nanos / 1e9);
  }

  void taskFailed(SimulatedTask task, Throwable cause) {
    if (failure == null) {
      failure =
          new SimulationFailure(prefix() + "task " + task.fullName() + " failed: " + cause, cause);
    }
  }

  SimulatedTask start(Node node, String name, Tasks.Body body) {
    if (!node.isUp()) {
      throw new IllegalStateException(node.name() + " is down: restart it before starting tasks");
    }
    SimulatedTask task = new SimulatedTask(this, node, nextTaskId++, name, body);
    live.add(task);
    trace.add(nanos, "start", task.fullName(), task.id());
    task.start();
    return task;
  }

  void ended(SimulatedTask task) {
    live.remove(task);
    trace.add(nanos, "end", task.fullName(), task.id());
  }

  /// Marks a task as runnable. Only the simulation's own thread may do that. Any other trigger
  /// depends on real time or real IO, and would make the run nondeterministic.
  void ready(SimulatedTask task, Runnable continuation) {
    Thread caller = Thread.currentThread();
    // If a monitor is released while the task is still being unmounted, the JDK resumes it from
    // this thread. That is no step either.
    if (caller == owner
        && inTask
        && task == current
        && SimulatedThreads.isUnblocked(task.thread())) {
      unblocked.add(continuation);
      return;
    }
    if (caller == owner || (caller.isVirtual() && inTask)) {
      isReadyAgain |= task == current;
      (task.node().isPaused() ? suspended : ready).add(new Ready(task, continuation));
      return;
    }
    if (caller.getName().equals(UNBLOCKER)) {
      unblocked.add(continuation);
      return;
    }
    intrusion.compareAndSet(
        null,
        String.format(
            Locale.ROOT,
            "task %s was woken by the thread '%s' from outside. Tasks must not wait in ways that"
                + " the host does not know of: with a limit in real time (use Clock), or for real"
                + " IO.",
            task.fullName(),
            caller.getName()));
  }

  /// Sometimes lets other tasks run. Called where a real host would make a system call, so that
  /// tasks interleave not only where they have to wait.
  @SuppressWarnings("ThreadPriorityCheck") // this class is the thread scheduler
  void mayYield() {
    if (inTask && Thread.currentThread().isVirtual() && yields.nextInt(4) == 0) {
      Thread.yield();
    }
  }

  Timer schedule(@Nullable Node node, long delayNanos, String name, Runnable action) {
    long at = nanos + Math.max(0, delayNanos);
    Timer timer = new Timer(at < 0 ? Long.MAX_VALUE : at, nextTimer++, name, node, action);
    timers.add(timer);
    return timer;
  }

  void cancel(Timer timer) {
    timers.remove(timer);
    overdue.remove(timer);
  }

  void sleep(Node node, long delayNanos) throws InterruptedException {
    requireTask();
    Thread me = Thread.currentThread();
    Timer timer = schedule(node, delayNanos, me.getName(), () -> LockSupport.unpark(me));
    try {
      while (!timer.hasFired()) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        LockSupport.park(timer);
      }
    } finally {
      cancel(timer);
    }
  }

  /// Like [#sleep], but delays an interrupt until the end. Returns at once on a thread that is not
  /// a task, because simulated time cannot pass for it.
  void sleepUninterruptibly(Node node, long delayNanos) {
    if (!Thread.currentThread().isVirtual()) {
      return;
    }
    boolean interrupted = false;
    while (true) {
      try {
        sleep(node, delayNanos);
        break;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// Suspends the tasks of a paused node.
  void suspend(Node node) {
    for (Ready entry : ready) {
      if (entry.task.node().equals(node)) {
        suspended.add(entry);
      }
    }
    ready.removeIf(entry -> entry.task.node().equals(node));
  }

  /// Resumes the tasks and timers of a node.
  void resume(Node node) {
    for (Ready entry : suspended) {
      if (entry.task.node().equals(node)) {
        ready.add(entry);
      }
    }
    suspended.removeIf(entry -> entry.task.node().equals(node));
    for (Timer timer : overdue) {
      if (timer.isOwnedBy(node)) {
        timers.add(timer);
      }
    }
    overdue.removeIf(timer -> timer.isOwnedBy(node));
  }

  /// Abandons all tasks and timers of a node.
  void abandon(Node node) {
    for (SimulatedTask task : List.copyOf(live)) {
      if (task.node().equals(node)) {
        task.abandon();
        live.remove(task);
      }
    }
    ready.removeIf(entry -> entry.task.node().equals(node));
    suspended.removeIf(entry -> entry.task.node().equals(node));
    timers.removeIf(timer -> timer.isOwnedBy(node));
    overdue.removeIf(timer -> timer.isOwnedBy(node));
  }

  void close() {
    for (SimulatedTask task : live) {
      task.abandon();
    }
    live.clear();
    ready.clear();
    timers.clear();
    suspended.clear();
    overdue.clear();
  }

  /// Describes the live tasks and where they are.
  String describe() {
    if (live.isEmpty()) {
      return "No task is left.";
    }
    StringBuilder text = new StringBuilder("Tasks:");
    for (SimulatedTask task : live) {
      boolean runnable = ready.stream().anyMatch(entry -> entry.task == task);
      text.append("\n  ").append(task.fullName()).append(runnable ? " can run" : " waits");
      int shown = 0;
      for (StackTraceElement frame : task.thread().getStackTrace()) {
        if (isNoise(frame.getClassName()) || ++shown > SHOWN_FRAMES) {
          continue;
        }
        text.append("\n      at ").append(frame);
      }
    }
    return text.toString();
  }

  private static boolean isNoise(String className) {
    return className.startsWith("java.lang.")
        || className.startsWith("jdk.internal.")
        || className.equals(Waiters.class.getName())
        || className.equals(SimulatedTask.class.getName());
  }
}
