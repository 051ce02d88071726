package io.millrace.metadata.controller.balance;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.DiskUse;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.LeadershipListener;
import io.millrace.protocol.message.DescribeBalanceResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Runs [BalanceRounds] while this node is the active controller. The pause between rounds grows
/// with the time that a round takes, so planning for a large cluster leaves the CPU to other work.
public final class Balancer implements LeadershipListener, Closeable {
  private static final Duration BUSY_PAUSE = Duration.ofMillis(250);
  private static final Duration IDLE_PAUSE = Duration.ofSeconds(2);
  private static final int BUSY_FACTOR = 4;
  private static final int IDLE_FACTOR = 50;

  private final Host host;
  private final Clock clock;
  private final ControllerRuntime controller;
  private final Config started;
  private final Map<Integer, DiskUse> disks = new ConcurrentHashMap<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// Null while this node does not lead.
  @GuardedBy("lock")
  private @Nullable Term term;

  /// The time during which this node leads. Guarded by the lock.
  private static final class Term {
    Tasks.@Nullable Task task;
    boolean isOver;
    boolean isHurried;

    /// What the requests that wait for the next round share; null if none waits.
    @Nullable Report wanted;
  }

  private static final class Report {
    @Nullable DescribeBalanceResponse response;
  }

  /// @param started this node's startup settings
  public Balancer(Host host, ControllerRuntime controller, Config started) {
    this.host = host;
    this.clock = host.clock();
    this.controller = controller;
    this.started = started;
  }

  /// Takes a report from a registered broker's heartbeat.
  public void report(int broker, DiskUse use) {
    disks.put(broker, use);
  }

  @Override
  public void onLeading(int epoch) {
    onNotLeading();
    lock.lock();
    try {
      Term begun = new Term();
      term = begun;
      // Planning may take seconds, which would block the carrier of a virtual thread.
      begun.task = host.tasks().startDedicated("balancer", () -> run(begun));
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void onNotLeading() {
    var _ = endTerm();
  }

  private Tasks.@Nullable Task endTerm() {
    lock.lock();
    try {
      Term ended = term;
      term = null;
      disks.clear();
      if (ended == null) {
        return null;
      }
      ended.isOver = true;
      changed.signalAll();
      return ended.task;
    } finally {
      lock.unlock();
    }
  }

  /// Begins the next round soon, because an operator has given an order.
  public void hurry() {
    lock.lock();
    try {
      if (term != null) {
        term.isHurried = true;
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits for the next round, and describes it.
  public DescribeBalanceResponse describe(Deadline deadline)
      throws CommandFailedException, InterruptedException {
    lock.lock();
    try {
      Term current = term;
      if (current == null) {
        throw notController();
      }
      Report report = Objects.requireNonNullElseGet(current.wanted, Report::new);
      current.wanted = report;
      hurry();
      while (report.response == null) {
        if (current.isOver) {
          throw notController();
        }
        if (clock.isPast(deadline)) {
          throw new CommandFailedException(
              ErrorCode.REQUEST_TIMED_OUT, "The balancer is still planning");
        }
        clock.await(lock, changed, deadline);
      }
      return report.response;
    } finally {
      lock.unlock();
    }
  }

  private static CommandFailedException notController() {
    return new CommandFailedException(
        ErrorCode.NOT_CONTROLLER, "This node is not the active controller");
  }

  private void run(Term own) throws InterruptedException {
    BalanceRounds rounds = new BalanceRounds(clock, controller, started, disks);
    Deadline earliest = clock.deadlineIn(Duration.ZERO);
    Deadline latest = clock.deadlineIn(IDLE_PAUSE);
    while (awaitRound(own, earliest, latest)) {
      Report report = takeWanted(own);
      long begin = clock.nanos();
      BalanceRounds.Result result = rounds.run(report != null);
      Duration took = Duration.ofNanos(clock.nanos() - begin);
      if (report != null) {
        deliver(report, result.report());
      }
      earliest = clock.deadlineIn(took);
      latest =
          clock.deadlineIn(
              result.isBusy()
                  ? BUSY_PAUSE.plus(took.multipliedBy(BUSY_FACTOR))
                  : IDLE_PAUSE.plus(took.multipliedBy(IDLE_FACTOR)));
    }
  }

  /// Returns false when the term is over.
  private boolean awaitRound(Term own, Deadline earliest, Deadline latest)
      throws InterruptedException {
    lock.lock();
    try {
      while (!own.isOver && !clock.isPast(own.isHurried ? earliest : latest)) {
        clock.await(lock, changed, own.isHurried ? earliest : latest);
      }
      return !own.isOver;
    } finally {
      lock.unlock();
    }
  }

  private @Nullable Report takeWanted(Term own) {
    lock.lock();
    try {
      Report wanted = own.wanted;
      own.wanted = null;
      own.isHurried = false;
      return wanted;
    } finally {
      lock.unlock();
    }
  }

  private void deliver(Report report, @Nullable DescribeBalanceResponse response) {
    lock.lock();
    try {
      report.response = response;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() throws IOException {
    Tasks.Task task = endTerm();
    if (task != null) {
      task.cancel();
      task.joinOnClose();
    }
  }
}
