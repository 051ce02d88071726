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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves [Pages] over HTTP, one request per connection.
///
/// There are at most [#MAX_CONNECTIONS] connections. At the limit, a new connection closes the
/// oldest, so clients that neither send nor read cannot lock others out.
public final class WebServer implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(WebServer.class);

  static final int MAX_CONNECTIONS = 64;

  /// The pause before the next accept when the process has no file descriptors left.
  private static final Duration ACCEPT_RETRY = Duration.ofMillis(100);

  private final Host host;
  private final List<Net.Listener> listeners = new ArrayList<>();
  private final List<Tasks.Task> acceptors = new ArrayList<>();
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<Visit, Tasks.Task> visits = new LinkedHashMap<>();

  @GuardedBy("lock")
  private boolean isClosed;

  public WebServer(Host host) {
    this.host = host;
  }

  /// Starts to accept connections. Called before [#close], by the same task.
  public void serve(Net.Listener listener, Pages pages) {
    listeners.add(listener);
    acceptors.add(host.tasks().start("web acceptor", () -> accept(listener, pages)));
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
      visits.keySet().forEach(Visit::close);
      tasks = new ArrayList<>(visits.values());
    } finally {
      lock.unlock();
    }
    tasks.forEach(Tasks.Task::cancel); // a task may wait for a stopped component
    tasks.addAll(acceptors);
    for (Tasks.Task task : tasks) {
      task.joinOnClose();
    }
  }

  private void accept(Net.Listener listener, Pages pages) throws InterruptedException {
    while (true) {
      try {
        admit(listener.accept(), pages);
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException | OutOfMemoryError e) {
        LOG.warn("Cannot accept a connection on {}: {}", listener.endpoint(), e.getMessage());
        host.clock().sleep(ACCEPT_RETRY);
      }
    }
  }

  private void admit(Net.Connection socket, Pages pages) {
    Visit visit = new Visit(socket, pages);
    lock.lock();
    try {
      if (isClosed) {
        visit.close();
        return;
      }
      if (visits.size() >= MAX_CONNECTIONS) {
        visits.keySet().iterator().next().close();
      }
      visits.put(visit, host.tasks().start("web page for " + socket.remote(), visit::answer));
    } finally {
      lock.unlock();
    }
  }

  /// A connection with its one request.
  private final class Visit {
    private final Net.Connection socket;
    private final Pages pages;

    Visit(Net.Connection socket, Pages pages) {
      this.socket = socket;
      this.pages = pages;
    }

    void answer() throws InterruptedException {
      try {
        Optional<HttpRequest> request = HttpRequest.read(socket);
        if (request.isPresent()) {
          answer(request.get());
          socket.finish();
        }
      } catch (IOException e) {
        LOG.debug("The web client at {} is gone: {}", socket.remote(), e.toString());
      } catch (BrokenStateError e) {
        throw e;
      } catch (RuntimeException | Error e) {
        LOG.error("Cannot respond to the web client at {}", socket.remote(), e);
      } finally {
        close();
        lock.lock();
        try {
          visits.remove(this);
        } finally {
          lock.unlock();
        }
      }
    }

    private void answer(HttpRequest request) throws IOException, InterruptedException {
      HttpReply reply = new HttpReply(socket, request);
      if (request.isMalformed()) {
        reply.refuseMalformed();
      } else {
        pages.answer(request, reply);
      }
    }

    void close() {
      try {
        socket.close();
      } catch (IOException e) {
        LOG.debug("Closing the connection from {}: {}", socket.remote(), e.toString());
      }
    }
  }
}
