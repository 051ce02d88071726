package io.millrace.connection;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.Tasks;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.security.sasl.Credentials;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The outgoing connections of a client or node. Opens them, keeps idle ones for reuse, and closes
/// those with an overdue response.
public final class ConnectionPool implements Closeable {
  /// An idle connection is not reused after this time, because the peer may be about to close it.
  private static final Duration MAX_IDLE = Duration.ofSeconds(30);

  private static final Duration AUTHENTICATION_TIMEOUT = Duration.ofSeconds(30);

  /// A host that has lost power does not respond at all. A busy node still accepts connections, so
  /// the connect timeout can be shorter than a request timeout.
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private final Host host;
  private final String clientId;
  private final int maxResponseBytes;
  private final Optional<SaslAuthenticator> authenticator;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  private final Map<Net.Endpoint, ExpectedNode> expected = new ConcurrentHashMap<>();

  /// Maps each connection to its target address.
  @GuardedBy("lock")
  private final Map<ApiConnection, Net.Endpoint> connections = new LinkedHashMap<>();

  /// Idle connections by address, most recently used last.
  @GuardedBy("lock")
  private final TreeMap<String, ArrayDeque<ApiConnection>> idle = new TreeMap<>();

  /// When the connections have to be checked next.
  @GuardedBy("lock")
  private Deadline nextCheck = Deadline.NEVER;

  @GuardedBy("lock")
  private boolean isClosed;

  /// @param clientId the client id in all requests
  /// @param maxResponseBytes larger responses are rejected
  public ConnectionPool(Host host, String clientId, int maxResponseBytes) {
    this(host, clientId, maxResponseBytes, Optional.empty());
  }

  /// Creates a pool whose connections authenticate first.
  public ConnectionPool(
      Host host, String clientId, int maxResponseBytes, Optional<Credentials> credentials) {
    this(host, clientId, maxResponseBytes, credentials, host.tasks()::start);
  }

  /// Creates the pool of a node. A platform thread enforces its timeouts, so that a heartbeat to a
  /// dead controller fails in time however busy the clients keep the virtual threads.
  public static ConnectionPool ofNode(
      Host host, String clientId, int maxResponseBytes, Optional<Credentials> credentials) {
    return new ConnectionPool(
        host, clientId, maxResponseBytes, credentials, host.tasks()::startDedicated);
  }

  private ConnectionPool(
      Host host,
      String clientId,
      int maxResponseBytes,
      Optional<Credentials> credentials,
      BiConsumer<String, Tasks.Body> starter) {
    this.authenticator = credentials.map(given -> new SaslAuthenticator(host, given));
    this.host = host;
    this.clientId = clientId;
    this.maxResponseBytes = maxResponseBytes;
    starter.accept("connection watch", this::watch);
  }

  long nanos() {
    return host.clock().nanos();
  }

  /// The deadline for reauthenticating during requests that have no deadline.
  Deadline authenticationDeadline() {
    return host.clock().deadlineIn(AUTHENTICATION_TIMEOUT);
  }

  /// From now on, connections to `address` fail unless they reach this node.
  public void expect(Net.Endpoint address, ExpectedNode node) {
    ExpectedNode before = expected.get(address);
    if (!node.equals(before)) {
      expected.put(address, node);
    }
    if (before == null || before.nodeId() != node.nodeId()) {
      closeIdle(address, nanos());
    }
  }

  /// Opens a connection for the caller.
  public ApiConnection connect(Net.Endpoint to, Deadline deadline) throws IOException {
    return open(to, deadline, false);
  }

  /// Like [#connect], for one reader: the responses share an off-heap buffer, and each is valid
  /// until the next is read.
  public ApiConnection connectWithOneBuffer(Net.Endpoint to, Deadline deadline) throws IOException {
    return open(to, deadline, true);
  }

  /// Sends a request and waits for its response. No other request uses the connection meanwhile, so
  /// a slow response delays no other request.
  public ApiMessage call(
      Net.Endpoint to, ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws IOException {
    ApiConnection reused = takeIdle(to);
    ApiConnection connection = reused == null ? connect(to, deadline) : reused;
    return finish(to, connection, () -> connection.call(api, version, request, deadline));
  }

  /// Like the other overload, in the newest version that both sides support.
  public ApiMessage call(Net.Endpoint to, VersionedRequest request, Deadline deadline)
      throws IOException {
    ApiConnection reused = takeIdle(to);
    ApiConnection connection = reused == null ? connect(to, deadline) : reused;
    return finish(to, connection, () -> connection.call(request, deadline));
  }

  /// Like `call`, for a response that may be large. The deadline is extended while its bytes
  /// arrive.
  public ApiMessage download(
      Net.Endpoint from, ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws IOException {
    ApiConnection reused = takeIdle(from);
    ApiConnection connection = reused == null ? connect(from, deadline) : reused;
    return finish(from, connection, () -> connection.download(api, version, request, deadline));
  }

  /// Returns the API versions that a node supports.
  public SupportedVersions versions(Net.Endpoint of, Deadline deadline) throws IOException {
    ApiConnection reused = takeIdle(of);
    ApiConnection connection = reused == null ? connect(of, deadline) : reused;
    return finish(of, connection, () -> connection.versions(deadline));
  }

  /// Opens and authenticates a connection for a later call, unless one is idle.
  public void ensureIdle(Net.Endpoint to, Deadline deadline) throws IOException {
    ApiConnection reused = takeIdle(to);
    if (reused != null) {
      keep(to, reused);
    } else {
      ApiConnection connection = connect(to, deadline);
      finish(to, connection, () -> connection.versions(deadline));
    }
  }

  /// Closes the idle connections to a node that were last used before `nanos`.
  public void closeIdle(Net.Endpoint to, long nanos) {
    List<ApiConnection> old = new ArrayList<>();
    lock.lock();
    try {
      ArrayDeque<ApiConnection> kept = idle.get(to.toString());
      while (kept != null && !kept.isEmpty() && kept.getFirst().lastUsedNanos() - nanos < 0) {
        old.add(kept.removeFirst());
      }
    } finally {
      lock.unlock();
    }
    old.forEach(ApiConnection::close);
  }

  /// Returns the nodes that have not responded to a request for at least `silence`.
  public List<Net.Endpoint> silentFor(Duration silence) {
    long before = nanos() - silence.toNanos();
    return all().entrySet().stream()
        .filter(each -> each.getKey().hasWaitedSince(before))
        .map(Map.Entry::getValue)
        .distinct()
        .toList();
  }

  /// Whether a connection to a node is open.
  public boolean isConnectedTo(Net.Endpoint node) {
    return all().containsValue(node);
  }

  /// Closes all connections to a node that has left its cluster.
  public void giveUp(Net.Endpoint node) {
    all()
        .forEach(
            (connection, to) -> {
              if (to.equals(node)) {
                connection.end(
                    new NoResponseException(node + " has left the cluster without a response"));
              }
            });
  }

  private interface Exchange<T> {
    T run() throws IOException;
  }

  /// Runs the exchange, then returns the connection to the pool on success, or closes it on
  /// failure.
  @CanIgnoreReturnValue
  private <T> T finish(Net.Endpoint to, ApiConnection connection, Exchange<T> exchange)
      throws IOException {
    boolean isGood = false;
    try {
      T result = exchange.run();
      isGood = true;
      return result;
    } finally {
      if (isGood) {
        keep(to, connection);
      } else {
        connection.close();
      }
    }
  }

  private ApiConnection open(Net.Endpoint to, Deadline deadline, boolean reusesBuffer)
      throws IOException {
    checkOpen();
    Deadline limit = deadline.earlier(host.clock().deadlineIn(CONNECT_TIMEOUT));
    Net.Connection socket = host.net().connect(to, limit);
    ApiConnection connection =
        new ApiConnection(
            this, new Frames(socket, clientId, maxResponseBytes, reusesBuffer), authenticator);
    add(connection, to);
    try {
      connection.authenticate(deadline);
      ExpectedNode node = expected.get(to);
      if (node != null) {
        SupportedVersions.verify(connection, to, node, deadline);
      }
      return connection;
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  /// Fails fast once the pool is closed, so that a retrying caller does not wait for a network
  /// error.
  private void checkOpen() throws IOException {
    lock.lock();
    try {
      if (isClosed) {
        throw new PoolClosedException();
      }
    } finally {
      lock.unlock();
    }
  }

  private void add(ApiConnection connection, Net.Endpoint to) throws IOException {
    lock.lock();
    try {
      if (!isClosed) {
        connections.put(connection, to);
        return;
      }
    } finally {
      lock.unlock();
    }
    connection.close();
    throw new PoolClosedException();
  }

  private @Nullable ApiConnection takeIdle(Net.Endpoint to) {
    lock.lock();
    try {
      ArrayDeque<ApiConnection> kept = idle.get(to.toString());
      if (kept == null || kept.isEmpty() || isStale(kept.getLast())) {
        return null; // the watcher closes stale connections
      }
      return kept.removeLast();
    } finally {
      lock.unlock();
    }
  }

  private boolean isStale(ApiConnection connection) {
    return connection.hasEnded() || host.clock().isPast(staleAt(connection));
  }

  private static Deadline staleAt(ApiConnection connection) {
    return Deadline.after(connection.lastUsedNanos(), MAX_IDLE);
  }

  private void keep(Net.Endpoint to, ApiConnection connection) {
    lock.lock();
    try {
      if (!connection.hasEnded()) {
        idle.computeIfAbsent(to.toString(), key -> new ArrayDeque<>()).addLast(connection);
        watch(staleAt(connection));
      }
    } finally {
      lock.unlock();
    }
  }

  void forget(ApiConnection connection) {
    lock.lock();
    try {
      connections.remove(connection);
    } finally {
      lock.unlock();
    }
  }

  /// Schedules a check of the connections for `deadline`.
  void watch(Deadline deadline) {
    lock.lock();
    try {
      Deadline earlier = nextCheck.earlier(deadline);
      if (!earlier.equals(nextCheck)) {
        nextCheck = earlier;
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /// The body of the task that closes connections that were idle too long or have an overdue
  /// response.
  private void watch() throws InterruptedException {
    while (awaitNextCheck()) {
      takeStale().forEach(ApiConnection::close);
      long now = nanos();
      all().keySet().forEach(connection -> watch(connection.endIfOverdue(now)));
    }
  }

  /// Returns false once the pool is closed.
  private boolean awaitNextCheck() throws InterruptedException {
    lock.lock();
    try {
      while (!isClosed && !host.clock().isPast(nextCheck)) {
        host.clock().await(lock, changed, nextCheck);
      }
      nextCheck = Deadline.NEVER;
      return !isClosed;
    } finally {
      lock.unlock();
    }
  }

  private List<ApiConnection> takeStale() {
    List<ApiConnection> stale = new ArrayList<>();
    lock.lock();
    try {
      for (ArrayDeque<ApiConnection> kept : idle.values()) {
        while (!kept.isEmpty() && isStale(kept.getFirst())) {
          stale.add(kept.removeFirst());
        }
        if (!kept.isEmpty()) {
          watch(staleAt(kept.getFirst()));
        }
      }
      return stale;
    } finally {
      lock.unlock();
    }
  }

  private Map<ApiConnection, Net.Endpoint> all() {
    lock.lock();
    try {
      return new LinkedHashMap<>(connections);
    } finally {
      lock.unlock();
    }
  }

  /// Closes all connections. Callers that wait on one get an `IOException`.
  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      changed.signal();
    } finally {
      lock.unlock();
    }
    all().keySet().forEach(ApiConnection::close);
  }
}
