package io.millrace.coordinator;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.metadata.ImageDelta;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a machine without a real log: decisions commit at once, and the test advances time.
///
/// [#log] holds everything written, so that another machine can be built from it ([#replay]).
public final class TestShard<M extends Machine> implements Commands<M> {
  private final MachineFactory<M> factory;
  private final List<Entry> log = new ArrayList<>();
  private final List<Tasks.Body> followUps = new ArrayList<>();
  private final List<Answer<?>> given = new ArrayList<>();
  private final TreeMap<String, Timer<M>> timers = new TreeMap<>();
  private final List<Supplier<Command<M, ?>>> computations = new ArrayList<>();
  private M machine;
  private long wallMs = 1_700_000_000_000L;
  private long nanos = 1_000_000_000L;

  /// Stands in for `max.message.bytes` of the internal topic.
  public int maxBatchBytes = 1024 * 1024;

  /// Whether computations keep running while time passes, until the test ends them
  /// ([#finishComputations]).
  public boolean holdsComputations;

  public final StateBudget budget = new StateBudget();

  /// What [#replay] reports to [Machine#onLoss].
  public long lossEnd;

  private boolean isDeciding;

  /// How often a decision was refused because it did not fit.
  private int refusals;

  /// A log entry: a record or a transaction marker.
  public record Entry(
      @Nullable StateRecord record,
      Machine.Provenance provenance,
      Machine.@Nullable EndMarker marker) {}

  private record Timer<M extends Machine>(long atNanos, Command<M, ?> command) {}

  public TestShard(MachineFactory<M> factory) {
    this.factory = factory;
    this.machine = newMachine();
    machine.begin(now());
  }

  private M newMachine() {
    return factory.create(
        new MachineFactory.Context<>(
            0,
            new Timers<>() {
              @Override
              public <A> void set(String name, Duration delay, Command<M, A> command) {
                ensureNotDeciding("sets the timer " + name);
                timers.put(name, new Timer<>(nanos + delay.toNanos(), command));
              }

              @Override
              public void cancel(String name) {
                ensureNotDeciding("cancels the timer " + name);
                timers.remove(name);
              }
            },
            this::open,
            computation -> {
              ensureNotDeciding("starts a computation");
              computations.add(computation);
            },
            new BatchLimit(() -> maxBatchBytes),
            this,
            budget));
  }

  private <A> Answer<A> open() {
    return new Answer<>(
        new StoppedClock(),
        null,
        answer -> {
          ensureNotDeciding("completes an answer");
          given.add(answer);
        });
  }

  /// Deciding must have no side effects; see [Machine].
  private void ensureNotDeciding(String what) {
    if (isDeciding) {
      throw new AssertionError("a command " + what + " while it is decided");
    }
  }

  private <A> Decision<A> decide(Command<M, A> command) {
    isDeciding = true;
    try {
      return command.decide(machine, now());
    } finally {
      isDeciding = false;
    }
  }

  public M machine() {
    return machine;
  }

  public Now now() {
    return new Now(wallMs, nanos);
  }

  public List<Entry> log() {
    return log;
  }

  /// The names of the timers that are set.
  public List<String> timers() {
    return List.copyOf(timers.keySet());
  }

  public int refusals() {
    return refusals;
  }

  /// Decides a command and applies its records. If they do not fit, the answer fails; see [#error].
  @Override
  public <A> Answer<A> submit(Command<M, A> command) {
    Decision<A> decision = decide(command);
    BatchLimit limit = new BatchLimit(() -> maxBatchBytes);
    if (!decision.atomicParts().stream().allMatch(limit::fits)) {
      refusals++;
      Answer<A> refused = open();
      refused.fail(new CoordinatorException(ErrorCode.MESSAGE_TOO_LARGE, "refused"));
      return refused;
    }
    for (StateRecord record : decision.records()) {
      Machine.Provenance provenance =
          new Machine.Provenance(log.size(), decision.producerId(), decision.producerEpoch());
      log.add(new Entry(record, provenance, null));
      machine.apply(record, provenance);
    }
    Machine.EndMarker marker = decision.marker();
    if (marker != null) {
      long offset = log.size();
      log.add(new Entry(null, new Machine.Provenance(offset, -1, (short) -1), marker));
      machine.applyMarker(marker, offset);
    }
    decision.change();
    budget.add(machine.heapBytes() - budget.usedBytes());
    Tasks.Body followUp = decision.followUp();
    if (followUp != null) {
      followUps.add(followUp);
    }
    Answer<A> answer = decision.later();
    if (answer == null) {
      answer = open();
      A value = decision.value();
      if (value != null) {
        answer.complete(value);
      } else {
        given.add(answer);
      }
    }
    given.forEach(each -> each.settle(log.size()));
    given.clear();
    return answer;
  }

  /// Decides a command and discards the decision, as if it did not fit.
  ///
  /// @param maxBytes the batch limit that the command sees
  public void refuse(Command<M, ?> command, int maxBytes) {
    int before = maxBatchBytes;
    maxBatchBytes = maxBytes;
    try {
      decide(command);
    } finally {
      maxBatchBytes = before;
    }
  }

  /// Like [#submit], for an answer that completes at once.
  public <A> A ask(Command<M, A> command) {
    Answer<A> answer = submit(command);
    if (!answer.isReady()) {
      throw new AssertionError("the command was not answered at once");
    }
    return result(answer);
  }

  /// The value of a completed answer.
  public <A> A result(Answer<A> answer) {
    if (!answer.isReady()) {
      throw new AssertionError("the answer is still open");
    }
    try {
      return answer.await(Duration.ZERO);
    } catch (CoordinatorException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /// Why a command was refused; `NONE` if it was not.
  public ErrorCode error(Answer<?> answer) {
    try {
      if (answer.isReady()) {
        answer.await(Duration.ZERO);
      }
      return ErrorCode.NONE;
    } catch (CoordinatorException e) {
      return e.error();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  public void onMetadata(ImageDelta delta) {
    submit((m, now) -> m.onMetadata(delta, now));
  }

  /// The number of running computations.
  public int computationCount() {
    return computations.size();
  }

  /// The result of the oldest computation, which stays pending.
  public Command<M, ?> computed() {
    return computations.getFirst().get();
  }

  /// Finishes the running computations and submits their results.
  public void finishComputations() {
    List<Supplier<Command<M, ?>>> finished = List.copyOf(computations);
    computations.clear();
    finished.forEach(computation -> submit(computation.get()));
  }

  /// Lets time pass: computations end, and timers fire in the order of their times.
  public void advance(Duration duration) {
    long end = nanos + duration.toNanos();
    while (true) {
      if (!holdsComputations) {
        finishComputations();
      }
      Map.Entry<String, Timer<M>> due = null;
      for (Map.Entry<String, Timer<M>> entry : timers.entrySet()) {
        long at = entry.getValue().atNanos();
        if (at <= end && (due == null || at < due.getValue().atNanos())) {
          due = entry;
        }
      }
      if (due == null) {
        break;
      }
      Timer<M> timer = due.getValue();
      timers.remove(due.getKey());
      moveTo(Math.max(nanos, timer.atNanos()));
      int before = refusals;
      submit(timer.command());
      if (refusals > before) {
        timers.putIfAbsent(
            due.getKey(), new Timer<>(nanos + Duration.ofSeconds(10).toNanos(), timer.command()));
      }
    }
    moveTo(end);
  }

  private void moveTo(long newNanos) {
    wallMs += (newNanos - nanos) / 1_000_000;
    nanos = newNanos;
  }

  /// Takes the follow-ups that decisions scheduled for after the commit; the test may run them.
  public List<Tasks.Body> takeFollowUps() {
    List<Tasks.Body> taken = List.copyOf(followUps);
    followUps.clear();
    return taken;
  }

  /// Builds a machine from the log alone, without beginning it.
  public M replay() {
    TreeMap<String, Timer<M>> saved = new TreeMap<>(timers);
    M copy = newMachine();
    copy.onLoss(lossEnd);
    for (Entry entry : log) {
      StateRecord record = entry.record();
      Machine.EndMarker marker = entry.marker();
      if (record != null) {
        copy.apply(record, entry.provenance());
      } else if (marker != null) {
        copy.applyMarker(marker, entry.provenance().offset());
      }
    }
    timers.clear();
    timers.putAll(saved);
    return copy;
  }

  /// Drops the log entries from `from` (inclusive) to `to` (exclusive).
  public void lose(int from, int to) {
    for (int i = from; i < to; i++) {
      log.set(i, new Entry(null, log.get(i).provenance(), null));
    }
  }

  /// As after a change of leadership: the soft state is gone, the hard state comes from the log.
  public void reload() {
    timers.clear();
    computations.clear();
    machine = replay();
    machine.begin(now());
    budget.add(machine.heapBytes() - budget.usedBytes());
    budget.noteLoaded();
  }

  /// Nothing here waits.
  private final class StoppedClock implements Clock {
    @Override
    public long wallMs() {
      return wallMs;
    }

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public void sleep(Duration duration) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean await(Lock lock, Condition condition, Deadline deadline) {
      throw new UnsupportedOperationException();
    }
  }
}
