package io.millrace.listeners.net;

import io.millrace.host.BrokenStateError;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.StopSignal;
import io.millrace.listeners.login.AuthenticationSession;
import io.millrace.listeners.request.ApiRegistry;
import io.millrace.listeners.request.Caller;
import io.millrace.listeners.request.FlushGroup;
import io.millrace.listeners.request.HeaderlessSasl;
import io.millrace.listeners.request.Notices;
import io.millrace.protocol.MalformedMessageException;
import io.millrace.security.tls.NotTlsException;
import io.millrace.security.tls.TlsException;
import io.millrace.storage.file.BufferPool;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client's connection: reads requests and passes them one at a time to a [RequestDispatcher].
/// A [ResponseQueue] sends the replies in the same order.
///
/// [#run] is the connection's reading task. While the client only produces, a [SharedReader] reads
/// in its place ([Lending]). Closing, from any task, ends it.
public final class ClientConnection {
  /// The client id of a node is this and its id.
  public static final String NODE_CLIENT_ID = "node-";

  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);

  private static final Duration TIME_SLICE = Duration.ofMillis(2);

  /// How long a connection beyond the capacity has to send its first request.
  private static final Duration PROBATION = Duration.ofSeconds(3);

  private final Net.Connection socket;
  private final Host host;
  private final String listener;
  private final FrameReader frames;
  private final ResponseQueue responses;
  private final Lending lending;
  private final Loan.Requests requests = new Requests();
  private final RequestDispatcher dispatcher;
  private final HeaderlessSasl bareLogin;
  private final RequestLog requestLog;
  private final RequestFailures failures;
  private final Notices notices;
  private final AuthenticationSession login;
  private final int maxRequestBytes;
  private final long openedNanos;
  private final NodeConnections nodes;

  /// The kind of the reading task, and whether the connection has a place among the
  /// [NodeConnections].
  private TaskKind kind;

  private volatile boolean isOfNode;

  /// Run when the connection has closed. Used only by the reading task.
  private final TreeMap<String, Runnable> closeActions = new TreeMap<>();

  /// Signalled when the connection closes.
  private final StopSignal closed;

  /// Requests are throttled until this deadline, because the client exceeded its quota.
  private volatile Deadline pause = Deadline.NEVER;

  /// The software name and version that the client reported. Used only by the reading task.
  private Caller.Software software = Caller.Software.UNKNOWN;

  /// Whether one request took the whole last time slice. Used only by the reading task.
  private boolean wasSlow;

  /// Whether the last inspection found the credential deleted. Used only by the inspecting task.
  private boolean wasRevoked;

  /// See [#admitOnlyNode]. Null once the connection is admitted.
  private volatile @Nullable String shortage;

  /// See [#admitOnlyUrgent].
  private boolean needsUrgent;

  /// When the last complete request arrived.
  private volatile long lastRequestNanos;

  /// See [Caller.Connection#isDismissed].
  private volatile boolean isDismissed;

  /// The limits that all connections of a server share, and where their failures are logged.
  record Shared(
      SharedReaders readers,
      RequestMemory memory,
      BufferPool readBuffers,
      SendBuffers sendBuffers,
      LargeRequests large,
      RequestFailures failures,
      Notices notices,
      NodeConnections nodes) {}

  ClientConnection(
      Net.Connection socket,
      Host host,
      TaskKind tasks,
      String listener,
      ApiRegistry apis,
      AuthenticationSession login,
      Shared shared,
      int maxRequestBytes) {
    this.login = login;
    this.nodes = shared.nodes();
    this.kind = tasks;
    this.maxRequestBytes = maxRequestBytes;
    this.socket = socket;
    this.host = host;
    this.listener = listener;
    this.failures = shared.failures();
    this.notices = shared.notices();
    this.frames =
        new FrameReader(
            socket, host.clock(), shared.memory(), shared.readBuffers(), maxRequestBytes);
    this.responses = new ResponseQueue(socket, host, tasks, shared.sendBuffers(), this::close);
    // The request has been handled by then, and the wait may last as long as the client likes.
    responses.beforeWaitingForRoom(frames::release);
    this.lending = new Lending(shared.readers(), socket, frames, responses);
    Caller caller = new Caller(listener, socket.remote(), watch(), login);
    this.dispatcher =
        new RequestDispatcher(
            apis,
            caller,
            responses,
            lending,
            shared.large(),
            shared.nodes().large(),
            failures,
            notices);
    this.bareLogin = new HeaderlessSasl(apis, caller);
    this.requestLog = new RequestLog(apis, caller);
    this.closed = new StopSignal(host.clock());
    this.openedNanos = host.clock().nanos();
    this.lastRequestNanos = openedNanos;
  }

  private Caller.Connection watch() {
    return new Caller.Connection() {
      @Override
      public void whenClosed(String subject, Runnable action) {
        closeActions.put(subject, action);
      }

      @Override
      public boolean isDismissed() {
        return isDismissed;
      }

      @Override
      public void pauseFor(Duration time) {
        ClientConnection.this.pauseFor(time);
      }

      @Override
      public void beforeCostlyWork() {
        host.tasks().giveWayAsCostly();
      }

      @Override
      public void reserveForNode() {
        ClientConnection.this.reserveForNode();
      }

      @Override
      public boolean awaitPause() throws IOException, InterruptedException {
        return awaitEndOfPause();
      }

      @Override
      public Optional<String> localAddress() {
        return socket.localAddress();
      }

      @Override
      public FlushGroup flushes() {
        return lending.flushes();
      }

      @Override
      public void identify(Caller.Software said) {
        software = said;
      }

      @Override
      public Caller.Software software() {
        return software;
      }
    };
  }

  /// Delays the next request.
  void pauseFor(Duration time) {
    pause = host.clock().deadlineIn(time);
  }

  public Net.Endpoint remote() {
    return socket.remote();
  }

  /// See [Caller.Connection#reserveForNode]. Called before [#run], or by the reading task.
  void reserveForNode() {
    if (!isOfNode && nodes.tryEnter()) {
      isOfNode = true;
      responses.dedicate(nodes.buffers());
      frames.use(nodes.memory());
    }
  }

  boolean isOfNode() {
    return isOfNode;
  }

  /// Closes the connection for this reason, unless its first request has the client id of a node.
  /// That grants no permission, only one of the few reserved places.
  void admitOnlyNode(String reason) {
    shortage = reason;
  }

  /// Like [#admitOnlyNode], but the first request after the login has to be among the [UrgentApis].
  void admitOnlyUrgent(String reason) {
    needsUrgent = true;
    shortage = reason;
  }

  /// Whether it is beyond the capacity, and has had `nanos` to show that it is a node's.
  boolean isOnProbationFor(long now, long nanos) {
    return shortage != null && now - openedNanos >= nanos;
  }

  /// Whether a request has the client id of a node. Anybody can send one.
  static boolean hasNodeId(ByteBuffer frame) {
    return RequestLog.clientId(frame).toString().matches(NODE_CLIENT_ID + "\\d+");
  }

  private boolean isAdmitted(ByteBuffer frame) {
    String reason = shortage;
    if (reason == null || (needsUrgent && UrgentApis.isHandshake(frame))) {
      return true;
    }
    if (needsUrgent ? UrgentApis.isUrgent(frame) : hasNodeId(frame)) {
      shortage = null;
      return true;
    }
    notices.log(
        listener + " " + remote().host(),
        "Refused a connection from %s: %s".formatted(remote(), reason));
    return false;
  }

  /// Decides on the kind of task that calls [#run].
  TaskKind chooseTask() {
    kind = isOfNode ? TaskKind.DEDICATED : kind;
    return kind;
  }

  /// Serves the client until either side closes.
  public void run() throws InterruptedException {
    try {
      if (serve(true)) {
        kind = TaskKind.DEDICATED;
        host.tasks()
            .startDedicated(
                "requests of node at " + remote(),
                () -> {
                  var _ = serve(false);
                })
            .join();
      }
    } finally {
      lending.flushes().handOver();
      frames.close();
      sayGoodbye();
      close();
      closeActions.values().forEach(this::runCloseAction);
      if (isOfNode) {
        nodes.leave();
      }
    }
  }

  private boolean needsOwnThread() {
    return isOfNode && kind == TaskKind.VIRTUAL;
  }

  /// Returns true if a dedicated task has to continue, and false when the connection ends.
  private boolean serve(boolean isNew) throws InterruptedException {
    try {
      if (isNew) {
        login.identify(socket.certifiedName());
      }
      boolean isProducer = false;
      long busyNanos = 0;
      int busyCount = 0;
      for (ByteBuffer frame = next(); frame != null; frame = next()) {
        isProducer = Loan.suits(frame);
        long began = host.clock().nanos();
        lastRequestNanos = began;
        boolean goOn;
        try {
          // A response sent meanwhile may have started a pause.
          goOn = isAdmitted(frame) && awaitEndOfPause() && answer(frame);
        } finally {
          frames.release();
        }
        if (!goOn) {
          responses.drain();
          return false;
        } else if (needsOwnThread()) {
          return true;
        }
        // The task of a client that always has another request never waits by itself.
        busyNanos += host.clock().nanos() - began;
        busyCount++;
        if (busyNanos >= TIME_SLICE.toNanos()) {
          giveWay(busyCount);
          busyNanos = 0;
          busyCount = 0;
        }
      }
      if (isProducer) {
        responses.drain(); // It may have closed only its output.
      }
    } catch (NotTlsException e) {
      noteClosed(e, ForeignProtocol.describeWithoutTls(e.firstBytes()));
      sayGoodbye(e.plain(), e.firstBytes(), true);
    } catch (FramingException e) {
      noteClosed(e, String.valueOf(e.getMessage()));
      sayGoodbye(socket, e.firstBytes(), false);
    } catch (MalformedMessageException | TlsException e) {
      noteClosed(e, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      LOG.debug("The connection from {} ended: {}", remote(), e.toString());
    } catch (BrokenStateError e) {
      throw e;
    } catch (RuntimeException | Error e) {
      // For example a request that gets no memory, although no other request holds any.
      failures.log("Closed the connection from " + remote(), e);
    }
    return false;
  }

  /// @param requests how many have used up the time slice
  private void giveWay(int requests) {
    // A single slow request may only have been preempted.
    boolean isCostly = requests == 1 && wasSlow;
    wasSlow = requests == 1;
    if (isCostly) {
      host.tasks().giveWayAsCostly();
    } else {
      host.tasks().giveWay();
    }
  }

  /// Waits until the pause is over. Returns false if the connection was closed meanwhile.
  private boolean awaitEndOfPause() throws IOException, InterruptedException {
    Deadline until = pause;
    if (until.isNever()) {
      return true;
    }
    pause = Deadline.NEVER;
    if (host.clock().isPast(until)) {
      return true;
    }
    lending.beforeWaiting();
    return !closed.await(until);
  }

  /// Waits for the next request. A known pause is served first, because a large request would
  /// otherwise hold memory during the pause.
  private @Nullable ByteBuffer next() throws IOException, InterruptedException {
    if (!awaitEndOfPause()) {
      return null;
    }
    frames.limit(
        login.awaitsBareMessage() ? 0 : FrameReader.MIN_REQUEST,
        login.maxRequestBytes(maxRequestBytes));
    try {
      return frames.next();
    } catch (EOFException e) {
      LOG.debug("The connection from {} ended: {}", remote(), e.toString());
      return null; // The whole requests before it are answered all the same.
    }
  }

  private boolean answer(ByteBuffer frame) throws IOException, InterruptedException {
    if (login.awaitsBareMessage()) {
      return answerBare(frame);
    }
    return login.isOpen() ? lending.serve(frame, requests) : requests.answer(frame);
  }

  private final class Requests implements Loan.Requests {
    @Override
    public boolean answer(ByteBuffer frame) throws IOException, InterruptedException {
      lastRequestNanos = host.clock().nanos();
      requestLog.note(frame);
      return dispatcher.dispatch(frame);
    }

    @Override
    public boolean isOpenForRequests() {
      return pause.isNever() && !closed.isGiven();
    }
  }

  /// Writes directly to the socket, since no response is outstanding before authentication.
  private boolean answerBare(ByteBuffer frame) throws IOException, InterruptedException {
    ByteBuffer answer = bareLogin.answer(frame).orElse(null);
    if (answer == null) {
      return false;
    }
    if (!login.hasEndedSilently()) {
      socket.write(
          ByteBuffer.allocate(Integer.BYTES).putInt(answer.remaining()).flip(), answer.duplicate());
    }
    return true;
  }

  private void noteClosed(Exception mistake, String reason) {
    notices.log(
        remote().host() + " " + mistake.getClass().getSimpleName(),
        "Closed the connection from %s at listener %s: %s".formatted(remote(), listener, reason));
  }

  private void runCloseAction(Runnable action) {
    try {
      action.run();
    } catch (BrokenStateError e) {
      throw e;
    } catch (RuntimeException | Error e) {
      failures.log("Cannot clean up after the connection from " + remote(), e);
    }
  }

  /// Answers a client that speaks another protocol.
  private void sayGoodbye(Net.Connection to, int firstBytes, boolean isTls) {
    try {
      Optional<ByteBuffer> goodbye = ForeignProtocol.goodbye(firstBytes, isTls);
      if (goodbye.isPresent()) {
        to.write(goodbye.get());
      }
    } catch (IOException e) {
      LOG.debug("The connection from {} had ended: {}", remote(), e.toString());
    }
  }

  private void sayGoodbye() {
    try {
      socket.finish();
    } catch (IOException e) {
      LOG.debug("The connection from {} had ended: {}", remote(), e.toString());
    }
  }

  /// Closes connections through no fault of their clients. All are marked first, because a client
  /// that loses one may close its others.
  static void dismiss(List<ClientConnection> connections) {
    connections.forEach(connection -> connection.isDismissed = true);
    connections.forEach(ClientConnection::close);
  }

  /// Closes the connection. Replies that are not sent yet are dropped.
  public void close() {
    closed.give();
    frames.abort();
    responses.abandon();
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("Closing the connection from {}: {}", remote(), e.toString());
    }
    lending.signal();
  }

  /// The reason for closing the connection now, if it makes no progress.
  ///
  /// `maxIdleNanos`: how long a client may send nothing after its last response. `stallNanos`: how
  /// long a request, or a response without records, may stall midway.
  Optional<String> overdue(long now, long maxIdleNanos, long stallNanos) {
    String reason = shortage;
    if (reason != null && isOnProbationFor(now, PROBATION.toNanos())) {
      return Optional.of(reason);
    }
    if (frames.isStalled(now, stallNanos)) {
      return Optional.of("it stalled in the middle of a request");
    }
    if (responses.isStalled(now, stallNanos, maxIdleNanos)) {
      return Optional.of("it does not read its responses");
    }
    if (!login.isOpen() && now - openedNanos > stallNanos) {
      return Optional.of("it did not authenticate");
    }
    // Not on the first inspection, so that a user who deletes itself gets the response. Further
    // requests fail at once.
    if (wasRevoked && login.isRevoked()) {
      return Optional.of("its user or delegation token was deleted");
    }
    wasRevoked = login.isRevoked();
    boolean isIdle =
        Math.min(now - lastRequestNanos, responses.restNanos(now)) > maxIdleNanos
            && !lending.hasReplies();
    return isIdle ? Optional.of("it was idle") : Optional.empty();
  }

  /// See [ResponseWriter#waitsWithCopies].
  boolean waitsWithCopies(long now, long stallNanos) {
    return responses.writer().waitsWithCopies(now, stallNanos);
  }

  /// Whether a request holds some of `memory`, and the client has neither sent nor read for
  /// `stallNanos`.
  boolean isStalledWith(RequestMemory memory, long now, long stallNanos) {
    return frames.holds(memory)
        && (frames.isStalled(now, stallNanos) || responses.isStalled(now, stallNanos, stallNanos));
  }

  Optional<FrameReader.Filling> filling(RequestMemory memory) {
    return frames.filling(memory);
  }

  /// For diagnosis.
  @Override
  public String toString() {
    return remote() + " on " + listener;
  }
}
