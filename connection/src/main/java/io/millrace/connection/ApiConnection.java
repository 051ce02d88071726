package io.millrace.connection;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A connection to a node, which carries any number of requests of any number of tasks at a time.
///
/// It has no task of its own: a request is written by the task that sends it, and a response is
/// read by a task that waits for one. As a node answers in the order in which it was asked, that
/// task may have to read the responses to earlier requests first. It keeps them for their owners.
///
/// The first `IOException` ends the connection, and all callers that wait for a response get it. A
/// response that is not there by its deadline is such a failure: the responses after it would be
/// later still.
public final class ApiConnection implements Closeable {
  private final ConnectionPool pool;
  private final Frames frames;
  private final Optional<Login> login;

  /// Held while a request is written, so that requests are in `unanswered` in the order in which
  /// the node gets them. Taken before `lock`.
  private final ReentrantLock writing = new ReentrantLock();

  @GuardedBy("writing")
  private int lastCorrelationId;

  /// When the login has to be renewed.
  @GuardedBy("writing")
  private Deadline loginEnd = Deadline.NEVER;

  /// Not held while bytes are written or read.
  private final ReentrantLock lock = new ReentrantLock();

  /// The oldest first.
  @GuardedBy("lock")
  private final ArrayDeque<PendingResponse> unanswered = new ArrayDeque<>();

  @GuardedBy("lock")
  private boolean isReading;

  /// Why the connection has ended; null while it has not.
  private volatile @Nullable IOException end;

  /// When the last response came, or the wait for one began. On the host's monotonic clock.
  private volatile long lastUsedNanos;

  /// What the node supports; null until somebody asks.
  private volatile @Nullable SupportedVersions versions;

  ApiConnection(ConnectionPool pool, Frames frames, Optional<Login> login) {
    this.pool = pool;
    this.frames = frames;
    this.login = login;
    this.lastUsedNanos = pool.nanos();
  }

  public Net.Endpoint remote() {
    return frames.remote();
  }

  /// Logs in, if this program does that. Nothing else is sent meanwhile.
  void logIn(Deadline deadline) throws IOException {
    if (login.isPresent()) {
      writing.lock();
      try {
        loginEnd = Deadline.NEVER; // the login sends requests, too
        loginEnd = login.get().on(this, deadline);
      } finally {
        writing.unlock();
      }
    }
  }

  @GuardedBy("writing")
  private void renewLogin(Deadline deadline) throws IOException {
    if (loginEnd.hasPassed(pool.nanos())) {
      logIn(deadline);
    }
  }

  /// Sends a request and waits for its response: [#send] and [PendingResponse#await] in one.
  public ApiMessage call(ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws IOException {
    return send(api, version, request, deadline).await();
  }

  /// What the node at the other end supports. Asks it the first time.
  public SupportedVersions versions(Deadline deadline) throws IOException {
    SupportedVersions known = versions;
    if (known == null) {
      known = SupportedVersions.of(this, deadline);
      versions = known;
    }
    return known;
  }

  /// Makes a round trip. Nothing is read from a connection that expects no responses, so nothing
  /// else tells that the node has closed it.
  public void probe(Deadline deadline) throws IOException {
    versions = SupportedVersions.of(this, deadline);
  }

  /// Sends a request in the newest version that both sides know, and waits for its response.
  public ApiMessage call(VersionedRequest request, Deadline deadline) throws IOException {
    short version = versions(deadline).newest(request.api(), request.newest());
    return call(request.api(), version, request.body().apply(version), deadline);
  }

  /// Sends a Produce that asks for no acknowledgement, and so gets no response.
  public void sendUnacknowledged(short version, ApiMessage request) throws IOException {
    writing.lock();
    try {
      if (end != null) {
        throw end;
      }
      renewLogin(pool.loginDeadline());
      frames.write(frames.encode(ApiKey.PRODUCE, version, ++lastCorrelationId, request));
    } catch (IOException e) {
      throw end(e);
    } finally {
      writing.unlock();
    }
  }

  /// Sends a request, and returns once the socket has taken it. A Produce without acknowledgement
  /// gets no response: [#sendUnacknowledged].
  ///
  /// @param deadline the time limit for the response
  public PendingResponse send(ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws IOException {
    writing.lock();
    try {
      renewLogin(deadline);
      int correlationId = ++lastCorrelationId;
      ByteBuffer[] frame = frames.encode(api, version, correlationId, request);
      PendingResponse response =
          new PendingResponse(this, api, version, correlationId, deadline, lock.newCondition());
      expect(response);
      pool.watch(deadline);
      frames.write(frame);
      return response;
    } catch (IOException e) {
      throw end(e);
    } finally {
      writing.unlock();
    }
  }

  private void expect(PendingResponse response) throws IOException {
    lock.lock();
    try {
      if (end != null) {
        throw end;
      }
      if (unanswered.isEmpty()) {
        lastUsedNanos = pool.nanos();
      }
      unanswered.addLast(response);
    } finally {
      lock.unlock();
    }
  }

  /// Waits until the frame of a response was read, by this task or another.
  ByteBuffer awaitFrame(PendingResponse response) throws IOException {
    lock.lock();
    try {
      response.isAwaited = true;
      while (response.frame == null) {
        if (end != null) {
          throw end;
        }
        if (isReading) {
          response.changed.await();
        } else {
          readNext();
        }
      }
      return response.frame;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + remote());
    } finally {
      lock.unlock();
      letAnotherRead(response);
    }
  }

  /// Reads the response to the oldest request, without the lock.
  @GuardedBy("lock")
  private void readNext() throws IOException {
    isReading = true;
    lock.unlock();
    ByteBuffer frame;
    try {
      frame = frames.read();
    } catch (IOException e) {
      throw end(e);
    } finally {
      lock.lock();
      isReading = false;
    }
    PendingResponse oldest = unanswered.removeFirst();
    oldest.frame = frame;
    oldest.changed.signal();
    lastUsedNanos = pool.nanos();
  }

  /// Wakes a waiting task to read, because the task of `response` no longer does.
  private void letAnotherRead(PendingResponse response) {
    lock.lock();
    try {
      response.isAwaited = false;
      if (!isReading) {
        unanswered.stream()
            .filter(other -> other.isAwaited)
            .findFirst()
            .ifPresent(other -> other.changed.signal());
      }
    } finally {
      lock.unlock();
    }
  }

  /// Whether it cannot be used any more.
  public boolean hasEnded() {
    return end != null;
  }

  long lastUsedNanos() {
    return lastUsedNanos;
  }

  /// Whether a request has been without a response since `nanos`, and no other has got one. Joining
  /// a group does not count, since it waits for the other members.
  boolean hasWaitedSince(long nanos) {
    lock.lock();
    try {
      PendingResponse oldest = unanswered.peekFirst();
      return oldest != null && oldest.api != ApiKey.JOIN_GROUP && lastUsedNanos - nanos <= 0;
    } finally {
      lock.unlock();
    }
  }

  /// Ends the connection if a response is overdue. Returns the next deadline of a response.
  Deadline endIfOverdue(long nowNanos) {
    Deadline next = Deadline.NEVER;
    PendingResponse late = null;
    lock.lock();
    try {
      for (PendingResponse each : unanswered) {
        next = next.earlier(each.deadline);
        late = late == null && each.deadline.hasPassed(nowNanos) ? each : late;
      }
    } finally {
      lock.unlock();
    }
    if (late == null) {
      return next;
    }
    end(new NoResponseException("no response from " + remote() + " to " + late.api + " in time"));
    return Deadline.NEVER;
  }

  /// Ends the connection for `cause`, unless it has ended already. Returns why it has ended.
  IOException end(IOException cause) {
    IOException first;
    lock.lock();
    try {
      first = end == null ? cause : end;
      end = first;
      unanswered.forEach(each -> each.changed.signal());
    } finally {
      lock.unlock();
    }
    pool.forget(this);
    frames.close();
    return first;
  }

  /// Ends the connection. Whoever waits for a response gets an `IOException`.
  @Override
  public void close() {
    end(new IOException("the connection to " + remote() + " was closed"));
  }
}
