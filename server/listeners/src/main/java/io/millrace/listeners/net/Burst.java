package io.millrace.listeners.net;

import io.millrace.listeners.request.FlushGroup;
import io.millrace.listeners.request.Reply;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.Predicate;

/// Requests that write to logs and have arrived together. They share one flush. If nothing more is
/// arriving, the reading task runs the flush itself, and sends the responses that wait for nothing
/// else with one write. Waking the flusher and the writing task costs more processor time than the
/// requests do. Requests that arrive meanwhile wait in the socket, and form the next burst.
///
/// A burst begins with a request that defers a flush. Other requests are answered one by one.
///
/// Used by the reading task only.
final class Burst {
  private final FrameReader frames;
  private final ResponseQueue responses;
  private final TaskKind kind;
  private final FlushGroup flushes = new FlushGroup();
  private final ArrayDeque<Held> held = new ArrayDeque<>();

  /// A reply that waits for the end of the burst.
  interface Held {
    /// Passes the reply to the [ResponseQueue]. Returns false if the connection must close.
    boolean send() throws IOException, InterruptedException;

    Reply reply();
  }

  Burst(FrameReader frames, ResponseQueue responses, TaskKind kind) {
    this.frames = frames;
    this.responses = responses;
    this.kind = kind;
  }

  FlushGroup flushes() {
    return flushes;
  }

  /// Whether replies have to wait for [#end].
  boolean isOpen() {
    return !flushes.isEmpty() || !held.isEmpty();
  }

  void hold(Held reply) {
    held.add(reply);
  }

  /// Whether the next request may join: it has arrived whole, and is of the same API. A request of
  /// another API might wait for the very records that are not flushed yet.
  boolean takesNext(short apiId) {
    return isOpen() && held.size() < ResponseQueue.MAX_OWED && frames.hasArrived(apiId);
  }

  /// Whether the reading task has nothing to do but wait for the current reply.
  boolean isAlone() {
    return frames.isDrained() && responses.isIdle();
  }

  /// Flushes the logs and passes the replies on. Returns false if the connection must close.
  boolean end() throws IOException, InterruptedException {
    if (!isOpen()) {
      return true;
    }
    // A virtual thread would block its carrier on the disk.
    boolean mayFlush = kind == TaskKind.DEDICATED && frames.isDrained();
    if (mayFlush && countHeld(Reply.Answer::awaitsOtherNodes) == 0) {
      flushes.run();
      return sendHeld();
    }
    if (mayFlush && countHeld(Reply.Answer::awaitsOtherNodes) == held.size()) {
      // The writing task gets the replies first: if the disk hangs, it can still notify the client
      // of a new leader.
      boolean goOn = sendHeld();
      flushes.run();
      return goOn;
    }
    flushes.handOver();
    return sendHeld();
  }

  /// Counts the unfinished replies that pass a test.
  private int countHeld(Predicate<Reply.Answer> test) {
    int count = 0;
    for (Held each : held) {
      if (each.reply() instanceof Reply.Later(Reply.Answer answer) && test.test(answer)) {
        count++;
      }
    }
    return count;
  }

  private boolean sendHeld() throws IOException, InterruptedException {
    boolean isSeveral = held.size() > 1;
    if (isSeveral) {
      responses.cork();
    }
    boolean goOn = true;
    while (goOn && !held.isEmpty()) {
      goOn = held.remove().send();
    }
    if (isSeveral) {
      responses.uncork();
    }
    return goOn;
  }

  /// Ends a burst whose connection is gone. Its records are still flushed.
  void abandon() {
    flushes.handOver();
    responses.dropCorked();
    while (!held.isEmpty()) {
      switch (held.remove().reply()) {
        case Reply.Now now -> now.response().close();
        case Reply.Later later -> later.answer().abandon();
        case Reply.Silent _, Reply.Close _ -> {}
      }
    }
  }
}
