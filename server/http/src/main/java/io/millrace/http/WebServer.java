package io.millrace.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.BrokenStateError;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.Tasks;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves [Pages] over HTTP/1.1, with a task for each connection. The HTTP library is loaded when
/// the first client connects.
///
/// At the limit of connections, a new one closes the one that has waited longest for its client, so
/// clients that neither send nor read cannot lock others out.
public final class WebServer implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(WebServer.class);

  /// The pause before the next accept when the process has no file descriptors left.
  private static final Duration ACCEPT_RETRY = Duration.ofMillis(100);

  private static final Duration INSPECTION = Duration.ofSeconds(1);

  /// How many connections beyond the limit may be open while they are told so.
  private static final int MAX_REFUSED = 16;

  private final Host host;
  private final HttpLimits limits;
  private final Allowances allowances;
  private final LargeHeads heads;
  private final WebWatcher watcher;
  private final List<Net.Listener> listeners = new ArrayList<>();
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final List<Tasks.Task> ownTasks = new ArrayList<>();

  @GuardedBy("lock")
  private final Map<PeerSocket, Tasks.Task> connections = new LinkedHashMap<>();

  @GuardedBy("lock")
  private boolean isInspecting;

  @GuardedBy("lock")
  private boolean isClosed;

  public WebServer(Host host, HttpLimits limits) {
    this(host, limits, WebWatcher.NONE);
  }

  public WebServer(Host host, HttpLimits limits, WebWatcher watcher) {
    this.watcher = watcher;
    this.host = host;
    this.limits = limits;
    this.allowances = new Allowances(host.clock(), limits);
    this.heads = new LargeHeads(host.clock(), limits, watcher);
  }

  /// Starts to accept connections. Called before [#close], by the same task.
  public void serve(Net.Listener listener, HttpRequest.Entrance entrance, Pages pages) {
    listeners.add(listener);
    lock.lock();
    try {
      ownTasks.add(host.tasks().start("web acceptor", () -> accept(listener, entrance, pages)));
    } finally {
      lock.unlock();
    }
  }

  /// Closes all connections, and waits for their tasks.
  @Override
  public void close() throws IOException {
    for (Net.Listener listener : listeners) {
      listener.close();
    }
    List<Tasks.Task> tasks;
    lock.lock();
    try {
      isClosed = true;
      connections.keySet().forEach(PeerSocket::close);
      tasks = new ArrayList<>(connections.values());
      tasks.addAll(ownTasks);
    } finally {
      lock.unlock();
    }
    tasks.forEach(Tasks.Task::cancel); // a task may wait for a stopped component
    for (Tasks.Task task : tasks) {
      task.joinOnClose();
    }
  }

  private void accept(Net.Listener listener, HttpRequest.Entrance entrance, Pages pages)
      throws InterruptedException {
    while (true) {
      try {
        admit(new PeerSocket(listener.accept(), host.clock(), heads), entrance, pages);
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException | OutOfMemoryError e) {
        LOG.warn("Cannot accept a connection on {}: {}", listener.endpoint(), e.getMessage());
        host.clock().sleep(ACCEPT_RETRY);
      }
    }
  }

  private void admit(PeerSocket socket, HttpRequest.Entrance entrance, Pages pages) {
    lock.lock();
    try {
      boolean hasRoom = connections.size() < limits.maxConnections() || closeLongestWaiting();
      if (!hasRoom) {
        watcher.noteRefusal(Limit.CONNECTIONS);
      }
      if (isClosed || (!hasRoom && connections.size() >= limits.maxConnections() + MAX_REFUSED)) {
        socket.close();
        return;
      }
      Pages served = hasRoom ? pages : this::refuse;
      // The first request may already read the count.
      watcher.noteConnections(connections.size() + 1);
      try {
        connections.put(
            socket,
            host.tasks()
                .start("web client " + socket.remote(), () -> serve(socket, entrance, served)));
      } finally {
        watcher.noteConnections(connections.size());
      }
      if (!isInspecting) {
        isInspecting = true;
        ownTasks.add(host.tasks().start("web inspector", this::inspect));
      }
    } finally {
      lock.unlock();
    }
  }

  private HttpReply refuse(HttpRequest request) {
    throw HttpError.temporary(
            HttpReply.UNAVAILABLE,
            "This node is busy with %d HTTP connections (http.max.connections)."
                .formatted(limits.maxConnections()))
        .with("Connection", "close");
  }

  @GuardedBy("lock")
  private boolean closeLongestWaiting() {
    long now = host.clock().nanos();
    Optional<PeerSocket> longest =
        connections.keySet().stream()
            .filter(socket -> socket.waitedNanos(now) >= 0)
            .max(Comparator.comparingLong(socket -> socket.waitedNanos(now)));
    if (longest.isPresent()) {
      watcher.noteEviction();
      longest.get().close();
    }
    return longest.isPresent();
  }

  private void serve(PeerSocket socket, HttpRequest.Entrance entrance, Pages pages) {
    try {
      new WebConnection(socket, entrance, pages, allowances, host.clock(), watcher).run();
    } catch (IOException e) {
      LOG.debug("The web client at {} is gone: {}", socket.remote(), e.toString());
    } catch (BrokenStateError e) {
      throw e;
    } catch (RuntimeException | Error e) {
      LOG.error("Cannot respond to the web client at {}", socket.remote(), e);
    } finally {
      socket.close();
      heads.remove(socket);
      lock.lock();
      try {
        connections.remove(socket);
        watcher.noteConnections(connections.size());
      } finally {
        lock.unlock();
      }
    }
  }

  /// Closes the connections whose clients take too long. Runs as a task.
  private void inspect() throws InterruptedException {
    while (true) {
      host.clock().sleep(INSPECTION);
      lock.lock();
      try {
        connections.keySet().stream().filter(PeerSocket::isOverdue).forEach(PeerSocket::close);
      } finally {
        lock.unlock();
      }
    }
  }
}
