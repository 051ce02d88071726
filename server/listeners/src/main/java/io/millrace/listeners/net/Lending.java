package io.millrace.listeners.net;

import io.millrace.host.Net;
import io.millrace.host.Poller;
import io.millrace.listeners.request.FlushGroup;
import io.millrace.listeners.request.Reply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when a connection is lent to a [SharedReader]. One whose loans end soon, because it
/// mixes its requests, is lent less and less often.
///
/// Used by the task that reads the connection, except for [#signal].
final class Lending {
  private static final Logger LOG = LoggerFactory.getLogger(Lending.class);

  /// A loan of fewer requests costs more than it saves.
  private static final int WORTHWHILE_REQUESTS = 16;

  private static final int MAX_STREAK = 256;

  /// How long a request waits for the earlier responses, which a loan cannot take over.
  private static final Duration DRAIN = Duration.ofMillis(50);

  private final SharedReaders readers;
  private final Net.Connection socket;
  private final FrameReader frames;
  private final ResponseQueue responses;
  private final FlushGroup flushes = new FlushGroup();

  /// The suitable requests in a row that the connection's own task has handled, and how many a loan
  /// needs.
  private int streak;

  private int neededStreak;
  private volatile @Nullable Loan loan;

  Lending(
      SharedReaders readers, Net.Connection socket, FrameReader frames, ResponseQueue responses) {
    this.readers = readers;
    this.socket = socket;
    this.frames = frames;
    this.responses = responses;
  }

  FlushGroup flushes() {
    return flushes;
  }

  /// Handles a request on the calling task, or waits while a shared reader handles it and those
  /// after it. Returns false if the connection must close.
  boolean serve(ByteBuffer frame, Loan.Requests requests) throws IOException, InterruptedException {
    streak = frames.isInPlace() && Loan.suits(frame) ? streak + 1 : 0;
    Loan next =
        streak > neededStreak && responses.owedCount() < streak
            ? tryLend(requests, frame.remaining())
            : null;
    if (next == null) {
      return requests.answer(frame);
    }
    frames.unread(frame);
    loan = next;
    try {
      return next.run();
    } finally {
      loan = null;
      restart(next.requestCount() >= WORTHWHILE_REQUESTS);
      neededStreak = next.isTooSlow() ? MAX_STREAK : neededStreak;
    }
  }

  private @Nullable Loan tryLend(Loan.Requests requests, int requestBytes)
      throws InterruptedException {
    Poller.Source source = socket.pollable().orElse(null);
    try {
      if (source != null && responses.drainWithin(DRAIN)) {
        return new Loan(
            readers.choose(source, requestBytes), source, frames, responses, flushes, requests);
      }
    } catch (IOException e) {
      LOG.debug("No shared reader can be started for {}", socket.remote(), e);
    }
    restart(false);
    return null;
  }

  private void restart(boolean wasWorthwhile) {
    streak = 0;
    neededStreak = wasWorthwhile ? 1 : Math.min(2 * neededStreak + 1, MAX_STREAK);
  }

  /// Returns whether a shared reader will send this reply. If not, the calling task may wait.
  boolean tryHold(ResponseSlot slot, Reply reply) throws IOException, InterruptedException {
    Loan running = loan;
    if (running != null && running.tryHold(slot, reply)) {
      return true;
    }
    flushes.handOver();
    return false;
  }

  /// Lets the calling task wait without delaying other connections or earlier requests.
  void beforeWaiting() throws IOException, InterruptedException {
    Loan running = loan;
    if (running != null) {
      running.stepAside();
    }
  }

  /// Whether the current request takes no [RequestMemory].
  boolean isInReadBuffer() {
    return frames.isInPlace();
  }

  /// Whether the reading task has nothing to do but wait for the current reply.
  boolean isAlone() {
    return frames.isDrained() && responses.isIdle();
  }

  /// Whether a shared reader has replies to send. Any task may call this.
  boolean hasReplies() {
    Loan running = loan;
    return running != null && running.hasReplies();
  }

  /// Tells a shared reader that the connection is closed.
  void signal() {
    Loan running = loan;
    if (running != null) {
      running.signal();
    }
  }
}
