package io.millrace.listeners.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import io.millrace.listeners.login.AuthenticationSession;
import io.millrace.listeners.login.ListenerAuthenticator;
import io.millrace.listeners.login.Principal;
import io.millrace.listeners.request.ApiRegistry;
import io.millrace.listeners.request.Notices;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accepts the connections of all listeners, within [ConnectionLimits], and closes those that make
/// no progress.
public final class SocketServer {
  private static final Logger LOG = LoggerFactory.getLogger(SocketServer.class);

  /// The time between two checks of the connections.
  private static final Duration INSPECTION = Duration.ofSeconds(1);

  /// The pause before the next accept when the process has no file descriptors left.
  private static final Duration ACCEPT_RETRY = Duration.ofMillis(100);

  /// The number of connections that get threads of their own, which saves a third of the CPU time
  /// of a request. With more connections, each is less busy and threads would cost memory.
  private static final int DEDICATED_CONNECTIONS = 32;

  /// So many consumers with TLS may pause beyond the stall timeout. They then hold about half of
  /// the large buffers for sending and encryption.
  private static final int MAX_PAUSED_WITH_COPIES = 16;

  /// The time that a connection beyond the capacity has for its TLS handshake and first request,
  /// even if others wait for its place.
  private static final Duration MIN_PROBATION = Duration.ofMillis(250);

  private final Host host;
  private final ConnectionLimits limits;
  private final ConnectionThrottle throttle;
  private final RequestFailures failures = new RequestFailures();
  private final ClientConnection.Shared shared;

  private final List<Net.Listener> listeners = new ArrayList<>();
  private final List<Tasks.Task> acceptors = new ArrayList<>();
  private final List<Tasks.Task> memoryWatches = new ArrayList<>();

  /// Signalled before the connections are closed: none is accepted afterwards.
  private final StopSignal stop;

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<ClientConnection, Served> connections = new LinkedHashMap<>();

  /// The connections that began beyond the capacity, the oldest first.
  @GuardedBy("lock")
  private final Set<ClientConnection> candidates = new LinkedHashSet<>();

  /// Those that have lost their places, until their tasks end.
  @GuardedBy("lock")
  private final Set<ClientConnection> displaced = new HashSet<>();

  /// Notified of the number of connections whenever it changes.
  private volatile IntConsumer onCount = _ -> {};

  @GuardedBy("lock")
  private final Admission admission;

  @GuardedBy("lock")
  private int outgoing;

  private record Served(String listener, Tasks.Task task) {}

  /// Decides how long a new connection to a listener must wait.
  @FunctionalInterface
  public interface ConnectionThrottle {
    /// Means "close the connection". It is longer than any real wait.
    Duration REFUSED = Duration.ofDays(365);

    Duration pauseFor(String listener, String address);
  }

  public SocketServer(
      Host host, ConnectionLimits limits, RequestMemory memory, ConnectionThrottle throttle) {
    this.throttle = throttle;
    this.host = host;
    this.limits = limits;
    this.stop = new StopSignal(host.clock());
    this.admission =
        new Admission(limits.admission(), Admission.addresses(host.net(), limits.admission()));
    LargeRequests large = new LargeRequests(host.clock(), Runtime.getRuntime().maxMemory());
    this.shared =
        new ClientConnection.Shared(
            new SharedReaders(host),
            memory,
            FrameReader.newPool(),
            new SendBuffers(),
            large,
            failures,
            new Notices(host.clock()),
            new NodeConnections(host));
  }

  /// Sets how many connections the node has descriptors and memory for, whatever the settings
  /// allow.
  ///
  /// @param onCount is notified of the number of connections whenever it changes
  public void limitTo(ConnectionCapacity capacity, IntConsumer onCount) {
    this.onCount = onCount;
    lock.lock();
    try {
      admission.setCapacity(capacity);
    } finally {
      lock.unlock();
    }
  }

  /// Sets the memory of share groups, of which stalled clients may hold only a part.
  public void limitHeldRecordsBy(long budgetBytes) {
    shared.sendBuffers().limitHeldBy(budgetBytes);
  }

  @GuardedBy("lock")
  private void noteCount() {
    shared.sendBuffers().shareAmong(connections.size());
    onCount.accept(connections.size() + outgoing);
  }

  /// Closes the connections of a listener.
  public void closeAll(String listener) {
    List<ClientConnection> open = new ArrayList<>();
    lock.lock();
    try {
      connections.forEach(
          (connection, served) -> {
            if (served.listener().equals(listener)) {
              open.add(connection);
            }
          });
    } finally {
      lock.unlock();
    }
    ClientConnection.dismiss(open);
  }

  /// Changes the limits of connections. Existing connections stay.
  public void limitConnections(AdmissionLimits changed) {
    lock.lock();
    try {
      if (admission.limit(changed)) {
        return;
      }
    } finally {
      lock.unlock();
    }
    Map<String, Integer> maxByAddress = Admission.addresses(host.net(), changed);
    lock.lock();
    try {
      admission.limit(changed, maxByAddress);
    } finally {
      lock.unlock();
    }
  }

  /// Notes the hosts of other brokers, so that clients cannot crowd out even their first
  /// connections. The names are looked up in the background.
  public void expectBrokers(List<String> hosts) {
    if (!hosts.isEmpty()) {
      host.tasks().startDedicated("broker addresses", () -> hosts.forEach(this::expectBroker));
    }
  }

  private void expectBroker(String name) {
    List<String> addresses;
    try {
      addresses = host.net().addresses(name);
    } catch (UnknownHostException e) {
      LOG.debug("The address of broker host {} is not known yet", name, e);
      return;
    }
    lock.lock();
    try {
      addresses.forEach(admission::noteNode);
    } finally {
      lock.unlock();
    }
  }

  /// The number of connections of each listener that has some.
  public SortedMap<String, Integer> connectionCounts() {
    lock.lock();
    try {
      return admission.counts();
    } finally {
      lock.unlock();
    }
  }

  /// Starts accepting connections on a listener, under its configured name.
  ///
  /// @param logins authenticates its clients
  public void serve(
      String name, Net.Listener listener, ListenerAuthenticator logins, ApiRegistry apis) {
    listen(listener, new ListenerContext(name, logins::open, apis, Peers.CLIENTS));
  }

  /// Like [#serve], for a listener that only other nodes use.
  public void serveNodes(
      String name, Net.Listener listener, ListenerAuthenticator logins, ApiRegistry apis) {
    lock.lock();
    try {
      admission.noteNodeListener(name);
    } finally {
      lock.unlock();
    }
    listen(listener, new ListenerContext(name, logins::open, apis, Peers.NODES));
  }

  private void listen(Net.Listener listener, ListenerContext entrance) {
    listeners.add(listener);
    if (acceptors.isEmpty()) {
      acceptors.add(host.tasks().start("connection inspector", this::inspect));
      for (RequestMemory memory : List.of(shared.memory(), shared.nodes().memory())) {
        memoryWatches.add(
            host.tasks()
                .start(
                    "stalled clients",
                    new StalledClients(
                            host.clock(), memory, this::openConnections, shared.notices())
                        ::run));
      }
    }
    TaskKind kind = entrance.peers() == Peers.NODES ? TaskKind.DEDICATED : TaskKind.VIRTUAL;
    acceptors.add(
        kind.start(host.tasks(), "acceptor " + entrance.name(), () -> accept(listener, entrance)));
  }

  private List<ClientConnection> openConnections() {
    lock.lock();
    try {
      return List.copyOf(connections.keySet());
    } finally {
      lock.unlock();
    }
  }

  /// Stops accepting, closes every connection and waits for their tasks to end.
  public void stop() throws InterruptedException {
    List<ClientConnection> open;
    List<Tasks.Task> tasks;
    stop.give();
    lock.lock();
    try {
      open = new ArrayList<>(connections.keySet());
      tasks = connections.values().stream().map(Served::task).toList();
    } finally {
      lock.unlock();
    }
    listeners.forEach(SocketServer::closeQuietly);
    ClientConnection.dismiss(open);
    for (Tasks.Task task : tasks) {
      task.join();
    }
    for (Tasks.Task task : acceptors) {
      task.join();
    }
    for (Tasks.Task task : memoryWatches) {
      task.cancel();
      task.join();
    }
    shared.readers().stop();
  }

  /// The name, authentication and APIs that all connections of a listener share.
  private record ListenerContext(
      String name, Supplier<AuthenticationSession> sessions, ApiRegistry apis, Peers peers) {}

  private enum Peers {
    CLIENTS,
    NODES,
    IN_PROCESS
  }

  /// Serves a connection within this process, as if `user` had authenticated on it at a listener.
  public void adopt(String listener, Net.Connection connection, Principal user, ApiRegistry apis)
      throws IOException {
    admit(
        connection,
        new ListenerContext(
            listener, () -> AuthenticationSession.of(user), apis, Peers.IN_PROCESS));
  }

  /// Takes the descriptor and the heap for a connection that a client causes this node to open.
  /// Closing the result, once, gives them back.
  public Closeable reserveOutgoing(String listener) throws ConnectException {
    lock.lock();
    try {
      Optional<String> shortage = admission.shortage(listener);
      if (shortage.isPresent()) {
        throw new ConnectException("the broker opens no more connections: " + shortage.get());
      }
      addOutgoing(listener, 1);
      return () -> addOutgoing(listener, -1);
    } finally {
      lock.unlock();
    }
  }

  private void addOutgoing(String listener, int change) {
    lock.lock();
    try {
      admission.addOutgoing(listener, change);
      outgoing += change;
      noteCount();
    } finally {
      lock.unlock();
    }
  }

  /// Why a listener has no room for another client; empty if it has.
  public Optional<String> shortage(String listener) {
    lock.lock();
    try {
      return admission.shortage(listener);
    } finally {
      lock.unlock();
    }
  }

  private void accept(Net.Listener listener, ListenerContext entrance) throws InterruptedException {
    while (true) {
      try {
        Net.Connection socket = listener.accept();
        try {
          admit(socket, entrance);
        } catch (OutOfMemoryError e) {
          // Memory or threads are used up. Existing connections continue.
          failures.log("Refused a connection from " + socket.remote(), e);
          socket.close();
          host.clock().sleep(ACCEPT_RETRY);
        }
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException | OutOfMemoryError e) {
        LOG.warn("Cannot accept a connection on {}: {}", listener.endpoint(), e.getMessage());
        host.clock().sleep(ACCEPT_RETRY);
      }
    }
  }

  private void admit(Net.Connection socket, ListenerContext entrance) throws IOException {
    String name = entrance.name();
    Optional<String> refusal;
    lock.lock();
    try {
      Optional<String> shortage = admission.shortage(name);
      if (shortage.isPresent() && entrance.peers() == Peers.IN_PROCESS) {
        throw new ConnectException("the broker takes no more connections: " + shortage.get());
      } else if (shortage.isPresent() && admission.isReserveTaken(name, socket.remote().host())) {
        displaceCandidate(name);
      }
      refusal =
          stop.isGiven()
              ? Optional.of("the broker stops")
              : admission.enter(name, socket.remote().host());
      if (refusal.isEmpty()) {
        serve(socket, entrance, shortage);
      }
    } catch (OutOfMemoryError e) {
      admission.leave(name, socket.remote().host());
      throw e;
    } finally {
      lock.unlock();
    }
    if (refusal.isPresent()) {
      shared
          .notices()
          .log(
              name + " " + socket.remote().host(),
              "Refused a connection from %s: %s".formatted(socket.remote(), refusal.get()));
      socket.close();
    }
  }

  /// Closes the oldest connection that may still turn out to be a node's. Clients that are slow to
  /// send their first request would otherwise keep followers out.
  @GuardedBy("lock")
  private void displaceCandidate(String listener) {
    long now = host.clock().nanos();
    candidates.removeIf(each -> !each.isOnProbationFor(now, 0));
    for (ClientConnection each : candidates) {
      if (each.isOnProbationFor(now, MIN_PROBATION.toNanos())
          && Objects.requireNonNull(connections.get(each)).listener().equals(listener)) {
        candidates.remove(each);
        displaced.add(each);
        admission.leave(listener, each.remote().host());
        each.close();
        shared
            .notices()
            .log(
                listener + " " + each.remote().host(),
                "Closed the connection from %s: the broker is at its limit, and it has sent no request"
                    .formatted(each.remote()));
        return;
      }
    }
  }

  @GuardedBy("lock")
  private void serve(Net.Connection socket, ListenerContext entrance, Optional<String> shortage) {
    String name = entrance.name();
    TaskKind kind =
        entrance.peers() != Peers.IN_PROCESS
                && connections.size()
                    < Math.min(DEDICATED_CONNECTIONS, host.tasks().spareThreads() / 16)
            ? TaskKind.DEDICATED
            : TaskKind.VIRTUAL;
    ClientConnection connection =
        new ClientConnection(
            socket,
            host,
            kind,
            name,
            entrance.apis(),
            entrance.sessions().get(),
            shared,
            limits.maxRequestBytes(name));
    Duration pause = throttle.pauseFor(name, socket.remote().host());
    if (pause.equals(ConnectionThrottle.REFUSED)
        && admission.mayBeBroker(name, socket.remote().host())) {
      connection.admitOnlyNode("the rate of new connections exceeds its limit");
    } else if (pause.equals(ConnectionThrottle.REFUSED)) {
      connection.close();
    } else if (!pause.isZero()) {
      connection.pauseFor(pause);
    }
    if (entrance.peers() == Peers.NODES) {
      connection.reserveForNode();
      admission.lastPlaces(name).ifPresent(connection::admitOnlyUrgent);
    } else {
      shortage.ifPresent(connection::admitOnlyNode);
    }
    Tasks.Task task =
        connection
            .chooseTask()
            .start(
                host.tasks(),
                "requests of " + socket.remote(),
                () -> serveUntilClosed(connection, name));
    connections.put(connection, new Served(name, task));
    if (connection.isOnProbationFor(host.clock().nanos(), 0)) {
      candidates.add(connection);
    }
    noteCount();
  }

  private void serveUntilClosed(ClientConnection connection, String name)
      throws InterruptedException {
    try {
      connection.run();
    } finally {
      lock.lock();
      try {
        connections.remove(connection);
        candidates.remove(connection);
        noteCount();
        if (!displaced.remove(connection)) {
          admission.leave(name, connection.remote().host());
        }
      } finally {
        lock.unlock();
      }
    }
  }

  /// Closes connections without progress. Runs as a task.
  private void inspect() throws InterruptedException {
    while (!stop.await(INSPECTION)) {
      lock.lock();
      try {
        closeOverdue();
      } finally {
        lock.unlock();
      }
      shared.sendBuffers().held().closeSlow(host.clock().nanos());
    }
  }

  @GuardedBy("lock")
  private void closeOverdue() {
    long now = host.clock().nanos();
    // Unlike Duration.toNanos, this saturates instead of overflowing.
    long maxIdle = TimeUnit.NANOSECONDS.convert(limits.maxIdle());
    long stall = TimeUnit.NANOSECONDS.convert(limits.stall());
    int pausedCount = 0;
    for (ClientConnection connection : connections.keySet()) {
      if (connection.isOfNode()) {
        admission.noteNode(connection.remote().host());
      }
      Optional<String> reason = connection.overdue(now, maxIdle, stall);
      if (reason.isEmpty()
          && connection.waitsWithCopies(now, stall)
          && ++pausedCount > MAX_PAUSED_WITH_COPIES) {
        reason = Optional.of("it does not read its responses, and others need its buffers");
      }
      if (reason.isPresent()) {
        LOG.info("Closed the connection from {}: {}", connection.remote(), reason.get());
        connection.close();
      }
    }
  }

  private static void closeQuietly(Net.Listener listener) {
    try {
      listener.close();
    } catch (IOException e) {
      LOG.warn("Cannot close the listener on {}: {}", listener.endpoint(), e.getMessage());
    }
  }
}
