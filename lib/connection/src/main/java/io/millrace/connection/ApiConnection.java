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
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A connection to a node that pipelines requests from any number of tasks.
///
/// It has no task of its own: the sending task writes a request, and a waiting task reads the
/// responses. A node responds in request order, so that task may first have to read the responses
/// to earlier requests, which it keeps for their owners.
///
/// The first `IOException` closes the connection and fails all callers that wait for a response. A
/// response that misses its deadline counts as such a failure, because the responses after it would
/// be later still.
public final class ApiConnection implements Closeable {
  private static final Duration STREAM_EXTENSION = Duration.ofSeconds(10);

  private final ConnectionPool pool;
  private final Frames frames;
  private final Optional<SaslAuthenticator> authenticator;

  /// Held while a request is written, so that `unanswered` has the order in which the node receives
  /// requests. Acquired before `lock`.
  private final ReentrantLock writing = new ReentrantLock();

  @GuardedBy("writing")
  private int lastCorrelationId;

  /// When the connection must reauthenticate. Written under `writing`, as is the next.
  private volatile Deadline reauthenticateAt = Deadline.NEVER;

  /// When the socket has to have accepted the request that [#post] is writing.
  private volatile Deadline postDeadline = Deadline.NEVER;

  /// Not held while bytes are written or read.
  private final ReentrantLock lock = new ReentrantLock();

  /// The in-flight requests, oldest first.
  @GuardedBy("lock")
  private final ArrayDeque<PendingResponse> inFlight = new ArrayDeque<>();

  @GuardedBy("lock")
  private boolean isReading;

  /// Why the connection was closed; null while it is open.
  private volatile @Nullable IOException end;

  /// When the last response arrived, or the wait for one began, on the host's monotonic clock.
  private volatile long lastUsedNanos;

  /// The node's API versions; null until first needed.
  private volatile @Nullable SupportedVersions versions;

  ApiConnection(ConnectionPool pool, Frames frames, Optional<SaslAuthenticator> login) {
    this.pool = pool;
    this.frames = frames;
    this.authenticator = login;
    this.lastUsedNanos = pool.nanos();
  }

  public Net.Endpoint remote() {
    return frames.remote();
  }

  /// Authenticates, if the client has credentials. No other request is sent meanwhile.
  void authenticate(Deadline deadline) throws IOException {
    if (authenticator.isPresent()) {
      writing.lock();
      try {
        reauthenticateAt = Deadline.NEVER; // authentication sends requests too
        reauthenticateAt = authenticator.get().on(this, deadline);
      } finally {
        writing.unlock();
      }
    }
  }

  @GuardedBy("writing")
  private void reauthenticate(Deadline deadline) throws IOException {
    if (reauthenticateAt.hasPassed(pool.nanos())) {
      authenticate(deadline);
    }
  }

  /// Sends a request and waits for its response: [#send] and [PendingResponse#await] in one.
  public ApiMessage call(ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws IOException {
    return send(api, version, request, deadline).await();
  }

  /// Like [#call], on a connection without other requests. Extends the deadline as [#receive] does.
  ApiMessage download(ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws IOException {
    PendingResponse response = send(api, version, request, deadline);
    lock.lock();
    try {
      response.reads = frames.reads();
    } finally {
      lock.unlock();
    }
    return response.await();
  }

  /// Returns the node's API versions, requesting them on the first call.
  public SupportedVersions versions(Deadline deadline) throws IOException {
    SupportedVersions known = versions;
    if (known == null) {
      known = SupportedVersions.of(this, deadline);
      versions = known;
    }
    return known;
  }

  /// Makes a round trip. A connection that expects no responses is never read, so this is the only
  /// way to detect that the node has closed it.
  public void probe(Deadline deadline) throws IOException {
    versions = SupportedVersions.of(this, deadline);
  }

  /// Sends a request in the newest version that both sides know, and waits for its response.
  public ApiMessage call(VersionedRequest request, Deadline deadline) throws IOException {
    short version = versions(deadline).newest(request.api(), request.newest());
    return call(request.api(), version, request.body().apply(version), deadline);
  }

  /// Sends a Produce with `acks=0`, which gets no response.
  public void sendUnacknowledged(short version, ApiMessage request) throws IOException {
    sendUnacknowledged(version, request, Deadline.NEVER);
  }

  /// The same with a time limit for the socket to accept the request.
  public void sendUnacknowledged(short version, ApiMessage request, Deadline deadline)
      throws IOException {
    writing.lock();
    try {
      if (end != null) {
        throw end;
      }
      reauthenticate(pool.authenticationDeadline());
      post(ApiKey.PRODUCE, version, request, deadline);
    } catch (IOException e) {
      throw end(e);
    } finally {
      writing.unlock();
    }
  }

  /// Sends a request, and returns once the socket has accepted it. For a Produce with `acks=0`,
  /// which gets no response, use [#sendUnacknowledged].
  ///
  /// @param deadline the time limit for the response
  public PendingResponse send(ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws IOException {
    writing.lock();
    try {
      reauthenticate(deadline);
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

  /// Sends a request that may get any number of responses, which [#receive] reads. A connection
  /// that is used this way cannot reauthenticate.
  ///
  /// @param deadline the time limit for the socket to accept the request
  public void post(ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws IOException {
    writing.lock();
    try {
      postDeadline = deadline;
      pool.watch(deadline);
      frames.write(frames.encode(api, version, ++lastCorrelationId, request));
    } catch (IOException e) {
      throw end(e);
    } finally {
      postDeadline = Deadline.NEVER;
      writing.unlock();
    }
  }

  /// Waits for the next response to any request of [#post]. The deadline is extended while bytes
  /// arrive, because a large response would never pass a slow link otherwise.
  public ApiMessage receive(ApiKey api, short version, Deadline deadline) throws IOException {
    PendingResponse response =
        new PendingResponse(
            this, api, version, PendingResponse.ANY_REQUEST, deadline, lock.newCondition());
    response.reads = frames.reads();
    expect(response);
    pool.watch(deadline);
    return response.await();
  }

  /// Whether a part of the next response has been read. Called by the task that receives.
  public boolean hasInput() {
    return frames.hasInput();
  }

  /// Whether [#receive] would return without waiting.
  public boolean hasResponse() {
    return frames.hasResponse();
  }

  public boolean needsReauthentication() {
    return reauthenticateAt.hasPassed(pool.nanos());
  }

  private void expect(PendingResponse response) throws IOException {
    lock.lock();
    try {
      if (end != null) {
        throw end;
      }
      if (inFlight.isEmpty()) {
        lastUsedNanos = pool.nanos();
      }
      inFlight.addLast(response);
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
    } catch (RuntimeException | Error e) {
      // The next reader would begin in the middle of the frame.
      end(new IOException("cannot read a response from " + remote() + ": " + e, e));
      throw e;
    } finally {
      lock.lock();
      isReading = false;
    }
    PendingResponse oldest = inFlight.removeFirst();
    oldest.frame = frame;
    oldest.changed.signal();
    lastUsedNanos = pool.nanos();
  }

  /// Wakes another waiting task to take over reading from the task of `response`.
  private void letAnotherRead(PendingResponse response) {
    lock.lock();
    try {
      response.isAwaited = false;
      if (!isReading && !inFlight.isEmpty()) {
        inFlight.stream()
            .filter(other -> other.isAwaited)
            .findFirst()
            .ifPresent(other -> other.changed.signal());
      }
    } finally {
      lock.unlock();
    }
  }

  /// Whether the connection is closed.
  public boolean hasEnded() {
    return end != null;
  }

  long lastUsedNanos() {
    return lastUsedNanos;
  }

  /// Whether a request has been in flight since `nanos` with no response on the connection. Joining
  /// a group does not count, since it waits for the other members.
  boolean hasWaitedSince(long nanos) {
    lock.lock();
    try {
      PendingResponse oldest = inFlight.peekFirst();
      return oldest != null && oldest.api != ApiKey.JOIN_GROUP && lastUsedNanos - nanos <= 0;
    } finally {
      lock.unlock();
    }
  }

  /// Closes the connection if a response is overdue. Returns the next response deadline.
  Deadline endIfOverdue(long nowNanos) {
    Deadline next = postDeadline;
    if (next.hasPassed(nowNanos)) {
      end(new NoResponseException(remote() + " does not read its requests"));
      return Deadline.NEVER;
    }
    PendingResponse late = null;
    lock.lock();
    try {
      for (PendingResponse each : inFlight) {
        if (each.reads >= 0 && each.reads < frames.reads() && each.deadline.hasPassed(nowNanos)) {
          each.reads = frames.reads();
          each.deadline = Deadline.after(nowNanos, STREAM_EXTENSION);
        }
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

  /// Closes the connection with `cause`, unless it is already closed. Returns the first cause.
  IOException end(IOException cause) {
    IOException first;
    lock.lock();
    try {
      first = end == null ? cause : end;
      end = first;
      inFlight.forEach(each -> each.changed.signal());
    } finally {
      lock.unlock();
    }
    pool.forget(this);
    frames.close();
    return first;
  }

  /// Closes the connection. Callers that wait for a response get an `IOException`.
  @Override
  public void close() {
    end(new IOException("the connection to " + remote() + " was closed"));
  }
}
