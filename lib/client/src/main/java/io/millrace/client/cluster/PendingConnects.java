package io.millrace.client.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.Tasks;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A network whose connection attempts can be watched and abandoned. An attempt to reach a machine
/// without power blocks until its timeout, and with it the partitions that wait for the connection.
/// So each attempt runs in a task of its own.
final class PendingConnects implements Net {
  private final Host host;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();

  @GuardedBy("lock")
  private final List<Attempt> pending = new ArrayList<>();

  private static final class Attempt {
    final Endpoint node;
    final long begunNanos;
    @Nullable Connection connection;
    @Nullable IOException failure;

    Attempt(Endpoint node, long begunNanos) {
      this.node = node;
      this.begunNanos = begunNanos;
    }
  }

  PendingConnects(Host host) {
    this.host = host;
  }

  @Override
  public Connection connect(Endpoint node, Deadline deadline) throws IOException {
    Attempt attempt = new Attempt(node, host.clock().nanos());
    lock.lock();
    try {
      pending.add(attempt);
      Tasks.Task task = host.tasks().start("connect to " + node, () -> run(attempt, deadline));
      awaitEnd(attempt);
      if (attempt.connection != null) {
        return attempt.connection;
      }
      task.cancel();
      throw Objects.requireNonNull(attempt.failure);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void awaitEnd(Attempt attempt) {
    try {
      while (pending.contains(attempt)) {
        ended.await();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      var unused = end(attempt, null, new ClosedByInterruptException());
    }
  }

  private void run(Attempt attempt, Deadline deadline) {
    try {
      Connection connection = host.net().connect(attempt.node, deadline);
      if (!end(attempt, connection, null)) {
        connection.close();
      }
    } catch (IOException e) {
      var unused = end(attempt, null, e);
    } catch (RuntimeException e) {
      var unused = end(attempt, null, new IOException("cannot connect to " + attempt.node, e));
    }
  }

  /// Returns false if the attempt had ended already.
  private boolean end(
      Attempt attempt, @Nullable Connection connection, @Nullable IOException failure) {
    lock.lock();
    try {
      if (!pending.remove(attempt)) {
        return false;
      }
      attempt.connection = connection;
      attempt.failure = failure;
      ended.signalAll();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Returns the nodes that have neither accepted nor refused a connection for at least `silence`.
  List<Endpoint> silentFor(Duration silence) {
    long before = host.clock().nanos() - silence.toNanos();
    return attempts().stream()
        .filter(each -> each.begunNanos - before <= 0)
        .map(each -> each.node)
        .toList();
  }

  /// Fails the attempts to reach a node that has left its cluster.
  void giveUp(Endpoint node) {
    for (Attempt each : attempts()) {
      if (each.node.equals(node)) {
        var unused =
            end(
                each,
                null,
                new SocketTimeoutException(node + " has left the cluster without a response"));
      }
    }
  }

  private List<Attempt> attempts() {
    lock.lock();
    try {
      return List.copyOf(pending);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Listener listen(Endpoint endpoint) throws IOException {
    return host.net().listen(endpoint);
  }

  @Override
  public List<String> addresses(String name) throws UnknownHostException {
    return host.net().addresses(name);
  }
}
