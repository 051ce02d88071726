package io.millrace.listeners.net;

import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Poller;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// One task that serves the producers of many connections. A pass takes all requests that have
/// arrived, so that they share a round of the flusher, and sends all responses that are ready.
///
/// Handlers are plain code, and may wait. If one does, its task keeps only that connection, and a
/// new task takes over the others ([#replace]). So the fields without a lock belong to the task
/// that leads, and it does not touch them during a turn.
final class SharedReader {
  /// How often waiting replies are checked for their timeouts.
  private static final Duration REVIEW = Duration.ofMillis(50);

  /// A long pass wakes the flusher after this many connections.
  private static final int MAX_UNFLUSHED = 64;

  /// While this many replaced tasks still wait, all connections go back to their own tasks. If a
  /// disk hangs, each would otherwise stall the others in its turn, and keep a thread.
  private static final int MAX_REPLACED = 2;

  /// A connection, for as long as this reader serves it.
  abstract static class Member {
    private final AtomicBoolean isSignalled = new AtomicBoolean();
    private Poller.@Nullable Watch watch;
    private boolean isGone;
    private boolean isDue;
    private boolean isReadable;
    private boolean isWaiting;

    /// Returns null if the connection cannot be watched.
    abstract Poller.@Nullable Watch watch(Poller poller, Runnable onReadable);

    /// Sends the responses that are ready, and handles the requests that have arrived. Returns
    /// false if the connection's own task has to continue.
    abstract boolean serve(boolean isReadable);

    /// Starts the flushes that its requests have deferred.
    abstract void flush();

    /// Whether a reply has to be waited for by a task of its own.
    abstract boolean isOverdue();

    abstract boolean hasReplies();

    /// Ends the watch, and lets the connection's own task continue.
    abstract void giveBack();
  }

  private final Host host;
  private final String name;
  private final Poller poller;
  private final Runnable onBusy;
  private final Queue<Member> signalled = new ConcurrentLinkedQueue<>();
  private final AtomicInteger load = new AtomicInteger();
  private final AtomicInteger replaced = new AtomicInteger();

  /// Odd during the turn of a connection.
  private final AtomicLong turn = new AtomicLong();

  private final AtomicBoolean isAsleep = new AtomicBoolean();
  private final Semaphore ended = new Semaphore(0);
  private volatile boolean isStopped;

  /// The connections that may have replies. Reviews skip the others, which may be thousands.
  private final List<Member> waiting = new ArrayList<>();

  private final ArrayDeque<Member> due = new ArrayDeque<>();
  private final List<Member> unflushed = new ArrayList<>();
  private Deadline review = Deadline.NEVER;
  private volatile @Nullable Member current;

  /// @param onBusy is called when a turn has begun
  SharedReader(Host host, String name, Poller poller, Runnable onBusy) {
    this.host = host;
    this.name = name;
    this.poller = poller;
    this.onBusy = onBusy;
    host.tasks().startDedicated(name, this::lead);
  }

  long nanos() {
    return host.clock().nanos();
  }

  /// The number of its connections.
  int load() {
    return load.get();
  }

  /// Counts a connection that will join with its first [#signal].
  void reserve() {
    load.incrementAndGet();
  }

  /// Gives a connection a turn soon. Any task may call this.
  void signal(Member member) {
    if (member.isSignalled.compareAndSet(false, true)) {
      signalled.add(member);
      if (isAsleep.get() && isAsleep.compareAndSet(true, false)) {
        poller.wake();
      }
    }
  }

  /// Changes when a turn begins or ends.
  long turn() {
    return turn.get();
  }

  /// Starts a new task for the other connections, if that turn is still in progress.
  void replace(long stalledTurn) {
    if (stalledTurn % 2 == 1 && turn.compareAndSet(stalledTurn, stalledTurn + 1)) {
      replaced.incrementAndGet();
      host.tasks()
          .startDedicated(
              name,
              () -> {
                remove(Objects.requireNonNull(current));
                lead();
              });
    }
  }

  /// Lets the calling task wait in the turn of this connection.
  void stepAside(Member member) {
    long now = turn.get();
    if (member.equals(current)) {
      replace(now);
    }
  }

  private void lead() throws IOException {
    while (!isStopped) {

      for (Member next = due.poll(); next != null; next = due.poll()) {
        if (!next.isGone && !takeTurn(next)) {
          return;
        }
      }
      flush();
      awaitWork();
    }
    poller.close();
    ended.release();
  }

  /// Returns false if another task leads by now.
  private boolean takeTurn(Member member) {
    boolean isReadable = member.isReadable;
    member.isDue = false;
    member.isReadable = false;
    current = member;
    long own = turn.incrementAndGet();
    onBusy.run();
    boolean stays = replaced.get() < MAX_REPLACED && member.serve(isReadable);
    if (!turn.compareAndSet(own, own + 1)) {
      replaced.decrementAndGet();
      member.giveBack();
      return false;
    }
    if (!stays) {
      remove(member);
      member.giveBack();
      return true;
    }
    if (!member.isWaiting && member.hasReplies()) {
      member.isWaiting = true;
      waiting.add(member);
    }
    if (isReadable && unflushed.add(member) && unflushed.size() >= MAX_UNFLUSHED) {
      flush();
    }
    return true;
  }

  private void flush() {
    if (!unflushed.isEmpty() && review.isNever()) {
      review = host.clock().deadlineIn(REVIEW);
    }
    unflushed.forEach(Member::flush);
    unflushed.clear();
  }

  private void awaitWork() throws IOException {
    if (host.clock().isPast(review)) {
      reviewReplies();
    }
    isAsleep.set(true);
    poller.poll(signalled.isEmpty() ? review : host.clock().deadlineIn(Duration.ZERO));
    isAsleep.set(false);
    for (Member next = signalled.poll(); next != null; next = signalled.poll()) {
      next.isSignalled.set(false);
      if (next.watch != null) {
        schedule(next);
      } else if (!next.isGone) {
        admit(next);
      }
    }
  }

  private void admit(Member member) {
    Runnable onReadable =
        () -> {
          member.isReadable = true;
          schedule(member);
        };
    member.watch = member.watch(poller, onReadable);
    if (member.watch == null) {
      remove(member);
      member.giveBack();
    } else {
      onReadable.run();
    }
  }

  private void schedule(Member member) {
    if (!member.isDue) {
      member.isDue = true;
      due.add(member);
    }
  }

  private void reviewReplies() {
    for (Member each : waiting) {
      if (!each.isGone && each.isOverdue()) {
        remove(each);
        each.giveBack();
      }
      each.isWaiting = !each.isGone && each.hasReplies();
    }
    waiting.removeIf(each -> !each.isWaiting);
    review = waiting.isEmpty() ? Deadline.NEVER : host.clock().deadlineIn(REVIEW);
  }

  private void remove(Member member) {
    member.isGone = true;
    load.decrementAndGet();
    if (member.watch != null) {
      member.watch.end();
    }
  }

  /// Ends the task. All connections must have left.
  void stop() throws InterruptedException {
    isStopped = true;
    poller.wake();
    ended.acquire();
  }
}
