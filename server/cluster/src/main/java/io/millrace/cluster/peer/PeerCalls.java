package io.millrace.cluster.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.connection.ConnectionPool;
import io.millrace.connection.ExpectedNode;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends requests to other nodes. Each request takes a connection while it waits, and clients cause
/// many, so only a few of one API go to a node at a time. Heartbeats thus never wait behind
/// forwarded requests.
public final class PeerCalls {
  private static final Logger LOG = LoggerFactory.getLogger(PeerCalls.class);

  static final int MAX_IN_FLIGHT = 16;

  private static final Duration OPENING_TIMEOUT = Duration.ofSeconds(10);

  private final Host host;
  private final List<ConnectionPool> pools;
  private final Set<ApiKey> urgent;
  private final ReentrantLock lock = new ReentrantLock();
  private final Set<Opening> openings = ConcurrentHashMap.newKeySet();

  @GuardedBy("lock")
  private final Map<Target, Calls> targets = new HashMap<>();

  private record Opening(ConnectionPool pool, Net.Endpoint to) {}

  private record Target(Net.Endpoint node, ApiKey api) {}

  /// The calls of one target. A call that ends hands its place to the first that waits.
  private static final class Calls {
    final SequencedSet<Condition> waiting = new LinkedHashSet<>();
    int inFlight;
  }

  public PeerCalls(Host host, ConnectionPool pool) {
    this(host, List.of(pool), Set.of());
  }

  /// The `urgent` APIs have a pool of their own. Otherwise a crowd could take their idle
  /// connections, and a node that is full would refuse new ones.
  public PeerCalls(Host host, ConnectionPool pool, ConnectionPool urgentPool, Set<ApiKey> urgent) {
    this(host, List.of(pool, urgentPool), urgent);
  }

  private PeerCalls(Host host, List<ConnectionPool> pools, Set<ApiKey> urgent) {
    this.host = host;
    this.pools = pools;
    this.urgent = urgent;
  }

  ApiMessage call(Net.Endpoint to, ApiKey api, short version, ApiMessage request, Deadline deadline)
      throws IOException, InterruptedException {
    ConnectionPool pool = urgent.contains(api) ? pools.getLast() : pools.getFirst();
    Target target = new Target(to, api);
    Calls calls = enter(target, deadline);
    long beganNanos = host.clock().nanos();
    try {
      return pool.call(to, api, version, request, deadline);
    } catch (IOException e) {
      if (host.clock().isPast(deadline)) {
        // If a firewall has lost its state, the idle connections are dead too. Each would cost
        // another timeout.
        pools.forEach(each -> each.closeIdle(to, beganNanos));
        openForNextAttempt(new Opening(pool, to));
      } else {
        // If the node has restarted, each idle connection would fail another call.
        pool.closeIdle(to, beganNanos);
      }
      throw e;
    } finally {
      leave(target, calls);
    }
  }

  /// See [ConnectionPool#expect].
  void expect(Net.Endpoint address, ExpectedNode node) {
    pools.forEach(each -> each.expect(address, node));
  }

  /// Fails the calls that wait for a response of this node.
  void giveUp(Net.Endpoint node) {
    pools.forEach(each -> each.giveUp(node));
  }

  private Calls enter(Target target, Deadline deadline) throws IOException, InterruptedException {
    lock.lock();
    try {
      Calls calls = targets.computeIfAbsent(target, _ -> new Calls());
      if (calls.inFlight < MAX_IN_FLIGHT) {
        calls.inFlight++;
        return calls;
      }
      Condition turn = lock.newCondition();
      calls.waiting.add(turn);
      try {
        while (calls.waiting.contains(turn) && !host.clock().isPast(deadline)) {
          host.clock().await(lock, turn, deadline);
        }
      } catch (InterruptedException e) {
        if (!calls.waiting.remove(turn)) {
          leave(target, calls);
        }
        throw e;
      }
      if (calls.waiting.remove(turn)) {
        throw new SocketTimeoutException(
            "%s has not responded to %d earlier %s requests in time"
                .formatted(target.node, MAX_IN_FLIGHT, target.api));
      }
      return calls;
    } finally {
      lock.unlock();
    }
  }

  private void leave(Target target, Calls calls) {
    lock.lock();
    try {
      if (!calls.waiting.isEmpty()) {
        calls.waiting.removeFirst().signal();
      } else if (--calls.inFlight == 0) {
        targets.remove(target);
      }
    } finally {
      lock.unlock();
    }
  }

  /// A timeout closes the connection. On a long link, TLS and SASL may take more time than a short
  /// attempt has, so that no attempt would ever get a new one.
  private void openForNextAttempt(Opening opening) {
    if (openings.add(opening)) {
      host.tasks().start("connection to " + opening.to, () -> open(opening));
    }
  }

  private void open(Opening opening) {
    try {
      opening.pool.ensureIdle(opening.to, host.clock().deadlineIn(OPENING_TIMEOUT));
    } catch (IOException e) {
      LOG.debug("Cannot connect to {}: {}", opening.to, e.getMessage());
    } finally {
      openings.remove(opening);
    }
  }
}
