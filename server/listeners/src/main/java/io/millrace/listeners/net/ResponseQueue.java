package io.millrace.listeners.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.BrokenStateError;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.listeners.request.Reply;
import io.millrace.protocol.ApiMessage;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The outstanding replies of a connection, sent in the order of its requests.
///
/// While no reply is outstanding, the reading task writes a finished response itself. The first
/// reply that has to be waited for starts a writing task, which then waits for and writes all
/// replies until none is left. At most [#MAX_OWED] replies may be outstanding. Then the reading
/// task waits, and the client has to read its responses before it is read from again.
///
/// The queue closes all responses, sent or not.
final class ResponseQueue {
  private static final Logger LOG = LoggerFactory.getLogger(ResponseQueue.class);

  static final int MAX_OWED = 256;

  private static final int MAX_PER_WRITE = 16;

  /// The heap that outstanding replies may take, or less on a node with many connections. The
  /// reading task waits once they exceed it.
  static final long MAX_OWED_BYTES = 1 << 20;

  private final Net.Connection socket;
  private final Host host;
  private volatile TaskKind tasks;
  private volatile SendBuffers buffers;
  private final Runnable onFailure;
  private Runnable beforeWaitingForRoom = () -> {};
  private final ResponseWriter writer;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private final ArrayDeque<Owed> owed = new ArrayDeque<>();

  @GuardedBy("lock")
  private boolean writerStarted;

  @GuardedBy("lock")
  private boolean abandoned;

  @GuardedBy("lock")
  private long owedBytes;

  @GuardedBy("lock")
  private boolean isDraining;

  /// `onFailure` closes the connection when its responses cannot be sent.
  ResponseQueue(
      Net.Connection socket, Host host, TaskKind tasks, SendBuffers buffers, Runnable onFailure) {
    this.socket = socket;
    this.host = host;
    this.tasks = tasks;
    this.buffers = buffers;
    this.onFailure = onFailure;
    this.writer = new ResponseWriter(socket, host.clock(), buffers);
  }

  /// Sets what the reading task does before it waits for the client's earlier replies.
  void beforeWaitingForRoom(Runnable action) {
    beforeWaitingForRoom = action;
  }

  /// Sends a finished response in request order. Returns false if the connection is closed.
  ///
  /// @throws UnsendableException if the response cannot be encoded; another may be sent in its
  ///   place
  boolean send(ResponseSlot slot, ApiMessage response) throws IOException, InterruptedException {
    if (isIdle()) {
      // Only the reading task, which runs this, adds replies. So no other task is writing now.
      writer.write(slot, response);
      return true;
    }
    Finished finished = new Finished(ResponseWriter.encode(slot, response));
    lock.lock();
    try {
      return enqueue(finished);
    } finally {
      lock.unlock();
    }
  }

  /// Sends a response in request order once it is ready. Returns false if the connection is closed.
  boolean sendLater(ResponseSlot slot, Reply.Answer answer) throws InterruptedException {
    return sendLater(slot, answer, 0);
  }

  /// @param requestBytes the heap of the request, which the reply may keep
  boolean sendLater(ResponseSlot slot, Reply.Answer answer, long requestBytes)
      throws InterruptedException {
    lock.lock();
    try {
      return enqueue(new Awaited(slot, answer, Math.max(answer.heapBytes(), requestBytes)));
    } finally {
      lock.unlock();
    }
  }

  /// The writer. The reading task may write with it while no reply is outstanding.
  ResponseWriter writer() {
    return writer;
  }

  int owedCount() {
    lock.lock();
    try {
      return owed.size();
    } finally {
      lock.unlock();
    }
  }

  /// Returns whether the queue has become idle in time.
  boolean drainWithin(Duration time) throws InterruptedException {
    drain(host.clock().deadlineIn(time));
    return isIdle();
  }

  /// Waits until no reply is outstanding.
  void drain() throws InterruptedException {
    drain(Deadline.NEVER);
  }

  private void drain(Deadline deadline) throws InterruptedException {
    lock.lock();
    try {
      isDraining = true;
      while (!owed.isEmpty() && !abandoned && !host.clock().isPast(deadline)) {
        host.clock().await(lock, changed, deadline);
      }
      isDraining = false;
    } finally {
      lock.unlock();
    }
  }

  /// Drops all outstanding replies.
  void abandon() {
    lock.lock();
    try {
      if (abandoned) {
        return;
      }
      abandoned = true;
      owed.forEach(Owed::abandon);
      count(-owedBytes);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// The time since the last response was sent, if none is outstanding.
  long restNanos(long now) {
    return isIdle() ? writer.restNanos(now) : 0;
  }

  /// Whether no reply is outstanding and the connection is open.
  boolean isIdle() {
    lock.lock();
    try {
      return owed.isEmpty() && !abandoned;
    } finally {
      lock.unlock();
    }
  }

  /// Whether the client has read nothing of a response for longer than `stallNanos`, or
  /// `maxIdleNanos` if the response has records.
  boolean isStalled(long now, long stallNanos, long maxIdleNanos) {
    return writer.isStalled(now, stallNanos, maxIdleNanos);
  }

  @GuardedBy("lock")
  private boolean enqueue(Owed reply) throws InterruptedException {
    boolean isOwed = false;
    SendBuffers counted = buffers;
    counted.addOwed(reply.heapBytes()); // It takes its heap while it waits for room, too.
    try {
      while (isFull(owed.size(), owedBytes) && !abandoned) {
        beforeWaitingForRoom.run();
        changed.await();
      }
      isOwed = !abandoned && owed.add(reply);
    } finally {
      counted.addOwed(-reply.heapBytes());
      if (!isOwed) {
        reply.abandon();
      }
    }
    if (!isOwed) {
      return false;
    }
    count(reply.heapBytes());
    if (!writerStarted) {
      writerStarted = true;
      startWriter();
    } else {
      changed.signalAll();
    }
    return true;
  }

  @GuardedBy("lock")
  private void count(long bytes) {
    owedBytes += bytes;
    buffers.addOwed(bytes);
  }

  /// Whether a connection with so many outstanding replies has to wait with its next request.
  boolean isFull(int count, long heapBytes) {
    return count >= MAX_OWED || buffers.exceedsShare(heapBytes);
  }

  /// See [SendBuffers#hasRoomFor].
  boolean hasRoomFor(long heapBytes) {
    return buffers.hasRoomFor(heapBytes);
  }

  /// See [SendBuffers#hasRoomAtOnce].
  boolean hasRoomAtOnce() {
    return buffers.hasRoomAtOnce();
  }

  boolean isLarge(long heapBytes) {
    return heapBytes >= buffers.minLargeBytes();
  }

  /// Like [#hold], once there is room. Empty if there is none in time.
  Optional<Runnable> awaitRoom(long heapBytes, Duration timeout) throws InterruptedException {
    SendBuffers counted = buffers;
    return counted.awaitRoom(heapBytes, host.clock(), host.clock().deadlineIn(timeout))
        ? Optional.of(() -> counted.addOwed(-heapBytes))
        : Optional.empty();
  }

  /// Counts the heap of a request that is being handled, until the result is run.
  Runnable hold(long heapBytes) {
    SendBuffers counted = buffers;
    if (heapBytes < counted.minLargeBytes()) {
      return () -> {};
    }
    counted.addOwed(heapBytes);
    return () -> counted.addOwed(-heapBytes);
  }

  /// Has a platform thread write from the next response on.
  void dedicate(SendBuffers others) {
    lock.lock();
    try {
      buffers.addOwed(-owedBytes);
      buffers = others;
      others.addOwed(owedBytes);
    } finally {
      lock.unlock();
    }
    writer.use(others);
    tasks = TaskKind.DEDICATED;
  }

  private void startWriter() {
    TaskKind kind = tasks;
    kind.start(host.tasks(), "responses to " + socket.remote(), () -> writeAll(kind));
  }

  /// The writing task. It removes a reply from the queue only after sending it, so an empty queue
  /// means that no write is in progress.
  private void writeAll(TaskKind kind) throws InterruptedException {
    try {
      for (Owed next = first(); next != null; next = first()) {
        if (kind != tasks) {
          startWriter();
          return;
        }
        writeFrom(next);
      }

    } catch (IOException e) {
      LOG.debug("Cannot send responses to {}: {}", socket.remote(), e.toString());
      onFailure.run();
    } catch (BrokenStateError e) {
      throw e;
    } catch (RuntimeException | Error e) {
      LOG.error("Closing the connection to {}, whose response failed", socket.remote(), e);
      onFailure.run();
    }
  }

  private @Nullable Owed first() throws InterruptedException {
    lock.lock();
    try {
      while (owed.isEmpty() && !abandoned) {
        changed.await();
      }
      return abandoned ? null : owed.peek();
    } finally {
      lock.unlock();
    }
  }

  /// Waits for the first response, and sends it together with those after it that are ready.
  private void writeFrom(Owed first) throws IOException, InterruptedException {
    List<ResponseWriter.Encoded> ready = new ArrayList<>();
    int count = 0;
    Owed last = first;
    try {
      for (Owed next = first; next != null; next = readyAt(count)) {
        switch (next) {
          case Awaited awaited ->
              ready.add(ResponseWriter.encode(awaited.slot, awaited.answer.await()));
          case Finished finished -> ready.add(finished.take());
        }
        count++;
        last = next;
        if (isStream(next)) {
          break;
        }
      }
      writer.writeAll(ready);
    } finally {
      ready.forEach(ResponseWriter.Encoded::close);
    }
    remove(isStream(last) && tryContinue(last, count) ? count - 1 : count);
  }

  private static boolean isStream(Owed reply) {
    return reply instanceof Awaited awaited && awaited.answer.hasMore();
  }

  /// Returns false, and ends a stream, if anything waits for its end.
  ///
  /// @param count the stream and the replies before it
  private boolean tryContinue(Owed stream, int count) {
    lock.lock();
    try {
      boolean continues = owed.size() == count && !isDraining;
      if (!continues) {
        stream.abandon();
      }
      return continues;
    } finally {
      lock.unlock();
    }
  }

  /// Returns the reply at an index of the queue if it needs no waiting; else null.
  private @Nullable Owed readyAt(int index) {
    Owed found = null;
    lock.lock();
    try {
      if (index < Math.min(owed.size(), MAX_PER_WRITE) && !abandoned) {
        Iterator<Owed> all = owed.iterator();
        for (int i = 0; i <= index; i++) {
          found = all.next();
        }
      }
    } finally {
      lock.unlock();
    }
    return found instanceof Awaited awaited && !awaited.answer.isReady() ? null : found;
  }

  private void remove(int count) {
    lock.lock();
    try {
      for (int i = 0; i < count; i++) {
        long bytes = owed.remove().heapBytes();
        count(abandoned ? 0 : -bytes);
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// A response that waits for its turn.
  private sealed interface Owed {
    long heapBytes();

    void abandon();
  }

  private record Awaited(ResponseSlot slot, Reply.Answer answer, long heapBytes) implements Owed {
    @Override
    public void abandon() {
      answer.abandon();
    }
  }

  /// A finished response. Either the writing task sends it, or [#abandon] closes it, whichever
  /// comes first.
  private static final class Finished implements Owed {
    private final ResponseWriter.Encoded encoded;
    private final AtomicBoolean taken = new AtomicBoolean();

    Finished(ResponseWriter.Encoded encoded) {
      this.encoded = encoded;
    }

    @Override
    public long heapBytes() {
      // The objects of the response are kept too, and the encoder's buffer is not full.
      return 3 * encoded.heapBytes() + 1_000;
    }

    ResponseWriter.Encoded take() throws IOException {
      if (!taken.compareAndSet(false, true)) {
        throw new ClosedChannelException();
      }
      return encoded;
    }

    @Override
    public void abandon() {
      if (taken.compareAndSet(false, true)) {
        encoded.close();
      }
    }
  }
}
