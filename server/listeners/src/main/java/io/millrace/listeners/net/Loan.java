package io.millrace.listeners.net;

import io.millrace.host.Poller;
import io.millrace.listeners.request.FlushGroup;
import io.millrace.listeners.request.Reply;
import io.millrace.protocol.message.ApiKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// The time for which a [SharedReader] serves a connection, while the connection's own task waits.
/// It ends at anything but a plain produce request: another API, a large request, a quota, a client
/// that does not read, a reply that is late, an error, or requests that take long, as those with
/// much to decompress do.
final class Loan extends SharedReader.Member {
  private static final int CLIENT_ID_POSITION = 8;
  private static final short FIRST_FLEXIBLE_VERSION = 9;

  /// All connections of a reader wait for each turn. A single slow one may only have been
  /// preempted.
  private static final Duration SLOW_TURN = Duration.ofMillis(2);

  private static final int MAX_SLOW_TURNS = 4;

  /// The connection's handling of requests.
  interface Requests {
    /// Handles a request. Returns false if the connection must close.
    boolean answer(ByteBuffer frame) throws IOException, InterruptedException;

    /// Whether the connection is neither closed nor paused.
    boolean isOpenForRequests();
  }

  private record Held(ResponseSlot slot, Reply reply, long heapBytes) {}

  private final SharedReader reader;
  private final Poller.Source source;
  private final FrameReader frames;
  private final ResponseQueue responses;
  private final FlushGroup flushes;
  private final Requests requests;
  private final ArrayDeque<Held> held = new ArrayDeque<>();
  private final Semaphore returned = new Semaphore(0);
  private final Runnable onReady = this::signal;

  private Poller.@Nullable Watch watch;
  private boolean isBlocking;
  private boolean goesOn = true;
  private long requestCount;
  private int slowTurns;
  private long heldBytes;
  private volatile boolean hasReplies;
  private @Nullable Throwable failure;

  Loan(
      SharedReader reader,
      Poller.Source source,
      FrameReader frames,
      ResponseQueue responses,
      FlushGroup flushes,
      Requests requests) {
    this.reader = reader;
    this.source = source;
    this.frames = frames;
    this.responses = responses;
    this.flushes = flushes;
    this.requests = requests;
  }

  /// Whether a request produces outside a transaction. Within one, it may wait for the coordinator.
  static boolean suits(ByteBuffer frame) {
    if (frame.limit() < CLIENT_ID_POSITION + Short.BYTES
        || frame.getShort(0) != ApiKey.PRODUCE.id()) {
      return false;
    }
    int next = CLIENT_ID_POSITION + Short.BYTES + Math.max(0, frame.getShort(CLIENT_ID_POSITION));
    // A null string, after a header without tags if the version has tags.
    int noTransaction = frame.getShort(2) < FIRST_FLEXIBLE_VERSION ? -1 : 0;
    return next + Short.BYTES <= frame.limit() && frame.getShort(next) == noTransaction;
  }

  /// Waits until the loan has ended, and throws what the shared reader has caught. Returns false if
  /// the connection must close.
  boolean run() throws IOException, InterruptedException {
    signal();
    returned.acquireUninterruptibly();
    try {
      switch (failure) {
        case null -> resumeBlocking();
        case IOException e -> throw e;
        case InterruptedException e -> throw e;
        case RuntimeException e -> throw e;
        default -> throw (Error) failure;
      }
      return goesOn;
    } finally {
      held.forEach(each -> each.reply().abandon());
    }
  }

  long requestCount() {
    return requestCount;
  }

  /// Whether the last turns with requests were all slow.
  boolean isTooSlow() {
    return slowTurns >= MAX_SLOW_TURNS;
  }

  /// Has the shared reader look at the connection. Any task may call this.
  void signal() {
    reader.signal(this);
  }

  /// Keeps a reply for the shared reader to send. If that is not possible, it returns false after
  /// [#stepAside].
  boolean tryHold(ResponseSlot slot, Reply reply) throws IOException, InterruptedException {
    if (isBlocking || reply.endsConnection()) {
      stepAside();
      return false;
    }
    if (!(reply instanceof Reply.Silent)) {
      long bytes = reply instanceof Reply.Later(Reply.Answer answer) ? answer.heapBytes() : 0;
      held.add(new Held(slot, reply, bytes));
      heldBytes += bytes;
    }
    return true;
  }

  /// Makes the calling task that of this connection alone, for the rest of its request.
  void stepAside() throws IOException, InterruptedException {
    reader.stepAside(this);
    endWatch();
    resumeBlocking();
  }

  private void resumeBlocking() throws IOException, InterruptedException {
    if (isBlocking) {
      return;
    }
    isBlocking = true;
    flushes.handOver();
    responses.writer().resumeBlocking(source);
    for (Held next = held.poll(); next != null; next = held.poll()) {
      goesOn &=
          next.reply() instanceof Reply.Later(Reply.Answer answer)
              ? responses.sendLater(next.slot(), answer)
              : responses.send(next.slot(), ((Reply.Now) next.reply()).response());
    }
  }

  @Override
  Poller.@Nullable Watch watch(Poller poller, Runnable onReadable) {
    try {
      watch = source.watch(poller, onReadable);
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      failure = e;
    }
    return watch;
  }

  @Override
  boolean serve(boolean isReadable) {
    try {
      return requests.isOpenForRequests()
          && sendReady()
          && (isReadable ? read() && sendReady() : !isOverdue());
    } catch (IOException | InterruptedException | RuntimeException | Error e) {
      failure = e;
      return false;
    }
  }

  private boolean read() throws IOException, InterruptedException {
    long began = reader.nanos();
    long requestsBefore = requestCount;
    int count;
    do {
      count = frames.readAvailable();
      for (ByteBuffer frame = frames.poll(); frame != null; frame = frames.poll()) {
        if (!suits(frame)
            || !requests.isOpenForRequests()
            || responses.isFull(held.size(), heldBytes)) {
          frames.unread(frame);
          return false;
        }
        requestCount++;
        boolean isAnswered = requests.answer(frame);
        goesOn &= isAnswered;
        if (!goesOn || isBlocking) {
          return false;
        }
      }
    } while (count > 0 && frames.hasBufferedInput());
    if (requestCount > requestsBefore) {
      slowTurns = reader.nanos() - began > SLOW_TURN.toNanos() ? slowTurns + 1 : 0;
    }
    return count >= 0 && !isTooSlow() && frames.tryPause();
  }

  /// Sends the responses that are ready with one write. Returns false if the others need a task.
  private boolean sendReady() throws IOException, InterruptedException {
    ResponseWriter writer = responses.writer();
    while (!held.isEmpty()) {
      Reply reply = held.element().reply();
      if (reply instanceof Reply.Later(Reply.Answer answer) && !answer.isReadyOrNotifies(onReady)) {
        break;
      }
      heldBytes -= held.element().heapBytes();
      writer.add(
          held.remove().slot(),
          reply instanceof Reply.Later(Reply.Answer answer)
              ? answer.await()
              : ((Reply.Now) reply).response());
    }
    writer.flush();
    hasReplies = !held.isEmpty();
    return !source.hasUnsent();
  }

  @Override
  void flush() {
    flushes.handOver();
  }

  @Override
  boolean isOverdue() {
    return hasReplies()
        && held.element().reply() instanceof Reply.Later(Reply.Answer answer)
        && answer.needsTask();
  }

  @Override
  boolean hasReplies() {
    return hasReplies;
  }

  @Override
  void giveBack() {
    endWatch();
    returned.release();
  }

  private void endWatch() {
    if (watch != null) {
      watch.end();
    }
  }
}
